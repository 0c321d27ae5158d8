package heartwood.tests.simulation.mutation;

import java.util.List;

/**
 * A mutant that may survive the simulation, because its harm needs a rare order of events. A unit
 * test sets up that order, and must fail with the mutant. Immutable.
 *
 * @param test its class below the package {@code heartwood}, and its method
 * @param needs what must happen before the mutant does harm
 */
record RareMutant(String name, String test, String needs) {
  static final List<RareMutant> ALL =
      List.of(
          new RareMutant(
              "a start ignores the snapshot's term",
              "raft.node.RaftNodeTest#theTermOfASnapshotIsAdoptedAtTheStart",
              "a whole snapshot and then a crash, all during one write of a new term"),
          new RareMutant(
              "calls what was overwritten not executed",
              "raft.node.RaftNodeTest#overwrittenProposalHasAnUnknownOutcome",
              "a node that leads again and reuses an index, whose old entry another node commits"),
          new RareMutant(
              "a refusal overtakes an answer",
              "raft.node.RaftNodeTest#lostProposalIsReportedAfterAnEarlierOneIsExecuted",
              "one commit that covers a kept and a lost entry of the same client"),
          new RareMutant(
              "freshness: a no-op ignores the clock",
              "server.dispatch.consensus.LoneWritesTest#lockThatHasExpiredSinceTheLastEntryIsFree",
              "a lone write of a key that has just expired, and no entry since its expiry"),
          new RareMutant(
              "a read that fails overtakes one that waits",
              "server.dispatch.AnswerOrderTest#failedReadDoesNotOvertakeAReadWaitingForLogTime",
              "a change of leader between two reads, while the first waits for a key's expiry"));
}
