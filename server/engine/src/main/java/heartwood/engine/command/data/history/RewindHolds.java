package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Moment;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.Pins;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.UndoHold;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.FlushedDatabase;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sets, renews and removes the {@link UndoHold} of one REWIND. A job pins its moment only while it
 * runs. The hold also covers the time between two pages, and after a refused or interrupted slice.
 * Confined to the thread of its keyspace, valid within one revision.
 */
final class RewindHolds {
  private static final byte[] ALL_KEYS = {'*'};

  /** The name of a hold, and the revision that it keeps readable. */
  record Held(String name, long revision) {}

  private final Keyspace keyspace;
  private final Pins pins;
  private final long job;

  /**
   * This job's hold. Null for a dry run, before cluster version 11, and in a slice whose hold has
   * been removed.
   */
  private final @Nullable Held held;

  RewindHolds(Keyspace keyspace, long job, @Nullable Held held) {
    this.keyspace = keyspace;
    this.pins = new Pins(keyspace);
    this.job = job;
    this.held = held;
  }

  /** For a job that begins in this revision. */
  static RewindHolds ofBegin(Arguments rewind, RewindJob job, Keyspace keyspace) {
    return new RewindHolds(
        keyspace,
        keyspace.context().revision(),
        heldBy(rewind, job.mode(), job.oldestRevision(), keyspace));
  }

  /** Null for a dry run, and before cluster version 11. */
  static @Nullable Held heldBy(
      Arguments rewind, RewindJob.Mode mode, long oldestRevision, Keyspace keyspace) {
    if (!keyspace.has(Feature.UNDO_HOLDS) || mode.isDryRun()) {
      return null;
    }
    return mode.cursor() == RewindJob.NONE
        ? ofKeys(rewind, oldestRevision, keyspace)
        : ofPages(rewind, keyspace);
  }

  /** For a later slice of a job. */
  static RewindHolds ofSlice(long job, Keyspace keyspace) {
    Held held = null;
    if (keyspace.has(Feature.UNDO_HOLDS)) {
      for (Pins.Pin pin : new Pins(keyspace).all()) {
        held = pin.job() == job ? new Held(pin.name(), pin.revision()) : held;
      }
    }
    return new RewindHolds(keyspace, job, held);
  }

  /**
   * Creates a hold for a page that the quota refuses, so that even a first page can be retried. An
   * existing hold is not renewed, or a client that retries would keep the cluster full forever.
   */
  static void onRefused(Arguments page, Keyspace keyspace) {
    Held held = ofPages(page, keyspace);
    if (new Pins(keyspace).find(held.name) == null) {
      new RewindHolds(keyspace, keyspace.context().revision(), held).put(held);
    }
  }

  private static Held ofPages(Arguments page, Keyspace keyspace) {
    int time = SlicedRewind.momentOfPages(page);
    long revision = new Moments(keyspace).find(Moment.parse(page.text(time))).revision();
    byte[] pattern = page.is(1, "match") ? page.bytes(2) : ALL_KEYS;
    List<byte[]> options = IntStream.range(time + 1, page.count()).mapToObj(page::bytes).toList();
    int database = keyspace.databases().selected();
    return new Held(UndoHold.nameOf(revision, database, pattern, options), revision);
  }

  /**
   * The hold of a REWIND of named keys. Its name has a hash of the arguments, so a successful retry
   * of the command removes the hold of a failed attempt.
   */
  private static Held ofKeys(Arguments rewind, long revision, Keyspace keyspace) {
    long hash = 0;
    for (int i = 1; i < rewind.count(); i++) {
      hash = Hash64.hash(hash, rewind.array(), rewind.offset(i), rewind.length(i));
    }
    byte[] words = ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
    int database = keyspace.databases().selected();
    return new Held(UndoHold.nameOf(revision, database, words, List.of()), revision);
  }

  /** Creates or renews the hold after a slice that is not the last. */
  void onUnfinished() {
    if (held != null) {
      put(held);
    }
  }

  /**
   * Removes the hold of a failed REWIND of named keys, because a retry would fail too. A paged
   * REWIND keeps its hold, because its other pages may still succeed.
   */
  void onAbandoned(RewindJob.Mode mode) {
    if (held != null && mode.cursor() == RewindJob.NONE) {
      remove(held);
    }
  }

  void onFinished(RewindJob.Mode mode) {
    if (held != null
        && endPage(mode.cursor())
        && SharedLimit.MAX_DATA_BYTES.read(keyspace.reads()) > 0) {
      maybeHoldNextFlushedDatabase(held, mode.scope());
    }
  }

  /**
   * Renews the hold if a further page follows, and else removes it. Returns whether the undo has
   * ended.
   */
  boolean endPage(long cursor) {
    boolean isLast = cursor == RewindJob.NONE || cursor == 0;
    if (held != null && isLast) {
      remove(held);
    } else if (held != null) {
      put(held);
    }
    return isLast;
  }

  /**
   * Creates a hold for the next flushed database that still lacks more than half of its keys. A
   * FLUSHALL is undone one database at a time, and the quota must not drop its history in between.
   */
  private void maybeHoldNextFlushedDatabase(Held ended, @Nullable UndoScope scope) {
    int selected = keyspace.databases().selected();
    for (int next = selected + 1; next < keyspace.databases().count(); next++) {
      String name = UndoHold.nameIn(next, ended.name, ended.revision, selected);
      if (name != null
          && undoesLossOfLastingKeys(next, ended.revision, scope)
          && 2 * keyCount(keyspace, next) < keyCount(keyspace.at(ended.revision, 0), next)) {
        put(new Held(name, ended.revision));
        return;
      }
    }
  }

  /**
   * Whether the undo covers a flush or swap that removed keys with history from a database.
   * Otherwise no undo of that database follows, and nothing would remove its hold.
   */
  private boolean undoesLossOfLastingKeys(int database, long revision, @Nullable UndoScope scope) {
    long until = scope == null ? keyspace.history().lastRevision() : scope.untilRevision();
    List<Namespaces.Span> spans =
        Namespaces.spans(keyspace.history().past(), database, revision, until);
    Namespaces.Span then = spans.get(spans.size() - 1);
    long flush = then.last() + 1;
    return spans.size() > 1
        && (scope == null || scope.takesReset(keyspace, new RevisionAuthors(keyspace), flush))
        && new FlushedDatabase(keyspace, flush, database, then.namespace()).loss()
            != FlushedDatabase.Loss.ROUTINE;
  }

  private static long keyCount(Keyspace view, int database) {
    int selected = view.databases().selected();
    view.databases().select(database);
    long count = view.databases().rowCount();
    view.databases().select(selected);
    return count;
  }

  /**
   * Creates or renews a hold. If there are too many, the hold of the newest moment is dropped,
   * because the older holds keep its history too.
   */
  private void put(Held hold) {
    Pins.Pin pin =
        new Pins.Pin(
            hold.name,
            hold.revision,
            keyspace.history().stampOf(hold.revision),
            keyspace.context().stampMillis() + UndoHold.MILLIS,
            new Pins.Owner(keyspace.rights().user(), false),
            job);
    if (!isUsersPin(hold) && !pins.put(pin)) {
      List<Pins.Pin> holds = Pins.holds(keyspace.reads(), keyspace.context().stampMillis());
      Pins.Pin newest = holds.get(holds.size() - 1);
      if (newest.revision() >= hold.revision) {
        pins.remove(newest.name());
        pins.put(pin);
      }
    }
  }

  private void remove(Held hold) {
    if (!isUsersPin(hold)) {
      pins.remove(hold.name);
    }
  }

  /**
   * Whether a user's pin has the name of this hold. An undo must neither move nor remove that pin.
   */
  private boolean isUsersPin(Held hold) {
    Pins.Pin pin = pins.find(hold.name);
    return pin != null && !pin.isHold();
  }
}
