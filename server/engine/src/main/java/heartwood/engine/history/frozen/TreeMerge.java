package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.history.frozen.TreeTrace.Member;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges a tree, such as a JSON document, member by member: objects are its <i>branches</i>, and
 * other values its <i>leaves</i>. Only reading the history takes slices. The job's last revision
 * judges the members and edits the key in place. Confined to the thread of its keyspace, valid
 * within one revision.
 *
 * <p>Each leaf is judged separately, and so is the existence of each branch. A member cannot be
 * restored if its branch is gone. A branch that an undone write created is kept as long as it has
 * other members, and is then a conflict.
 */
final class TreeMerge extends PartMerge {
  private final UndoneKey past;
  private final TreeType type;
  private final TreeTrace trace;
  private final List<byte[]> path = new ArrayList<>();
  private BiConsumer<List<byte[]>, WriteRun> listener = (names, run) -> {};
  private @Nullable Tree merged;
  private boolean isJudged;
  private boolean hasRestored;

  TreeMerge(UndoneKey past, TreeType type) {
    this(past, type, new TreeTrace(past, type));
  }

  /** Resumes a stored merge. The caller has read the code of its type. */
  TreeMerge(UndoneKey past, TreeType type, ByteBuffer in) {
    this(past, type, new TreeTrace(past, type, in));
  }

  private TreeMerge(UndoneKey past, TreeType type, TreeTrace trace) {
    this.past = past;
    this.type = type;
    this.trace = trace;
  }

  /** Sets a listener for the path and run of each conflict. The path is valid during the call. */
  void listen(BiConsumer<List<byte[]>, WriteRun> onConflict) {
    listener = onConflict;
  }

  /** The key's value at a revision. */
  Tree at(long revision) {
    return trace.at(revision);
  }

  @Override
  public void save(StateWriter out) {
    trace.encode(out.number(type.code()));
  }

  @Override
  public boolean advance(Slice slice) {
    if (!trace.advance(slice)) {
      return false;
    }
    if (!isJudged) {
      RevisionMeter meter = past.keyspace.meter();
      if (meter.isOn() && meter.heldBytes() > meter.budgetBytes() / 2) {
        // The job's other keys have used too much of this revision's memory.
        throw new NotMergeableException();
      }
      long mark = meter.collectedBytes();
      Tree now = trace.now();
      hasRestored = past.revived(type) != null;
      merge(trace.root, now, true);
      trace.closeVersions();
      isJudged = true;
      if (hasRestored) {
        merged = now;
      } else {
        meter.dropCollectedSince(mark);
      }
    }
    return true;
  }

  /**
   * Merges the member at {@link #path}, and all below it.
   *
   * @param hasParent whether its parent is a branch that exists now
   */
  private void merge(Member member, Tree now, boolean hasParent) {
    Parts parts = past.scope.parts();
    if (!parts.hasPath(path, past.keyspace.budget())) {
      if (parts.leadsToPath(path, past.keyspace.budget())) {
        mergeBelow(member, now);
      }
      return;
    }
    WriteRun run = member.run;
    hasDamage |= run.exists();
    Verdict verdict =
        run.exists() && !run.isUndoneAsPart(past)
            ? Verdict.forKey(past, run, verdict(run, now))
            : Verdict.STAYS;
    if (verdict == Verdict.CONFLICT && trySubtract(run, now)) {
      mergeBelow(member, now);
    } else if (verdict == Verdict.CONFLICT || (verdict == Verdict.RESTORED && !hasParent)) {
      onConflict(run);
      maybeFallBack(now, hasParent);
      if (now.shape(path) == Shape.BRANCH) {
        mergeBelow(member, now);
      }
    } else if (verdict == Verdict.STAYS) {
      mergeBelow(member, now);
    } else if (at(run.before()).shape(path) == Shape.BRANCH) {
      restoreBranch(member, now);
    } else {
      restoreLeaf(member, now);
    }
  }

  private void maybeFallBack(Tree now, boolean hasParent) {
    if (past.fallback != 0 && hasParent && !isSame(at(past.fallback), now)) {
      now.copy(path, at(past.fallback));
      hasRestored = true;
    }
  }

  private boolean trySubtract(WriteRun run, Tree now) {
    Long excess = run.excess(past, trace.numbersOf(path));
    if (excess == null) {
      return false;
    }
    Long repaired = Increments.shift(now.integerAt(path), excess, 0L);
    if (repaired != null && excess != 0) {
      now.putInteger(path, repaired);
      hasRestored = true;
      hasSubtracted = true;
    }
    return repaired != null;
  }

  private Verdict verdict(WriteRun run, Tree now) {
    Tree before = at(run.before());
    if (Verdict.needsProof(past, run)) {
      return Verdict.byHistory(run, revision -> isSame(before, at(revision)));
    }
    Tree after = at(run.after());
    return Verdict.byValues(run, isSame(before, after) || isSame(before, now), isSame(after, now));
  }

  private boolean isSame(Tree left, Tree right) {
    Shape shape = left.shape(path);
    return shape == right.shape(path) && (shape != Shape.LEAF || left.isSameLeaf(path, right));
  }

  private void restoreBranch(Member member, Tree now) {
    if (member.listed.isEmpty() && member.others.before() == member.run.before()) {
      restore(member.run, now); // All its members have the same verdict.
    } else {
      now.putBranch(path);
      hasRestored = true;
      mergeBelow(member, now);
    }
  }

  /**
   * Restores a member that was a leaf or absent. If it is now a branch that keeps some members, it
   * stays.
   */
  private void restoreLeaf(Member member, Tree now) {
    mergeBelow(member, now);
    if (now.shape(path) != Shape.BRANCH || !now.names(path).iterator().hasNext()) {
      restore(member.run, now);
    } else if (past.rules.namesKeptBranches()
        || at(member.run.before()).shape(path) == Shape.LEAF) {
      onConflict(member.run);
    }
  }

  private void mergeBelow(Member member, Tree now) {
    boolean isBranch = now.shape(path) == Shape.BRANCH;
    WriteRun others = member.others;
    if (others.exists()
        && at(others.after()).shape(path) != Shape.BRANCH
        && at(others.before()).shape(path) == Shape.BRANCH) {
      for (byte[] name : at(others.before()).names(path)) {
        if (!member.listed.containsKey(name)) {
          mergeMember(name, new Member(others, others), now, isBranch);
        }
      }
    }
    member.listed.forEach((name, below) -> mergeMember(name, below, now, isBranch));
  }

  private void mergeMember(byte[] name, Member member, Tree now, boolean hasParent) {
    path.add(name);
    merge(member, now, hasParent);
    path.remove(path.size() - 1);
  }

  private void restore(WriteRun run, Tree now) {
    now.copy(path, at(run.before()));
    hasRestored = true;
  }

  private void onConflict(WriteRun run) {
    countConflict(run.cause(past));
    listener.accept(path, run);
  }

  @Override
  public boolean isBuilt() {
    return trace.isCatchingUp();
  }

  @Override
  public boolean hasRestored() {
    return hasRestored;
  }

  @Override
  public void apply(KeyEntry before) {
    result().save();
  }

  /** The merged value, if it {@link #hasRestored}. */
  Tree result() {
    return requireNonNull(merged);
  }
}
