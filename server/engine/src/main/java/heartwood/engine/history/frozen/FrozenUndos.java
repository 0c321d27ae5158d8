package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The only entrance to this package. Stateless. */
public final class FrozenUndos implements RewindJob.Undos {
  public static final RewindJob.Undos JOBS = new FrozenUndos();

  private FrozenUndos() {}

  @Override
  public RewindJob begin(
      Keyspace keyspace, Job job, RewindJob.Head head, UndoScope.Operations operations) {
    return new UndoJob(keyspace, job, head, operations);
  }

  @Override
  public RewindJob resume(
      Keyspace keyspace,
      Job job,
      RewindJob.Head head,
      UndoScope.Operations operations,
      long credit,
      ByteBuffer rest) {
    return new UndoJob(keyspace, job, head, operations).resume(credit, rest);
  }

  /**
   * @param form that of the one page which the caller may ask for
   */
  public static UndoReport report(
      Keyspace keyspace,
      UndoScope scope,
      UndoScope.Operations operations,
      byte[] key,
      UndoReport.Form form) {
    return new UnplannedReport(keyspace, scope, operations, key, form);
  }

  /**
   * Judges a key by the reply of such an undo alone, without its history. Null if the key is right.
   */
  public static @Nullable Problem guess(
      UndoScope.Policy policy,
      OnExpired onExpired,
      UndoReport.Result result,
      @Nullable Obstacle obstacle) {
    return KeyJudge.guess(policy, onExpired, result, obstacle);
  }

  /** Whether an earlier undo may have restored keys that existed only inside the interval. */
  public static boolean mayHaveRevivedKeys(Keyspace keyspace, UndoScope scope) {
    return EarlierUndos.mayHaveRevivedKeys(keyspace, scope);
  }
}
