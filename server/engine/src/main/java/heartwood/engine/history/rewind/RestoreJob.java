package heartwood.engine.history.rewind;

import heartwood.engine.history.LaterWrites;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.history.rewind.ValueRestorer.Result;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.engine.version.Feature;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives whole keys their values of a moment. Confined to the thread of its keyspace, valid within
 * one revision.
 */
final class RestoreJob extends RewindJob {
  /** The last moment that was opened. Most keys of a job have the same one. */
  private @Nullable Keyspace lastMoment;

  RestoreJob(Keyspace keyspace, Job job, Head head, UndoScope.Operations operations) {
    super(keyspace, job, head, operations);
  }

  @Override
  public boolean advance() {
    Slice slice = job.slice(0);
    return prepareAll(target -> prepareWhole(target, slice)) == null && !slice.isOverdrawn();
  }

  @Override
  protected Keyspace momentOf(RewindTarget target) {
    Keyspace moment = lastMoment;
    if (moment == null
        || moment.context().revision() != target.revision
        || moment.context().stampMillis() != target.stampMillis) {
      moment = keyspace.at(target.revision, target.stampMillis);
      lastMoment = moment;
    }
    return moment;
  }

  @Override
  protected @Nullable Substitute substituteOf(RewindTarget target) {
    long delayMillis = delayMillis(target);
    return delayMillis == 0 ? null : old -> old.postponeExpiries(delayMillis);
  }

  /**
   * For REWIND AS of an expired value. If the key or one of its fields had expired when the job
   * began, all expiries move by the time since the moment, so that each gets its old TTL back.
   */
  @Override
  protected long delayMillis(RewindTarget target) {
    if (!target.isRenewed) {
      return 0;
    }
    KeyEntry old = momentOf(target).find(target.oldKey());
    boolean hasExpired =
        LongStream.of(old.expiry(), old.firstElementExpiry())
            .anyMatch(each -> each != KeyEntry.NO_EXPIRY && each <= head.firstStampMillis());
    return hasExpired ? Math.max(0, head.firstStampMillis() - target.stampMillis) : 0;
  }

  @Override
  protected boolean isKept(RewindTarget target) {
    return mode.untilRevision() != NONE
        && !target.isMissing()
        && LaterWrites.exist(keyspace, target.key, mode.untilRevision());
  }

  @Override
  protected Supplier<@Nullable Result> lastStepOf(RewindTarget target) {
    boolean isKept = isKept(target);
    boolean isAmended = isKept && head.rules().needsProof() && isDamageAmended(target);
    return () -> {
      Result result = restoreWhole(target, isKept);
      return isAmended && result.outcome() == Outcome.UNCHANGED
          ? new Result(Outcome.SKIPPED, result.origin())
          : result;
    };
  }

  /**
   * Whether the key changed before UNTIL, and its last write after UNTIL may have built on that
   * change. The key is then reported as skipped even if it has its old value, which may be a
   * coincidence.
   */
  private boolean isDamageAmended(RewindTarget target) {
    long until = mode.untilRevision();
    long last = LaterWrites.last(keyspace, target.key, until, keyspace.history().lastRevision());
    return LaterWrites.last(keyspace, target.key, target.revision, until) != 0
        && (last == 0 || !replacesKey(target, last));
  }

  private boolean replacesKey(RewindTarget target, long revision) {
    if (head.rules().checksSequences() && !keyspace.has(Feature.PATCHES)) {
      var unused =
          UndoRecord.since(keyspace, target.revision); // An old entry must count the same steps.
    }
    return new KeyPast(keyspace, target.key).markOf(revision, operations).replacesKey();
  }

  @Override
  protected void savePart(RewindTarget target, int number) {
    if (target.isChanged()) {
      job.savePart(number, target.encode());
    }
  }

  @Override
  protected RewindTarget readPart(int number) {
    return RewindTarget.decode(job.part(number), null);
  }
}
