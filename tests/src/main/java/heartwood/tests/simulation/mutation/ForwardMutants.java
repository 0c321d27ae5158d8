package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants of forwarding: how a follower recovers from a lost reply. Stateless. */
final class ForwardMutants {
  private static final String SERVER = "server/src/main/java/heartwood/server/";
  private static final String ORIGIN = SERVER + "replication/apply/Origin.java";
  private static final String OUTCOMES = SERVER + "replication/apply/ForwardOutcomes.java";
  private static final String DISPATCHER = SERVER + "dispatch/LoopDispatcher.java";
  private static final String CLIENT = SERVER + "net/forward/ForwardingClient.java";

  private ForwardMutants() {}

  static List<Mutant> all() {
    return List.of(
        forward(
            "resends before the term is over",
            ORIGIN,
            "return outcomes.appliedTerm() > term;",
            "return outcomes.appliedTerm() >= term;"),
        forward(
            "a fence also covers later tickets",
            ORIGIN,
            "write.ticket.number() <= fencedNumber",
            "fencedNumber != 0"),
        forward(
            "runs a read after the next write",
            OUTCOMES,
            "    if (SlicedWrite.isBegin(logged)) {",
            "    for (WatchedCommand read : write.readsBefore) {"
                + " reads.tryReadNow(read.spec, read.bytes, begin(currentOrigin, read));"
                + " keep(read, currentOrigin.capture().end()); }"
                + " if (SlicedWrite.isBegin(logged)) {"),
        forward(
            "only the last loop learns from the log", // Harmless if the raft loop is the only one.
            OUTCOMES,
            "origins.add(origin);",
            "origins.clear(); origins.add(origin);"),
        forward(
            "runs a held command after the fence",
            DISPATCHER,
            "if (client.isGone()) {",
            "if (client.isGone() && !client.isFenced()) {"),
        forward(
            "reads the outcome from a script's error",
            CLIENT,
            "NoResult why = noResultOf(kind);",
            "if (kind == Kind.RESULTS && count > 1) { int end = endOf(bytes, 0);"
                + " onReplies(kind, 1, Arrays.copyOf(bytes, end));"
                + " onReplies(kind, count - 1, Arrays.copyOfRange(bytes, end, bytes.length));"
                + " return; } NoResult why = Arrays.stream(NoResult.values())"
                + ".filter(each -> Arrays.equals(each.reply(), bytes))"
                + ".findAny().orElse(noResultOf(kind));"),
        forward(
            "does not wait for the log", CLIENT, "if (hasDoubtedTooLong())", "if (isInDoubt())"),
        forward(
            "replies before the invalidation",
            SERVER + "net/forward/ForwardedCommand.java",
            "client.state().tracking().isOn() || ",
            ""));
  }

  private static Mutant forward(String name, String file, String snippet, String replacement) {
    return new Mutant("forwarding: " + name, file, snippet, replacement, Mode.NODE);
  }
}
