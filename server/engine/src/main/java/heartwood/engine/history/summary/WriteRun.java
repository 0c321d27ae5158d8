package heartwood.engine.history.summary;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.storage.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Successive writes of one key that the request selects, without another write between them. Valid
 * within one command.
 */
final class WriteRun {
  /** Only this many of the newest versions are searched for the last write of a part. */
  static final int MAX_VERSIONS = 256;

  private static final int MAX_PARTS = 100_000;

  /** The memory of a part in one of the maps, besides its names. */
  private static final int PART_BYTES = 160;

  /** The maps may take this share of the command budget. */
  private static final int SHARE_OF_BUDGET = 4;

  /** The key after the last write. */
  final KeyVersion after;

  /** The key before the first write. */
  KeyVersion before;

  private final Keyspace present;

  /** The newest versions, newest first. A write of this run created each but the oldest. */
  private final List<KeyVersion> versions = new ArrayList<>(2);

  /**
   * The revision of each part's last write, as far as the newest {@link #comparedCount} writes have
   * changed it.
   */
  private final Map<Part, Long> writes = new HashMap<>();

  private int comparedCount;

  /**
   * The revision of the first write that changed each number at least fivefold, among the oldest
   * {@link #jumpsComparedCount} writes.
   */
  private final Map<Part, Long> jumps = new HashMap<>();

  private int jumpsComparedCount;

  /** The memory that is left for the maps. No versions are compared once it is negative. */
  private long freeBytes;

  WriteRun(Keyspace present, KeyVersion after) {
    this.present = present;
    this.after = after;
    before = after;
    versions.add(after);
    freeBytes = present.meter().limitBytes() / SHARE_OF_BUDGET;
  }

  /**
   * Extends the run back by one write.
   *
   * @param older the version before that write
   */
  void extendTo(KeyVersion older) {
    before = older;
    if (versions.size() < MAX_VERSIONS) {
      versions.add(older);
    }
  }

  boolean hasOneWrite() {
    return versions.size() == 2;
  }

  /** The revision of the last write of a part that has changed; 0 if it is unknown. */
  long lastWriteOf(Part part) {
    if (hasOneWrite() || after.type() == null) {
      return after.revision;
    }
    long born = part.kind().isField() ? bornOf(Part.bytes(part.names().get(0))) : 0;
    if (born > before.revision) {
      return born;
    }
    while (!writes.containsKey(part) && comparedCount + 1 < versions.size() && !isFull(writes)) {
      KeyVersion newer = versions.get(comparedCount++);
      compare(
          diff -> diff.compareAllParts(versions.get(comparedCount), newer),
          (type, each, was, is) -> remember(writes, each, newer.revision));
    }
    return writes.getOrDefault(part, 0L);
  }

  /**
   * The revisions from the first write that changed a number at least fivefold to its last write.
   * The span is unbounded if the run is too large to tell.
   */
  WriteSpan sinceJumpOf(Part part, long lastWrite) {
    if (versions.size() == MAX_VERSIONS) {
      return WriteSpan.of(0);
    }
    while (!jumps.containsKey(part) && jumpsComparedCount + 1 < versions.size()) {
      int position = versions.size() - 2 - jumpsComparedCount;
      KeyVersion newer = versions.get(position);
      if (isFull(jumps)) {
        return WriteSpan.of(0);
      } else if (newer.revision >= lastWrite) {
        break;
      }
      compare(
          diff -> diff.compare(versions.get(position + 1), newer),
          (type, each, was, is) -> {
            if (NumberRules.isJump(was, is)) {
              remember(jumps, each, newer.revision);
            }
          });
      jumpsComparedCount++;
    }
    long firstJump = jumps.getOrDefault(part, lastWrite);
    return firstJump < lastWrite ? new WriteSpan(firstJump, lastWrite) : WriteSpan.of(lastWrite);
  }

  /**
   * Compares two versions while the caller holds two others. If that needs too much memory, the
   * caller's changes are still known, and only their writes are not.
   */
  private void compare(Consumer<ValueDiff> comparison, ValueDiff.Visitor visitor) {
    long mark = present.meter().collectedBytes();
    try {
      comparison.accept(new ValueDiff(present, ValueDiff.Filter.ALL, visitor).omittingArrays());
    } catch (LargeChangeException e) {
      present.meter().dropCollectedSince(mark);
      freeBytes = -1;
    }
  }

  private void remember(Map<Part, Long> revisions, Part part, long revision) {
    if (!isFull(revisions) && revisions.putIfAbsent(part, revision) == null) {
      freeBytes -= PART_BYTES + part.nameBytes();
    }
  }

  private boolean isFull(Map<Part, Long> revisions) {
    return revisions.size() == MAX_PARTS || freeBytes < 0;
  }

  /**
   * The revision of the last write of a field or member, which is stored with it. 0 if it is
   * absent.
   */
  private long bornOf(byte[] name) {
    PackedElements packed = after.packed();
    if (packed != null) {
      int position = packed.find(name);
      return position == PackedElements.NONE ? 0 : packed.revision(position);
    } else if (after.type() instanceof MemberType type) {
      byte[] rawKey = present.layout().memberKey(after.event.objectId(), type.memberKind(), name);
      Row row = after.view().reads().get(rawKey);
      return row == null ? 0 : row.born();
    }
    return 0;
  }
}
