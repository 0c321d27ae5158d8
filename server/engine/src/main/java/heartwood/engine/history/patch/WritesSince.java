package heartwood.engine.history.patch;

import heartwood.engine.history.ChangeFinder;
import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyDiff;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads what clients have written to a key since its plan, for a {@link Guard}. Confined to the
 * thread of its keyspace, valid until the next write.
 */
final class WritesSince {
  /**
   * One walk covers this many revisions, so that it stays within the limit of {@link KeyHistory}.
   */
  private static final int WINDOW_REVISIONS = KeyHistory.MAX_VERSIONS / 2;

  /** So many marks count as one version that was read. */
  private static final int MARKS_OF_A_VERSION = 16;

  /**
   * @param record null unless it ran several commands on the key, or a script read the key first
   * @param setsParts whether the parts that it wrote owe nothing to their old contents
   */
  record Write(long revision, @Nullable CommandRecord record, boolean setsParts) {

    /** Whether only increments have written the part. */
    boolean addsTo(KeyType type, PartEdit edit) {
      if (record == null || !record.tellsParts() || edit.names().isEmpty()) {
        return false;
      }
      byte[] name = edit.names().get(edit.names().size() - 1);
      return record
          .addedParts()
          .contains(
              type instanceof TreeType
                  ? PartNames.hashOfPathTo(name)
                  : PartNames.hashOfField(name));
    }
  }

  /** The key after one of its writes. */
  private record Step(long revision, boolean exists, boolean hasRows, long size) {}

  private final Keyspace keyspace;
  private final CommandKinds kinds;
  private final KeyPatch patch;
  private final Set<Long> ignoredRevisions;

  /**
   * The writes that may have done more than add to numbers, by the {@linkplain Footprints marks} of
   * their rows. Those without marks may have written any part.
   */
  private final Map<ByteBuffer, List<Write>> marked = new TreeMap<>();

  private final Set<Integer> markLengths = new TreeSet<>();
  private final List<Write> unmarked = new ArrayList<>();
  private final List<Write> unmarkedRemovals = new ArrayList<>();
  private final Growth left = new Growth();
  private final Growth right = new Growth();
  private long versionCount;
  private boolean exist;
  private boolean hasUnknownEnd;

  /** By how many elements a list has grown at one end, and the least that this has been. */
  private static final class Growth {
    long count;
    long least;

    void add(long more) {
      count += more;
      least = Math.min(least, count);
    }
  }

  WritesSince(Keyspace keyspace, CommandKinds kinds, KeyPatch patch, Set<Long> ignoredRevisions) {
    this.keyspace = keyspace;
    this.kinds = kinds;
    this.patch = patch;
    this.ignoredRevisions = ignoredRevisions;
  }

  /**
   * Returns false if one of the writes is of a kind that the patch cannot outlast, or if they are
   * too many.
   */
  boolean read(long maxVersions) {
    long from = patch.basis().revision();
    long last = keyspace.history().lastRevision();
    // A flush removes the planned value too, even if it has found no key.
    if (Namespaces.spans(keyspace.history().past(), keyspace.databases().selected(), from, last)
            .size()
        > 1) {
      return false;
    }
    try (ChangeFinder changes = new ChangeFinder(keyspace)) {
      for (; from < last; from += WINDOW_REVISIONS) {
        Deque<Step> steps = new ArrayDeque<>();
        KeyHistory history = new KeyHistory(keyspace, patch.key());
        history.walk(
            from + 1,
            Math.min(last, from + WINDOW_REVISIONS),
            event -> {
              keyspace.budget().onRow();
              steps.push(
                  new Step(
                      event.revision(),
                      event.type() != null,
                      event.packed() == null && event.type() instanceof UnitType,
                      event.size()));
              return ++versionCount <= maxVersions;
            });
        if (!steps.isEmpty() && versionCount > maxVersions) {
          return false;
        }
        HistoryEvent base = history.base();
        long size = base == null ? 0 : base.size();
        for (Step step : steps) {
          if (!ignoredRevisions.contains(step.revision) && !take(step, step.size - size, changes)) {
            return false;
          }
          size = step.size;
        }
      }
    }
    return true;
  }

  private boolean take(Step step, long grown, ChangeFinder changes) {
    long revision = step.revision;
    boolean exists = step.exists;
    int operation = changes.find(revision, this::rawKey).operation();
    int command = AmendingMark.removeFrom(operation);
    if (command == ExpirySweep.OPERATION) {
      return exists || patch.basis().foundType() == null;
    }
    exist = true;
    WriteMark mark = WriteMark.in(operation);
    if (patch.base() != KeyPatch.PRESENT
        || mark == null
        || mark.writesAll()
        || mark.isTarget()
        || command == kinds.rewind()) {
      return false;
    } else if (mark.isIncrement()) {
      return exists && patch.elements().isEmpty();
    }
    CommandRecord record = CommandRecords.find(keyspace, revision, rawKey());
    List<Integer> commands = record == null ? List.of(command) : record.commands();
    if (!patch.elements().isEmpty()) {
      if (kinds.areAll(commands, kinds.atLeft()::contains) && isSingle(commands)) {
        left.add(grown);
      } else if (kinds.areAll(commands, kinds.atRight()::contains) && isSingle(commands)) {
        right.add(grown);
      } else {
        hasUnknownEnd = true;
      }
      return kinds.areAll(commands, kinds::isAtAnEnd);
    } else if (!kinds.areAll(commands, kinds.adding()::contains)) {
      add(new Write(revision, record, mark.replacesUnits()), step, grown <= 0 || record != null);
    }
    return exists
        && (patch.basis().isInDoubt()
            || !mark.readsKey()
            || (record == null && kinds.areAll(commands, kinds.adding()::contains)));
  }

  private void add(Write write, Step step, boolean mayRemove) {
    Row row = step.hasRows ? keyspace.history().past().at(step.revision).get(rawKey()) : null;
    List<byte[]> marks = row == null ? null : Footprints.read(keyspace, row);
    if (marks == null) {
      unmarked.add(write);
      unmarkedRemovals.addAll(mayRemove ? List.of(write) : List.of());
      return;
    }
    versionCount += marks.size() / MARKS_OF_A_VERSION;
    for (byte[] each : marks) {
      marked.computeIfAbsent(ByteBuffer.wrap(each), any -> new ArrayList<>()).add(write);
      markLengths.add(each.length);
    }
  }

  /** A pop and a push together leave the length as it was. */
  private boolean isSingle(List<Integer> commands) {
    return commands.stream().filter(kinds::isAtAnEnd).count() <= 1;
  }

  private byte[] rawKey() {
    return keyspace.layout().metadataKey(KeyDiff.namespaceOf(keyspace), patch.key());
  }

  long versionCount() {
    return versionCount;
  }

  boolean exist() {
    return exist;
  }

  /**
   * The writes that may have done more to a part than add to it. A part that is as it was has had
   * writes without marks only if they have added it and removed it again.
   */
  List<Write> of(PartEdit edit, boolean hasChanged, boolean isAbsent) {
    List<Write> writes =
        new ArrayList<>(hasChanged ? unmarked : isAbsent ? unmarkedRemovals : List.of());
    for (int length : markLengths) {
      writes.addAll(
          marked.getOrDefault(
              ByteBuffer.wrap(edit.id(), 0, Math.min(length, edit.id().length)), List.of()));
    }
    return writes;
  }

  /**
   * The patch's edits of a list, with the present indexes. Null if a client may have taken an
   * element that they remove.
   */
  @Nullable List<ListEdit> shifted(long oldSize, long size) {
    boolean isKnown = !hasUnknownEnd && oldSize + left.count + right.count == size;
    boolean holds =
        patch.elements().stream()
            .filter(ListEdit::isRemoval)
            .allMatch(
                edit ->
                    isKnown && edit.first() >= -left.least && edit.end() <= oldSize + right.least);
    return holds
        ? patch.elements().stream().map(edit -> edit.shiftedBy(left.count)).toList()
        : null;
  }
}
