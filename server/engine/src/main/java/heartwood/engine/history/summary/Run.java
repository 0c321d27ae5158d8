package heartwood.engine.history.summary;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.storage.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Selected writes of one key that follow each other. Valid within one command. */
final class Run {
  /** The writer of a part is searched among so many of the last writes. */
  static final int MAX_VERSIONS = 256;

  private static final int MAX_PARTS = 100_000;

  /** The key after the last write. */
  final KeyVersion after;

  /** The key before the first write. */
  KeyVersion before;

  private final Keyspace present;

  /** The last versions, newest first. Each but the last one was left by a write of this run. */
  private final List<KeyVersion> versions = new ArrayList<>(2);

  /** The last write of each part that the first {@link #comparedCount} writes have changed. */
  private final Map<Part, Long> writes = new HashMap<>();

  private int comparedCount;

  Run(Keyspace present, KeyVersion after) {
    this.present = present;
    this.after = after;
    before = after;
    versions.add(after);
  }

  /** Adds the write that followed a version. */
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
          .compareAllParts(versions.get(comparedCount), newer);
    }
    return writes.getOrDefault(part, 0L);
  }

  /** The writes of a number, from the first that made it jump to the last one. */
  WriteSpan sinceJumpOf(Part part, long lastWrite) {
    if (versions.size() == MAX_VERSIONS) {
      return WriteSpan.of(0);
    }
    List<Long> jumps = new ArrayList<>();
    for (int i = versions.size() - 2;
        i >= 0 && jumps.isEmpty() && versions.get(i).revision < lastWrite;
        i--) {
      KeyVersion newer = versions.get(i);
      ValueDiff.Visitor remember =
          (type, each, was, is) -> {
            if (NumberRules.isJump(was, is)) {
              jumps.add(newer.revision);
            }
          };
      new ValueDiff(present, part::equals, remember).compare(versions.get(i + 1), newer);
    }
    return jumps.isEmpty() ? WriteSpan.of(lastWrite) : new WriteSpan(jumps.get(0), lastWrite);
  }

  /** A member that exists knows its last write. Otherwise this is 0. */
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
