package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants that run a command late or twice after its client has timed out. Stateless. */
final class TimeoutMutants {
  private static final String LONE_WRITES = "consensus/LoneWrites";
  private static final String RETRIED_CALLS = "turns/RetriedCalls";

  private TimeoutMutants() {}

  static List<Mutant> all() {
    return List.of(
        timeout(
            "a no-op is judged again, and logged late",
            LONE_WRITES,
            "NoOp noOp = requireNonNull(write.noOp);",
            """
            NoOp noOp = dryRuns.judge(batch, write.operation);
            if (noOp == null) {
              CommandBatch late = batch.copyOfRange(write.operation, write.operation + 1);
              raftLoop.execute(() -> writes.update(() -> writes.enqueue(late)));
              continue;
            }
            """),
        timeout("a retry runs as a new call", RETRIED_CALLS, "old.hash() == call.hash()", "false"));
  }

  private static Mutant timeout(String name, String file, String snippet, String replacement) {
    return new Mutant(
        "timeouts: " + name,
        "server/src/main/java/heartwood/server/dispatch/" + file + ".java",
        snippet,
        replacement,
        Mode.NODE);
  }
}
