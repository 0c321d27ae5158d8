package heartwood.tests.simulation.mutation;

import java.util.List;

/** Mutants of founding a cluster and of replacing a lost disk. Stateless. */
final class FoundingMutants {
  private static final String FOUNDING =
      "server/src/main/java/heartwood/server/cluster/founding/Founding.java";
  private static final String RAFT = "raft/src/main/java/heartwood/raft/";

  private FoundingMutants() {}

  static List<Mutant> all() {
    return List.of(
        founding(
            "founds in one phase",
            FOUNDING,
            "if (!each.prepared().contains(record)) {",
            "if (each.prepared().size() > 99) {"),
        founding(
            "founds without the silent peers",
            FOUNDING,
            "if (!missing.isEmpty()) {",
            "if (missing.size() >= peers.size()) {"),
        founding(
            "founds with a record for other disks",
            FOUNDING,
            "if (prepared.isEmpty() || !last(prepared).founders().equals(founders)) {",
            "if (prepared.isEmpty()) {"),
        founding(
            "founds on an answer from another address",
            FOUNDING,
            "sender.equals(asked) ? answer",
            "sender.port() == asked.port() ? answer"),
        founding(
            "joins with an old number",
            RAFT + "core/Reconfiguration.java",
            "member.id().number() < now.nextNumber()",
            "now.isMember(member.id())"),
        founding(
            "joins with the number of a removed node",
            RAFT + "message/Configuration.java",
            "int highest = lastNumber;",
            "int highest = 0;"),
        founding(
            "joins beside the lost member",
            RAFT + "core/Membership.java",
            "voters.removeAll(configuration.replacedBy(learner));",
            ""));
  }

  private static Mutant founding(String name, String file, String snippet, String replacement) {
    return new Mutant(name, file, snippet, replacement, Mutant.Mode.FOUNDING);
  }
}
