package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.LaterWrites;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Finds the {@link WriteRun}, the <i>bad</i> writes that an undo takes back, for each member of a
 * tree such as a JSON document. It works in slices, and compares each version of the key with the
 * one before, from the newest to the oldest. So a member counts as written only if its value has
 * changed, or the whole key was replaced. Then it catches up with the writes since it began.
 * Confined to one thread.
 */
final class TreeTrace {
  /** Each slice stores all members, so their memory is limited. */
  private static final int MAX_BYTES = 4 << 20;

  private static final int MEMBER_BYTES = 128;

  /**
   * A merge holds several versions of the document in memory. Each may take a sixteenth of the
   * command budget.
   */
  private static final int VERSIONS_IN_BUDGET = 16;

  private static final int MAX_OPEN_VERSIONS = 4;

  /** The rows that a slice is charged for opening a version. */
  private static final int VERSION_ROWS = 8;

  /** The root, or a member that was written or has written members. */
  static final class Member {
    final WriteRun run;

    /**
     * The shared run of all members below it that are not in {@link #listed}. They were written
     * only by the removal of an ancestor.
     */
    final WriteRun others;

    final NavigableMap<byte[], Member> listed = new TreeMap<>(Arrays::compareUnsigned);

    Member(WriteRun run, WriteRun others) {
      this.run = run;
      this.others = others;
    }
  }

  final Member root;

  private final UndoneKey past;
  private final TreeType type;
  private final Map<Long, Tree> open = new HashMap<>();

  /** The range to read is {@code floor < r <= top}. Writes after {@code revision} are done. */
  private long floor;

  private long top;
  private long revision;
  private boolean isCatchingUp;
  private long bytes;

  TreeTrace(UndoneKey past, TreeType type) {
    this.past = past;
    this.type = type;
    floor = past.floor();
    top = past.keyspace.history().lastRevision();
    revision = top;
    root = new Member(WriteRun.ofMember(past.scope), WriteRun.ofMember(past.scope));
  }

  TreeTrace(UndoneKey past, TreeType type, ByteBuffer in) {
    this.past = past;
    this.type = type;
    floor = in.getLong();
    top = in.getLong();
    revision = in.getLong();
    isCatchingUp = StateWriter.flagIn(in);
    bytes = in.getLong();
    root = decode(in);
  }

  /**
   * Returns false if the slice is used up before the runs are complete.
   *
   * @throws NotMergeableException if the key had another type, has expired, or is too large
   */
  boolean advance(Slice slice) {
    long last = past.keyspace.history().lastRevision();
    while (walk(slice) && (isCatchingUp || listDamage(slice))) {
      isCatchingUp = true;
      if (top == last || !LaterWrites.exist(past.keyspace, past.key, top)) {
        return true;
      }
      floor = top;
      top = last;
      revision = last;
    }
    return false;
  }

  boolean isCatchingUp() {
    return isCatchingUp;
  }

  private boolean walk(Slice slice) {
    while (revision > floor) {
      if (past.walk(floor, revision, (newer, older) -> take(newer, older, slice))) {
        revision = floor;
      } else if (slice.isUsedUp()) {
        return false;
      }
    }
    return true;
  }

  /**
   * If all writes of the interval are bad, the walk has skipped them. This adds the members that
   * differ between its two ends. Returns false if the slice is used up.
   */
  private boolean listDamage(Slice slice) {
    if (past.scope.isSelective()) {
      return true;
    }
    if (!slice.tryTakeRows(VERSION_ROWS)) {
      return false;
    }
    Tree before = at(past.scope.toRevision());
    TreeType.Changes list = (path, older, mayAmend) -> admit(path);
    slice.takeRows(0, at(past.scope.untilRevision()).changesSince(before, list));
    return true;
  }

  private boolean take(HistoryEvent newer, HistoryEvent older, Slice slice) {
    long written = newer.revision();
    past.requireMergeable(type, newer, older, revision);
    if (!slice.tryTakeRows(VERSION_ROWS)) {
      return false;
    }
    // A good write of the whole key writes every member. A bad one counts only for the members that
    // it changed.
    if (past.rules.seesUnchangedUnits()
        && past.writes.writesAll(newer, older)
        && !past.isBadWrite(written)) {
      onWrite(root.run, written, past::amendsWrittenUnit, Increments.Numbers.NONE);
      onRemoval(root, written, slice);
    }
    TreeType.Changes changes =
        (path, was, mayAmend) -> {
          Member member = admit(path);
          past.judge(
              Part.ofPath(path),
              () ->
                  onWrite(
                      member.run,
                      written,
                      each -> (mayAmend && !setsLeaves(each)) || past.amendsWrittenUnit(each),
                      numbersOf(path)));
          if (was == Shape.BRANCH) {
            onRemoval(member, written, slice);
          }
        };
    slice.takeRows(0, at(written).changesSince(at(written - 1), changes));
    revision = written - 1;
    return true;
  }

  /**
   * Whether a revision is known to have replaced each leaf that it changed, and not edited it, as
   * an append to an array does.
   */
  private boolean setsLeaves(long written) {
    return past.rules.readsMarks()
        && (past.recorded.markOf(written).replacesKey() || past.recorded.isLaterMerge(written));
  }

  /** The loss of a branch is a write to all members below it, even absent ones. */
  private void onRemoval(Member branch, long written, Slice slice) {
    onWrite(branch.others, written, past::amendsDeletedUnit, Increments.Numbers.NONE);
    slice.takeRows(branch.listed.size(), 0);
    for (Member member : branch.listed.values()) {
      onWrite(member.run, written, past::amendsDeletedUnit, Increments.Numbers.NONE);
      onRemoval(member, written, slice);
    }
  }

  private void onWrite(
      WriteRun run, long written, LongPredicate amends, Increments.Numbers numbers) {
    if (isCatchingUp) {
      run.onLaterWrite(() -> past.recorded.markOf(written).isIncrement());
    } else {
      run.onWrite(written, past, amends, numbers);
    }
  }

  /**
   * A member's integer at each revision. An absent member is null and not 0, because no increment
   * creates one.
   */
  Increments.Numbers numbersOf(List<byte[]> path) {
    return moment -> at(moment).integerAt(path);
  }

  private Member admit(List<byte[]> path) {
    Member member = root;
    for (byte[] name : path) {
      WriteRun others = member.others;
      member =
          member.listed.computeIfAbsent(
              name,
              each -> {
                bytes += MEMBER_BYTES + name.length;
                return new Member(others.copy(), others.copy());
              });
    }
    if (bytes > MAX_BYTES) {
      throw new NotMergeableException();
    }
    return member;
  }

  /** The key's value at a revision. */
  Tree at(long moment) {
    if (open.size() == MAX_OPEN_VERSIONS && !open.containsKey(moment)) {
      open.clear();
    }
    return open.computeIfAbsent(moment, each -> open(past.mergedAt(each, type)));
  }

  /** The present value, for editing. {@link #advance} must have just returned true. */
  Tree now() {
    KeyEntry now = past.keyspace.find(past.key);
    boolean isRevived = past.revived(type) != null;
    if ((now.exists() || isRevived) != past.mergedAt(top, type).entry().exists()) {
      throw new NotMergeableException(); // The key has expired.
    }
    Tree tree = open(new KeyPast.Version(past.keyspace, now));
    if (isRevived) {
      tree.copy(List.of(), at(top));
    }
    return tree;
  }

  private Tree open(KeyPast.Version version) {
    KeyEntry entry = version.entry();
    long maxBytes = past.keyspace.meter().budgetBytes() / VERSIONS_IN_BUDGET;
    if (entry.exists() && (entry.type() != type || entry.size() > maxBytes)) {
      throw new NotMergeableException();
    }
    version.keyspace().meter().leaveAccount(); // Only a few such versions are open at a time.
    return type.tree(version.keyspace(), entry);
  }

  /** Frees the memory of old versions. */
  void closeVersions() {
    open.clear();
  }

  void encode(StateWriter out) {
    encode(root, out.number(floor).number(top).number(revision).flag(isCatchingUp).number(bytes));
  }

  private static void encode(Member member, StateWriter out) {
    member.run.encode(out);
    member.others.encode(out);
    out.number(member.listed.size());
    member.listed.forEach((name, below) -> encode(below, out.bytes(name)));
  }

  private static Member decode(ByteBuffer in) {
    Member member = new Member(WriteRun.decode(in), WriteRun.decode(in));
    for (long count = in.getLong(); count > 0; count--) {
      member.listed.put(StateWriter.bytesIn(in), decode(in));
    }
    return member;
  }
}
