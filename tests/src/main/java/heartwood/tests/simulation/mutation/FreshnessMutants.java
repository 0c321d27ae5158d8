package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants that answer a read by evidence that is older than the read. Stateless. */
final class FreshnessMutants {
  private static final String DISPATCH = "server/src/main/java/heartwood/server/dispatch/";
  private static final String WRITE_PATH = DISPATCH + "consensus/WritePath.java";

  private FreshnessMutants() {}

  static List<Mutant> all() {
    return List.of(
        freshness(
            "a read joins a sent entry",
            WRITE_PATH,
            "queue.add(batch);",
            """
            EntryProposal last = proposed.peekLast();
            if (batch.writeCount() == 0 && queue.admitted().isEmpty() && !queue.hasTurns()
                && queue.mayPropose() && !queue.mustResume()
                && last != null && last.hasClients() && last.outcome() == Outcome.OPEN) {
              last.batches().add(batch);
            } else {
              queue.add(batch);
            }
            """),
        freshness(
            "a read gets an earlier entry's time",
            DISPATCH + "consensus/EntryStamps.java",
            "micros / ScriptTimes.MICROS_A_MILLI;",
            """
            batches.stream().allMatch(each -> each.writeCount() == 0) ? 1 : micros / 1000;
            """),
        freshness(
            "a no-op needs no majority",
            DISPATCH + "consensus/LoneWrites.java",
            "node.readIndex(this);",
            "apply.execute(this::ready);"),
        freshness(
            "a no-op ignores the clock",
            "server/engine/src/main/java/heartwood/engine/command/NoOpWrites.java",
            " && keyspace.clock().soonestExpiryMet() > context.clockMillis()",
            ""),
        freshness(
            "a lost report of subscribers goes unnoticed",
            DISPATCH + "consensus/SubscriberSync.java",
            " && number == last + 1",
            ""),
        freshness(
            "any node resolves a pin",
            DISPATCH + "HistoryReadRouting.java",
            " || moment instanceof Moment.Pin",
            ""));
  }

  private static Mutant freshness(String name, String file, String snippet, String replacement) {
    return new Mutant("freshness: " + name, file, snippet, replacement, Mode.NODE);
  }
}
