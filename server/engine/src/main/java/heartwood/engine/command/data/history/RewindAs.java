package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.RewindAsForm;
import heartwood.engine.history.frozen.FrozenUndos;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindJob.Mode;
import heartwood.engine.history.rewind.RewindJob.Plan;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.version.Feature;
import java.util.List;

/**
 * REWIND key TO time AS newkey [ONEXPIRED RENEW] [DRYRUN]: copies an old value to a key that does
 * not exist.
 */
final class RewindAs {
  private RewindAs() {}

  /** Whether a REWIND has this form, in the entry's cluster version. */
  static boolean matches(Arguments args, Keyspace keyspace) {
    return RewindAsForm.matches(args)
        && keyspace.has(
            RewindAsForm.hasOnExpired(args) ? Feature.EXPIRED_UNDOS : Feature.REWIND_AS);
  }

  static RewindJob begin(
      Arguments args, Keyspace keyspace, JobLimits limits, UndoScope.Operations operations) {
    byte[] key = args.bytes(RewindAsForm.KEY);
    byte[] newKey = args.bytes(RewindAsForm.NEW_KEY);
    boolean isRenewed = RewindAsForm.hasOnExpired(args);
    if (isRenewed && !args.is(RewindAsForm.ON_EXPIRED, "renew")) {
      throw new CommandException("ERR with AS, ONEXPIRED must be RENEW");
    }
    List<Keyspace> moments = RewindCommand.moments(args, RewindAsForm.TIME, 1, keyspace);
    if (isRenewed && args.text(RewindAsForm.TIME).startsWith("~")) {
      moments = List.of(whenWritten(keyspace, key, moments.get(0)));
    }
    Errors.require(moments.get(0).find(key).exists(), "ERR no such key at that moment");
    requireAbsent(keyspace, newKey);
    Mode mode =
        new Mode(
            RewindAsForm.isDryRun(args),
            true,
            false,
            RewindJob.NONE,
            RewindJob.NONE,
            null,
            RewindJob.NONE);
    Plan plan = new Plan(List.of(newKey), moments, List.of(), mode, RewindJob.NONE, RewindJob.NONE);
    RewindJob job = RewindJob.begin(keyspace, plan, limits, operations, FrozenUndos.JOBS);
    job.copyFrom(key, isRenewed);
    return job;
  }

  /**
   * The keyspace of a version ~n, with the time at which that version was written. Such a version
   * names no time, so its TTLs are counted from its write.
   */
  private static Keyspace whenWritten(Keyspace keyspace, byte[] key, Keyspace version) {
    long written = Math.max(version.find(key).version(), keyspace.history().past().horizon());
    return keyspace.at(version.context().revision(), keyspace.history().stampOf(written));
  }

  /**
   * Throws BUSYKEY if the new key exists. Each slice checks this, because a client may create the
   * key between two slices.
   */
  static void requireAbsent(Keyspace keyspace, byte[] newKey) {
    Errors.require(!keyspace.find(newKey).exists(), Errors.BUSY_KEY);
  }
}
