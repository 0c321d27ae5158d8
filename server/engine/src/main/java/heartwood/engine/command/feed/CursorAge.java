package heartwood.engine.command.feed;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.storage.Past;

/**
 * Decides when a reader without entries needs a newer id, so that the horizon does not overtake the
 * one that it holds. Confined to the apply thread.
 */
public final class CursorAge {
  private static final long MAX_MILLIS = 60_000;

  /** A cursor may use up this part of the history's limits. */
  private static final int PARTS = 4;

  private static final long UNKNOWN = -1;

  /** The limits of the present, computed once for all readers. Valid until the next write. */
  public record Limits(Past past, long lastRevision, long minMillis, long minWrittenBytes) {
    public static Limits of(Keyspace present, long clockMillis) {
      HistorySettings settings = HistorySettings.read(present.reads());
      long last = present.history().lastRevision();
      return new Limits(
          present.history().past(),
          last,
          clockMillis - Math.min(MAX_MILLIS, settings.retentionMillis() / PARTS),
          settings.maxBytes() == 0
              ? 0
              : present.history().past().writtenBytes(last) - settings.maxBytes() / PARTS);
    }
  }

  /** The first revision that the cursor needs. */
  private final long revision;

  private long stampMillis = UNKNOWN;
  private long writtenBytes;

  CursorAge(long revision) {
    this.revision = revision;
  }

  long revision() {
    return revision;
  }

  boolean exceeds(Limits limits) {
    if (revision > limits.lastRevision()) {
      return false;
    }
    if (revision <= limits.past().horizon()) {
      return true;
    }
    if (stampMillis == UNKNOWN) {
      stampMillis = limits.past().stampOf(revision);
      writtenBytes = limits.past().writtenBytes(revision);
    }
    return stampMillis <= limits.minMillis() || writtenBytes < limits.minWrittenBytes();
  }
}
