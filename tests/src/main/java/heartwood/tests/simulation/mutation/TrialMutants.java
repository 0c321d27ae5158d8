package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants of the caps and trials of long scripts. Stateless. */
final class TrialMutants {
  private static final String APPLIER = "replication/apply/CommandApplier";
  private static final String TRIALS = "dispatch/turns/Trials";

  private TrialMutants() {}

  static List<Mutant> all() {
    return List.of(
        trial(
            "a later write overtakes one on trial",
            "dispatch/turns/WriteQueue",
            "turns.isParked(batch.client(i))",
            "false"),
        trial(
            "a discard does not cut the log",
            APPLIER,
            "state.keyspace().participants().steps().cut();",
            ""),
        trial(
            "a follower keeps the reply of a discarded run",
            APPLIER,
            "retry.isDone() : !isOverCap",
            "retry.isDone() : true"),
        trial(
            "followers serve blocked clients after a discard",
            "replication/apply/CommandLoop",
            "i == 0 || applier.isOverCap() ||",
            "i == 0 ||"),
        trial(
            "the real run trusts the rights of its trial",
            APPLIER,
            "beginRevisionAs(logged.user());",
            "beginRevisionAs(logged.user());"
                + " if (logged.cap() > 8) { context = context.as(Rights.all(logged.user())); }"),
        trial(
            "the real run ignores its token",
            APPLIER,
            "token == null ? command",
            "token == null || logged.cap() > 8 ? command"),
        trial(
            "a killed write is logged too",
            TRIALS,
            "host.fail(queue.removeFirst(), trial);",
            "int at = queue.first().operation(); host.fail(queue.first().batch().copyOfRange(at, at + 1), trial);"),
        trial(
            "the cap does not grow",
            TRIALS,
            "onTried(write.operation(), cap)",
            "onTried(write.operation(), 1)"),
        trial(
            "the end of a term forgets the writes on trial",
            "dispatch/turns/Turns",
            "waiting.putAll(parked);",
            ""));
  }

  private static Mutant trial(String name, String file, String snippet, String replacement) {
    return new Mutant(
        "trials: " + name,
        "server/src/main/java/heartwood/server/" + file + ".java",
        snippet,
        replacement,
        Mode.NODE);
  }
}
