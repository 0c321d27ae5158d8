package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindTarget;
import heartwood.engine.history.rewind.RewindTarget.Phase;
import heartwood.engine.history.rewind.Substitute;
import heartwood.engine.history.rewind.UndoRecord;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.ValueRestorer;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an undo: takes back the <i>bad</i> writes, which an {@link UndoScope} selects. Each key has
 * a {@link KeyUndo}, which merges it or chooses the moment to restore. Confined to the thread of
 * its keyspace, valid within one revision.
 *
 * <pre>
 *   end of the head   credit 8 │ {@link UndoScope} │ from cluster version 5: {@link KnownMoves}
 *   part              has an undo 1 │ if so: length 4 │ key … │ {@link KeyUndo} │ {@link RewindTarget}
 * </pre>
 */
final class UndoJob extends RewindJob {
  /** A key's merge gives up when {@link #credit} falls below minus this number. */
  private static final int MAX_DEBT = 32;

  private final UndoScope scope;
  private final KnownMoves moves = new KnownMoves();

  /**
   * The number of slices that made progress, minus those that only caught up with new writes of
   * clients. Below 0, the clients are about as fast as the job, so each step down doubles the
   * slice.
   */
  private long credit;

  private @Nullable List<UndoRecord> records;

  UndoJob(Keyspace keyspace, Job job, Head head, UndoScope.Operations operations) {
    super(keyspace, job, head, operations);
    scope = requireNonNull(mode.scope());
  }

  /** Resumes a stored job. {@code rest} is the part of its head after the scope. */
  UndoJob resume(long storedCredit, ByteBuffer rest) {
    credit = storedCredit;
    if (scope.rules().storesFindings()) {
      moves.decode(rest);
    }
    return this;
  }

  @Override
  protected void saveRest(StateWriter out) {
    out.number(credit).rest(scope.toBuffer());
    if (scope.rules().storesFindings()) {
      moves.encode(out);
    }
  }

  @Override
  protected void onNewTarget(RewindTarget target, int number) {
    if (target.phase() == Phase.NEW) {
      target.undo = new KeyUndo(pastOf(target.key), placeOf(number), moves);
    }
  }

  @Override
  public boolean advance() {
    Slice slice = job.slice((int) Math.max(0, -credit));
    long generation = moves.generation();
    RewindTarget unready = prepareAll(target -> prepare(target, slice));
    if (unready == null) {
      // If a client has written the source of a move meanwhile, keys that were ready need another
      // check.
      return generation == moves.generation();
    }
    KeyUndo undo = undoOf(unready);
    if (undo == null || !undo.isCatchingUp()) {
      credit++;
    } else if (--credit < -MAX_DEBT) {
      undo.giveUp();
      credit = 0;
    }
    return false;
  }

  /**
   * Works on one key, and returns whether it is ready. A key whose history was purged or trimmed
   * meanwhile is only reported, so that it cannot stop the undo of the others.
   */
  private boolean prepare(RewindTarget target, Slice slice) {
    KeyUndo undo = undoOf(target);
    if (undo == null) {
      return prepareWhole(target, slice);
    }
    try {
      boolean isDecided = undo.advance(slice);
      if (undo.isMerging() && target.phase() != Phase.NEW) {
        target.reset(job, Phase.NEW);
      }
      return isDecided && (undo.wholeMoment() == null || prepareWhole(target, slice));
    } catch (BelowFloorException e) {
      undo.close();
      target.undo = null;
      target.reset(job, Phase.valueOf(e.reason().name()));
      return true;
    }
  }

  @Override
  public List<KeyResult> finish() {
    List<KeyResult> results = super.finish();
    boolean isRecorded =
        scope.rules().checksSequences()
            || (scope.rules().knowsEarlierUndos()
                && results.stream().anyMatch(each -> each.result().outcome().isWrite()));
    if (isRecorded && !mode.isDryRun()) {
      List<byte[]> keys = results.stream().map(KeyResult::key).toList();
      List<byte[]> namedKeys = scope.patterns().isEmpty() ? keys : List.of();
      UndoRecord.write(keyspace, scope, namedKeys, openKeys(), progress(results), false);
    }
    return results;
  }

  private UndoRecord.@Nullable Progress progress(List<KeyResult> results) {
    if (!scope.rules().recordsCompletion() || mode.cursor() == NONE) {
      return null;
    }
    boolean hasLoss = results.stream().anyMatch(this::staysDamaged);
    return UndoRecord.Progress.in(records(), scope, keyspace.databases().selected())
        .afterPage(hasLoss, mode.cursor() == 0);
  }

  private List<UndoRecord> records() {
    records = records == null ? UndoRecord.since(keyspace, scope) : records;
    return records;
  }

  private Map<Long, Long> openKeys() {
    Map<Long, Long> starts = new TreeMap<>();
    for (int i = 0; i < head.keyCount(); i++) {
      KeyUndo undo = undoOf(target(i));
      if (undo != null && undo.isLeftOpen()) {
        starts.put(UndoRecord.hashOf(key(i)), undo.start());
      }
    }
    return starts;
  }

  @Override
  protected Keyspace momentOf(RewindTarget target) {
    KeyUndo undo = undoOf(target);
    return undo == null
        ? keyspace.at(target.revision, target.stampMillis)
        : requireNonNull(undo.wholeMoment());
  }

  @Override
  protected @Nullable Substitute substituteOf(RewindTarget target) {
    KeyUndo undo = undoOf(target);
    return undo == null ? null : undo.substitute();
  }

  @Override
  protected boolean isKept(RewindTarget target) {
    KeyUndo undo = undoOf(target);
    return undo != null && undo.isKept();
  }

  /** The step returns null for a key that was named before, or that has no bad write. */
  @Override
  protected Supplier<ValueRestorer.@Nullable Result> lastStepOf(RewindTarget target) {
    KeyUndo undo = undoOf(target);
    if (undo == null) {
      return () -> target.isMissing() ? restoreWhole(target, false) : null;
    }
    return () ->
        undo.wholeMoment() == null
            ? undo.finish()
            : undo.ofWhole(restoreWhole(target, undo.isKept()));
  }

  @Override
  protected void savePart(RewindTarget target, int number) {
    KeyUndo undo = undoOf(target);
    StateWriter out = new StateWriter().flag(undo != null);
    if (undo != null) {
      undo.save(out.bytes(target.key));
    }
    Job.Part whole = target.encode();
    long objectId = undo != null && undo.isMerging() ? undo.draftObjectId() : whole.objectId();
    job.savePart(number, new Job.Part(objectId, out.rest(whole.bytes()).toBuffer()));
  }

  @Override
  protected RewindTarget readPart(int number) {
    Job.Part part = job.part(number);
    ByteBuffer in = part.bytes();
    KeyUndo undo =
        StateWriter.flagIn(in)
            ? new KeyUndo(pastOf(StateWriter.bytesIn(in)), placeOf(number), moves, in)
            : null;
    return RewindTarget.decode(part, undo);
  }

  private static @Nullable KeyUndo undoOf(RewindTarget target) {
    return (KeyUndo) target.undo;
  }

  private UndoneKey pastOf(byte[] key) {
    return new UndoneKey(keyspace, scope, operations, key, records());
  }

  private UnitMerge.Place placeOf(int number) {
    return new UnitMerge.Place(job, number, mode.isDryRun());
  }
}
