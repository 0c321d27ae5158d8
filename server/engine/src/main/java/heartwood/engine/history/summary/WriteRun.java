package heartwood.engine.history.summary;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.storage.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Successive writes of one key that the request selects, without another write between them. Valid
 * within one command.
 */
final class WriteRun {
  /** Only this many of the newest versions are searched for the last write of a part. */
  static final int MAX_VERSIONS = 256;

  private static final int MAX_PARTS = 100_000;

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

  WriteRun(Keyspace present, KeyVersion after) {
    this.present = present;
    this.after = after;
    before = after;
    versions.add(after);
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
    while (!writes.containsKey(part)
        && comparedCount + 1 < versions.size()
        && writes.size() < MAX_PARTS) {
      KeyVersion newer = versions.get(comparedCount++);
      ValueDiff.Visitor remember =
          (type, each, was, is) -> {
            if (writes.size() < MAX_PARTS) {
              writes.putIfAbsent(each, newer.revision);
            }
          };
      new ValueDiff(present, each -> true, remember)
          .omittingArrays()
          .compareAllParts(versions.get(comparedCount), newer);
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
      if (jumps.size() == MAX_PARTS) {
        return WriteSpan.of(0);
      } else if (newer.revision >= lastWrite) {
        break;
      }
      ValueDiff.Visitor remember =
          (type, each, was, is) -> {
            if (jumps.size() < MAX_PARTS && NumberRules.isJump(was, is)) {
              jumps.putIfAbsent(each, newer.revision);
            }
          };
      new ValueDiff(present, each -> true, remember)
          .omittingArrays()
          .compare(versions.get(position + 1), newer);
      jumpsComparedCount++;
    }
    long firstJump = jumps.getOrDefault(part, lastWrite);
    return firstJump < lastWrite ? new WriteSpan(firstJump, lastWrite) : WriteSpan.of(lastWrite);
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
