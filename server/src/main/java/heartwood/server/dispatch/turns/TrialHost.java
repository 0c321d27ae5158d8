package heartwood.server.dispatch.turns;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Trial;

/** What trials need from their node. Called on the raft loop; no method blocks. */
public interface TrialHost {
  /** The settings that can undo a script. */
  record Limits(long scriptSteps, long budgetBytes) {}

  Limits limits();

  long monotonicNanos();

  /** Whether new writes get caps. */
  boolean isOn();

  /** Whether CLIENT PAUSE holds writes. */
  boolean isPaused();

  /**
   * Begins the trial of a write.
   *
   * @param onEnded runs once, on the raft loop
   */
  Trial begin(CommandBatch batch, int operation, Runnable onEnded);

  /** Reports whether any write waits for a trial, or is in one. */
  void onWaiting(boolean isAny);

  /** Whether the running trial must end, because its snapshot makes the state's file grow. */
  boolean lacksDisk();

  /** Answers a batch's only write with the error of its trial. */
  void fail(CommandBatch write, Trial trial);

  /**
   * Answers a batch's only write with an error, instead of running it.
   *
   * @param beforeReply runs on the apply thread
   */
  void refuse(CommandBatch write, String error, Runnable beforeReply);
}
