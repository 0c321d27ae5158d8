package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.summary.PartChange.Kind;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the net change that the selected writes of an interval have made to each part of a key,
 * such as a field or its expiry. Valid within one command.
 */
public final class NetChanges implements ChangeSource {
  /*
   * A key's selected writes form runs, with other writes between them. Without a selector there is
   * one run, so the values at both moments are compared. Several runs are compared one by one,
   * newest first, and the changes of each part are joined.
   */

  /**
   * The most writes that are read of one key. It needs a limit, because a page cannot end within a
   * key.
   */
  private static final int MAX_WRITES = 500_000;

  /**
   * The most memory for one key's changes, while they wait to be joined with those of older runs.
   */
  private static final int MAX_JOINED_BYTES = 16 << 20;

  private static final int BYTES_PER_CHANGE = 200;

  private final Keyspace present;
  private final UndoScope scope;
  private final long untilStampMillis;
  private final boolean hasSelector;
  private final boolean beginsAtFirstValues;
  private final UndoScope.Operations operations;
  private final WriteFacts facts;
  private final long maxJoinedBytes;

  /**
   * @param beginsAtFirstValues whether a part that was absent at first is compared with the first
   *     value that it got
   */
  public NetChanges(
      Keyspace present,
      UndoScope scope,
      long untilStampMillis,
      boolean beginsAtFirstValues,
      UndoScope.Operations operations) {
    this.present = present;
    this.scope = scope;
    this.untilStampMillis = untilStampMillis;
    hasSelector = !scope.selector().isAll() || scope.isOnlyRewound();
    this.beginsAtFirstValues = beginsAtFirstValues;
    this.operations = operations;
    facts = new WriteFacts(present, operations);
    maxJoinedBytes = Math.min(MAX_JOINED_BYTES, present.meter().limitBytes() / 2);
  }

  @Override
  public boolean visit(byte[] key, Consumer<PartChange> visitor) {
    KeyChanges changes = new KeyChanges(key, visitor);
    changes.find();
    return changes.isComplete;
  }

  private boolean isWanted(Part.Kind kind, List<byte[]> names) {
    if (!scope.hasParts()) {
      return true;
    }
    return kind.isField()
        ? scope.parts().hasField(names.get(0), present.budget())
        : kind.isPath() && scope.parts().hasPath(names, present.budget());
  }

  /** The changes of one key. */
  private final class KeyChanges {
    private final byte[] key;
    private final Consumer<PartChange> visitor;
    private final Map<Part, PartChange> joined = new LinkedHashMap<>();
    private long joinedBytes;
    private boolean isComplete = true;

    /** The newest run, while it is the only one. Its changes then need no joining. */
    private @Nullable WriteRun only;

    private boolean hasSeveralRuns = beginsAtFirstValues;

    KeyChanges(byte[] key, Consumer<PartChange> visitor) {
      this.key = key;
      this.visitor = visitor;
    }

    void find() {
      long floor = scope.toRevision();
      KeyVersions versions = new KeyVersions(present, key, floor, scope.untilRevision());
      KeyVersion last = versions.next();
      boolean needsAllWrites = hasSelector || beginsAtFirstValues;
      boolean wasList = false;
      WriteRun run = null;
      KeyVersion newer = last;
      KeyVersion following = last;
      for (int count = 0; newer.revision > floor; count++) {
        wasList |= newer.type() instanceof QueueType;
        boolean skipsRest =
            count == (needsAllWrites || wasList ? MAX_WRITES : WriteRun.MAX_VERSIONS);
        isComplete &= count < MAX_WRITES;
        if (skipsRest && needsAllWrites) {
          break;
        }
        KeyVersion older = skipsRest ? KeyVersions.at(present, key, floor) : versions.next();
        if (!isSelected(newer, older)) {
          run = end(run);
        } else if (isDeletionOfList(newer, older) && !isWrittenByUndo(newer, following, last)) {
          visitDeletedList(older, newer, last.at(untilStampMillis));
          return;
        } else {
          run = run == null ? new WriteRun(present, newer) : run;
          run.extendTo(needsAllWrites ? seenBy(newer, older) : older);
          run = beginsAtFirstValues ? end(run) : run;
        }
        following = newer;
        newer = older;
      }
      end(run);
      if (only != null) {
        compare(only, visitor);
      }
      joined.values().stream().filter(this::isNetChange).forEach(visitor);
    }

    private boolean isSelected(KeyVersion newer, KeyVersion older) {
      boolean isRemoval = newer.type() == null && older.type() != null;
      return !hasSelector || facts.isSelected(scope, newer.revision, key, isRemoval);
    }

    /** The older version, or the key's absence if it had expired when the newer one was written. */
    private KeyVersion seenBy(KeyVersion newer, KeyVersion older) {
      boolean mayExpire = older.event.goneAt() != KeyEntry.NO_EXPIRY;
      return mayExpire ? older.at(present.history().stampOf(newer.revision)) : older;
    }

    private boolean isDeletionOfList(KeyVersion newer, KeyVersion older) {
      return newer.type() == null
          && seenBy(newer, older).type() instanceof QueueType
          && kindOfRemoval(newer.revision) == Kind.DELETED;
    }

    /**
     * Whether an undo wrote one of these versions of a list. The list then shows its net change,
     * and not its last deletion. Always false with a selector.
     */
    private boolean isWrittenByUndo(KeyVersion... versions) {
      return !hasSelector
          && Arrays.stream(versions)
              .anyMatch(each -> operations.isRewind(facts.commandOf(each.revision, key)));
    }

    /**
     * Shows only the last deletion of a list, because a queue changes all the time. The undo of
     * this change covers the whole interval.
     */
    private void visitDeletedList(KeyVersion list, KeyVersion deletion, KeyVersion last) {
      if (isWanted(Part.Kind.KEY, List.of())) {
        visitor.accept(
            new PartChange(
                requireNonNull(list.type()).redisName(),
                Part.KEY,
                last.type() == null ? Kind.DELETED : Kind.RECREATED,
                list.shown(),
                last.shown(),
                facts.addressOf(deletion.revision),
                facts.commandOf(deletion.revision, key),
                WriteSpan.of(deletion.revision),
                scope.toRevision()));
      }
    }

    private Kind kindOfRemoval(long revision) {
      if (!operations.isCommand(facts.commandOf(revision, key))) {
        return Kind.EXPIRED;
      }
      return facts.removalBy(revision, key) == Removal.DELETED ? Kind.DELETED : Kind.EMPTIED;
    }

    /** Finishes a run, if there is one. Returns null, for the caller's current run. */
    private @Nullable WriteRun end(@Nullable WriteRun run) {
      if (run != null && only == null && !hasSeveralRuns) {
        only = run;
      } else if (run != null) {
        hasSeveralRuns = true;
        if (only != null) {
          join(only);
          only = null;
        }
        join(run);
      }
      return null;
    }

    private void join(WriteRun run) {
      compare(run, each -> join(each, facts.isIncrement(run.after.revision, key)));
    }

    private void compare(WriteRun run, Consumer<PartChange> consumer) {
      boolean isNet = !hasSelector && !beginsAtFirstValues;
      KeyVersion before = isNet ? run.before.at(scope.toStampMillis()) : run.before;
      KeyVersion after = isNet ? run.after.at(untilStampMillis) : run.after;
      ValueDiff.Visitor each =
          (type, part, was, is) -> {
            Kind kind = Kind.of(part, was, is);
            int command = 0;
            if (kind == Kind.DELETED) {
              kind = run.after.type() == null ? kindOfRemoval(after.revision) : Kind.EXPIRED;
              command = kind == Kind.EXPIRED ? 0 : facts.commandOf(after.revision, key);
            }
            if (kind == Kind.EXPIRED && run.after.type() == null && run.hasOneWrite()) {
              return; // No client wrote the key: it has only expired.
            }
            long revision = run.lastWriteOf(part);
            String address = facts.addressOf(revision);
            WriteSpan writes =
                NumberRules.isJump(was, is)
                    ? run.sinceJumpOf(part, revision)
                    : WriteSpan.of(revision);
            long start = beginsAtFirstValues ? after.revision - 1 : scope.toRevision();
            consumer.accept(
                new PartChange(
                    type.redisName(), part, kind, was, is, address, command, writes, start));
          };
      ValueDiff diff = new ValueDiff(present, NetChanges.this::isWanted, each);
      if (scope.hasParts() && !beginsAtFirstValues && !hasExpired(run, after)) {
        diff.compareAllParts(before, after);
      } else {
        diff.compare(before, after);
      }
      isComplete &= diff.isComplete();
    }

    private boolean hasExpired(WriteRun run, KeyVersion after) {
      return after.type() == null
          && (run.after.type() != null || kindOfRemoval(after.revision) == Kind.EXPIRED);
    }

    /** Joins an older change of a part with the newer changes of that part. */
    private void join(PartChange older, boolean isIncrement) {
      PartChange newer = joined.get(older.part());
      if (beginsAtFirstValues && older.before() == null && newer != null) {
        return;
      } else if (newer == null) {
        joinedBytes += BYTES_PER_CHANGE + older.textBytes();
        present.meter().onNeeded(joinedBytes);
        if (joinedBytes <= maxJoinedBytes) {
          joined.put(older.part(), older);
        }
        isComplete &= joinedBytes <= maxJoinedBytes;
        return;
      }
      byte[] after = newer.after();
      if (hasValues(older) && !Arrays.equals(older.after(), newer.before())) {
        // An unselected write came between them. An undo goes back only to that write's value,
        // unless it can subtract the older change too.
        after = isIncrement ? plus(older, newer) : null;
        if (after == null) {
          return;
        }
      }
      Kind kind = after == null ? newer.kind() : Kind.of(older.part(), older.before(), after);
      joined.put(
          older.part(),
          new PartChange(
              newer.type(),
              older.part(),
              kind,
              older.before(),
              after,
              newer.address(),
              newer.command(),
              NumberRules.isJump(older.before(), older.after())
                  ? older.writes().with(newer.writes())
                  : newer.writes(),
              older.startRevision()));
    }

    /**
     * Whether the change has real values. A whole collection or document may show only its size.
     */
    private boolean hasValues(PartChange change) {
      return change.part().kind() != Part.Kind.KEY || change.type().equals("string");
    }

    private boolean isNetChange(PartChange change) {
      boolean isAbsent = change.before() == null && change.after() == null;
      return !isAbsent && !(hasValues(change) && Arrays.equals(change.before(), change.after()));
    }
  }

  /**
   * The older change's result plus the newer change's difference: 10 to 15 and 20 to 23 give 18.
   * Null unless these values are numbers.
   */
  private static byte @Nullable [] plus(PartChange older, PartChange newer) {
    BigDecimal start = NumberRules.decimalOf(older.after());
    BigDecimal before = NumberRules.decimalOf(newer.before());
    BigDecimal after = NumberRules.decimalOf(newer.after());
    return start == null || before == null || after == null
        ? null
        : start.add(after).subtract(before).toPlainString().getBytes(US_ASCII);
  }
}
