package heartwood.engine.command;

import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.Pins;
import heartwood.engine.history.TimeGaps;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * Finds the revision of a moment. The same moment always gives the same revision, so answers about
 * the past never change. Programs can rely on the first word of each error: COMPACTED and PURGED if
 * the moment is no longer kept, FUTURE if it is not reached yet.
 *
 * <p>Confined to the thread of its keyspace, valid within one command.
 */
public final class Timeline {
  private static final DateTimeFormatter ISO =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final Keyspace present;
  private final Past past;

  /**
   * @param present a keyspace that has a past and has begun a command
   */
  public Timeline(Keyspace present) {
    this.present = present;
    this.past = present.history().past();
  }

  /**
   * A revision, and the time that decides which keys have expired.
   *
   * @param revision the last revision at that moment
   * @param stampMillis the requested time, or the time of the revision if no time was requested
   */
  public record Point(long revision, long stampMillis) {}

  /**
   * Finds the revision of a moment, as {@link #resolve} does, with the time that decides which keys
   * have expired.
   */
  public Point find(Moment asked, long nowMillis) {
    Moment moment = inLogTime(asked, nowMillis);
    long revision = resolve(moment, nowMillis);
    if (moment instanceof Moment.Now) {
      return new Point(revision, lastStampMillis());
    }
    if (moment instanceof Moment.Ago ago) {
      return new Point(revision, nowMillis - ago.millis());
    }
    return moment instanceof Moment.Time time
        ? new Point(revision, time.millis())
        : new Point(revision, present.history().stampOf(revision));
  }

  /** Converts a moment that is given by the clocks, while log time is ahead of them. */
  public Moment inLogTime(Moment moment, long nowMillis) {
    ClockOffset offset = present.clock().offset();
    if (offset.millis() == 0) {
      return moment;
    } else if (moment instanceof Moment.Ago ago) {
      long millis = offset.ago(nowMillis, ago.millis());
      return millis < offset.afterJumpMillis()
          ? inLogTime(new Moment.Time(millis), nowMillis)
          : ago;
    } else if (moment instanceof Moment.Time time) {
      long lastRevision = present.history().lastRevision();
      return new Moment.Time(offset.logMillisOfMoment(time.millis(), past, lastRevision));
    }
    return moment;
  }

  /** The stamp of the last entry, or of the entry that is being applied. */
  private long lastStampMillis() {
    return present.context().stampMillis();
  }

  /**
   * Finds the revision of a moment.
   *
   * @param nowMillis the time from which relative times are counted
   * @throws CommandException COMPACTED, FUTURE, ASOF for a revision of another cluster, or ERR for
   *     an unknown pin
   */
  public long resolve(Moment moment, long nowMillis) {
    if (moment instanceof Moment.Now) {
      return present.history().lastRevision();
    }
    if (moment instanceof Moment.Revision asked) {
      requireOwn(asked);
      return requireKept(asked.revision());
    }
    if (moment instanceof Moment.Pin asked) {
      Pins.Pin pin = new Pins(present).find(asked.name());
      if (pin == null) {
        throw new CommandException("ERR no such pin '" + asked.name() + "'");
      }
      return requireKept(pin.revision());
    }
    long millis =
        moment instanceof Moment.Ago ago
            ? nowMillis - ago.millis()
            : ((Moment.Time) moment).millis();
    if (!isClosed(millis)) {
      throw new CommandException(
          "FUTURE "
              + iso(millis)
              + " has not passed yet: the last entry is from "
              + iso(lastStampMillis()));
    }
    return requireKept(past.revisionAt(millis), millis);
  }

  /** Whether all later entries will have a later stamp than this. */
  public boolean isClosed(long millis) {
    return millis < lastStampMillis();
  }

  /**
   * Refuses a revision of another cluster: one that names another incarnation, or whose number a
   * restore or recovery has skipped.
   */
  private void requireOwn(Moment.Revision asked) {
    long incarnation = present.history().incarnation();
    if (asked.isForeign(incarnation)) {
      throw new CommandException(
          "ASOF @"
              + asked.revision()
              + "."
              + Moment.incarnationText(asked.incarnation())
              + " is a revision of another cluster: this one is "
              + Moment.incarnationText(incarnation));
    }
    RevisionGaps.Gap gap = present.history().gaps().around(asked.revision());
    if (gap != null) {
      throw new CommandException("ASOF " + gap.explain(asked.revision()));
    }
  }

  private long requireKept(long revision) {
    long lastRevision = present.history().lastRevision();
    if (revision > lastRevision) {
      throw new CommandException(
          "FUTURE @" + revision + " does not exist yet: this node is at @" + lastRevision);
    }
    if (revision < past.horizon()) {
      throw compacted("@" + revision);
    }
    return revision;
  }

  private long requireKept(long revision, long millis) {
    if (revision < past.horizon()) {
      throw compacted(iso(millis));
    }
    return revision;
  }

  private CommandException compacted(String asked) {
    long horizon = past.horizon();
    return new CommandException(
        "COMPACTED "
            + asked
            + " is no longer kept: the oldest moment is @"
            + horizon
            + " ("
            + iso(past.stampOf(horizon))
            + "), see "
            + limitingSetting(present));
  }

  /** The setting that has moved the horizon, for an error. It is the same on every node. */
  public static String limitingSetting(Keyspace present) {
    HistorySettings settings = HistorySettings.read(present.reads());
    long horizon = present.history().past().horizon();
    long sinceMillis =
        TimeGaps.of(present).before(present.context().stampMillis(), settings.retentionMillis());
    if (!present.has(Feature.MEASURED_HISTORY)
        || present.history().past().stampOf(horizon) <= sinceMillis) {
      return "history-retention";
    }
    DiskLimit limit =
        present.has(Feature.DISK_LIMIT) ? DiskLimit.read(present.reads()) : DiskLimit.UNSET;
    boolean isLimited = limit.spanBytes() < settings.maxBytes();
    // A cut for the quota leaves no trace in the logged limit.
    boolean mayBeCut = present.has(Feature.HISTORY_CUTS) && !limit.isForbidden();
    if ((isLimited || mayBeCut)
        && present.has(Feature.QUOTA_LIMIT)
        && letsQuotaCut(present, settings)
        && SharedLimit.MAX_DATA_BYTES.read(present.reads()) > 0) {
      return present.has(Feature.YIELDING_RETENTION) && haveSettingsChanged(present, horizon)
          ? "history-retention, max-data-bytes and the free disk space"
          : "max-data-bytes and the free disk space";
    } else if (isLimited) {
      return "history-max-bytes and the free disk space";
    }
    return haveSettingsChanged(present, horizon)
        ? "history-max-bytes and history-retention"
        : "history-max-bytes";
  }

  /** Whether the horizon may be that of earlier settings, such as a shorter retention. */
  private static boolean haveSettingsChanged(Keyspace present, long horizon) {
    Row row = present.reads().get(SettingRow.HISTORY.rawKey());
    return row != null && row.born() > horizon;
  }

  /**
   * Whether a reply may assume that history within the retention gives way to max-data-bytes. The
   * replies of older entries assumed that only for the default retention.
   */
  public static boolean letsQuotaCut(Keyspace present, HistorySettings settings) {
    return present.has(Feature.YIELDING_RETENTION)
        || settings.retentionMillis() == HistorySettings.DEFAULT.retentionMillis();
  }

  /** The error for a moment that is older than the remaining history of a key. */
  public static String belowFloor(BelowFloorException e) {
    String floor = "@" + e.revision() + " (" + iso(e.stampMillis()) + ") ";
    return switch (e.reason()) {
      // Keep this text the same in every release: programs compare replies about purged data.
      case PURGED -> "PURGED what was before " + floor + "was removed, see TIMELINE PURGE";
      case TRIMMED ->
          "COMPACTED history before "
              + floor
              + "is no longer kept for this key, see history-max-versions-per-key";
      case EXCLUDED ->
          "COMPACTED history before "
              + floor
              + "is not kept for this key, see history-exclude-pattern";
      case CACHE ->
          "COMPACTED history before "
              + floor
              + "is not kept for a cache key, see cache-keys and cache-databases";
      case FORMER_CACHE ->
          "COMPACTED history before "
              + floor
              + "is not kept for this key, because it was a cache key, see TIMELINE INFO";
    };
  }

  /** A time as RFC 3339 in UTC. */
  public static String iso(long millis) {
    return ISO.format(Instant.ofEpochMilli(millis));
  }
}
