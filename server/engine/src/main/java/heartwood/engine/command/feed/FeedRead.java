package heartwood.engine.command.feed;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reply to one XREAD or XRANGE of a feed, in slices. Between slices it holds only a
 * position and copies, so writes and snapshots may come in between. Confined to the apply thread.
 *
 * <p>An entry is marked {@code last} if no later change of its revision is for this reader. So a
 * full page reads on to the next such change, or to the end of the revision.
 */
public final class FeedRead {
  /** The size at which a reply to XREAD ends. */
  private static final long MAX_PAGE_BYTES = 1 << 20;

  /** After this many changes that are not for the reader, the reply ends with progress. */
  private static final int MAX_IGNORED_CHANGES = 10_000;

  /** An empty reply reports progress if the next read would pass this many revisions again. */
  private static final int MAX_REPEATED_REVISIONS = 256;

  private static final int UNITS_AN_ENTRY = 20;
  private static final int BYTES_A_UNIT = 256;

  private final byte[] name;
  private final boolean hasDiffs;
  private final boolean hasSenders;
  private final FeedRequest request;
  private final FeedPattern pattern;
  private final int database;
  private final CommandTable table;
  private final long firstRevision;

  /** The last revision of XRANGE. XREAD follows the present. */
  private final long lastRevision;

  private final CursorAge age;
  private final List<FeedEntry> entries = new ArrayList<>();

  /** Invariant: every change up to here that is for the reader is in {@link #entries}. */
  private ChangeId position;

  private long bytes;
  private int ignoredCount;

  /** Whether the page ended at {@link #MAX_IGNORED_CHANGES}. */
  private boolean isCutShort;

  /** Whether the last entry's revision has another entry, which is not in this page. */
  private boolean endsInsideRevision;

  /**
   * @param present has applied everything that was committed when the request arrived
   * @throws CommandException if the pattern or the id is invalid
   */
  public FeedRead(byte[] name, FeedRequest request, Keyspace present, CommandTable table) {
    this.name = name;
    hasDiffs = FeedName.hasDiffs(name);
    hasSenders = FeedName.hasSenders(name);
    this.request = request;
    this.table = table;
    pattern = new FeedPattern(FeedName.patternOf(name));
    database = present.databases().selected();
    ChangeId end = ChangeId.endOf(present.history().lastRevision());
    position = request.after() == null ? end : request.after();
    if (position.isAfter(end) && !request.isRange()) {
      throw new CommandException(
          "FUTURE " + position + " does not exist yet: the change feed ends at " + end);
    }
    RevisionGaps.Gap gap = present.history().gaps().around(position.revision());
    if (gap != null && position.isAfter(ChangeId.endOf(gap.before())) && !request.isRange()) {
      throw new CommandException(
          "ASOF "
              + position
              + " is an id of another cluster: this one was restored or recovered at @"
              + gap.before());
    }
    firstRevision = position.revision();
    lastRevision =
        request.last() == null
            ? Long.MAX_VALUE
            : Math.min(request.last().revision(), present.history().lastRevision());
    age = new CursorAge(request.isFromOldest() ? end.revision() : firstRevision);
  }

  FeedPattern pattern() {
    return pattern;
  }

  int database() {
    return database;
  }

  /** The revision that the reader's cursor needs. The lowest one grows old first. */
  public long cursorRevision() {
    return age.revision();
  }

  /** The memory of the entries that were collected so far. */
  public long bytes() {
    return bytes;
  }

  /** Moves on to a position before which nothing is for this reader. */
  void skipTo(ChangeId later) {
    position = later.isAfter(position) ? later : position;
    ignoredCount = 0;
  }

  /**
   * Collects entries. Returns false if the effort was spent before the page was complete.
   *
   * @param mayRead says which keys the reader's user may see
   * @param rights of that user, for addresses
   * @throws CommandException if changes that the reader needs are no longer kept
   */
  public boolean collect(
      Keyspace present, Predicate<byte[]> mayRead, Rights rights, Effort effort) {
    requireKept(present);
    long to = Math.min(lastRevision, present.history().lastRevision());
    if (position.revision() > to) {
      return true;
    }
    boolean showsAddresses = hasSenders && rights.maySeeAddresses();
    try (ChangeScan change = new ChangeScan(present, position, to)) {
      while (change.next()) {
        ChangeId id = change.id();
        boolean isFull = isFullAt(id);
        if ((isFull || ignoredCount >= MAX_IGNORED_CHANGES) && !isOfLastEntry(id.revision())) {
          isCutShort = !isFull;
          position = id.before();
          return true;
        }
        if (!isForReader(change, mayRead, effort)) {
          ignoredCount++;
        } else if (isFull) {
          endsInsideRevision = true;
          return true;
        } else {
          FeedEntry entry = FeedEntry.of(change, table);
          if (hasSenders) {
            entry.addSender(showsAddresses ? change.sender() : change.sender().withoutAddress());
          }
          if (hasDiffs) {
            entry.addDiff(present, change, table, effort);
          }
          add(entry, effort);
        }
        position = id;
        if (effort.isSpent()) {
          return false;
        }
      }
    }
    position = ChangeId.endOf(to);
    return true;
  }

  private void requireKept(Keyspace present) {
    if (HistorySettings.read(present.reads()).isOff()) {
      throw new CommandException("ERR the change feed needs history, but history-retention is 0");
    }
    if (position.isKeptIn(present)) {
      return;
    }
    ChangeId oldest = ChangeId.endOf(present.history().past().horizon());
    if (!request.isFromOldest() || !entries.isEmpty()) {
      throw new CommandException(
          "COMPACTED the changes after "
              + position
              + " are no longer kept: the change feed begins after "
              + oldest
              + ", see "
              + Timeline.limitingSetting(present));
    }
    position = oldest;
  }

  private boolean isFullAt(ChangeId next) {
    ChangeId last = request.last();
    return entries.size() >= request.count()
        || (last == null ? bytes >= MAX_PAGE_BYTES : next.isAfter(last));
  }

  private boolean isOfLastEntry(long revision) {
    return !entries.isEmpty() && entries.get(entries.size() - 1).revision() == revision;
  }

  private boolean isForReader(ChangeScan change, Predicate<byte[]> mayRead, Effort effort) {
    effort.spend(1);
    if (change.database() != database) {
      return false;
    }
    if (change.isReset()) {
      return true;
    }
    byte[] key = change.key();
    effort.spend(key.length / BYTES_A_UNIT);
    return pattern.matches(change, effort) && change.isKeyAccepted(mayRead);
  }

  private void add(FeedEntry entry, Effort effort) {
    entries.add(entry);
    bytes += entry.bytes();
    effort.spend(UNITS_AN_ENTRY + entry.bytes() / BYTES_A_UNIT);
    if (bytes > MemoryBounds.MAX_REPLY_BYTES / 2 && request.isRange()) {
      throw new CommandException("ERR the reply is too large for this node's memory: use COUNT");
    }
  }

  /** Whether a blocked reader must be answered now, with entries or with progress. */
  public boolean hasNews(CursorAge.Limits limits) {
    return !entries.isEmpty() || isCutShort || age.exceeds(limits);
  }

  /** Replies with a complete page. */
  public void reply(CursorAge.Limits limits, ReplySink reply) {
    boolean isBehind =
        position.revision() - firstRevision > MAX_REPEATED_REVISIONS || age.exceeds(limits);
    boolean hasProgress = isCutShort || (entries.isEmpty() && !request.isRange() && isBehind);
    int count = entries.size() + (hasProgress ? 1 : 0);
    if (request.isRange() ? request.count() == 0 : count == 0) {
      reply.nullArray();
      return;
    }
    if (!request.isRange()) {
      replyName(reply);
    }
    reply.array(count);
    for (int i = 0; i < entries.size(); i++) {
      @Nullable FeedEntry next = i + 1 < entries.size() ? entries.get(i + 1) : null;
      FeedEntry entry = entries.get(i);
      entry.reply(next == null ? !endsInsideRevision : next.revision() != entry.revision(), reply);
    }
    if (hasProgress) {
      FeedEntry.progress(position).reply(false, reply);
    }
  }

  private void replyName(ReplySink reply) {
    if (reply.version() == RespVersion.RESP3) {
      reply.map(1);
    } else {
      reply.array(1);
      reply.array(2);
    }
    reply.bulk(name);
  }
}
