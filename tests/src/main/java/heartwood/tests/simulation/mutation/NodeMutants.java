package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/**
 * Mutants of the code above consensus: commands, time, the store and the order of replies.
 * Stateless.
 */
final class NodeMutants {
  private static final String ENGINE = "server/engine/src/main/java/heartwood/engine/";
  private static final String SERVER = "server/src/main/java/heartwood/server/";
  private static final String APPLY = SERVER + "replication/apply/";
  private static final String PRESENT = SERVER + "replication/CurrentState.java";
  private static final String READ = SERVER + "replication/read/";
  private static final String BLOCKING = SERVER + "dispatch/blocking/";
  private static final String WRITE_PATH = SERVER + "dispatch/consensus/WritePath.java";
  private static final String UPGRADE = SERVER + "dispatch/consensus/ClusterUpgrade.java";
  private static final String PROPOSALS =
      "raft/src/main/java/heartwood/raft/node/OpenProposals.java";
  private static final String DRIVER =
      "storage-lmdb/src/main/java/heartwood/storage/version/CheckpointDriver.java";

  private NodeMutants() {}

  static List<Mutant> all() {
    return List.of(
        // Versions.
        node(
            "founds a cluster below the floor",
            UPGRADE,
            "int version = Math.max(FLOOR, members.maxVersion());",
            "int version = 0;"),
        node(
            "sends a raise to a peer that is held back",
            SERVER + "dispatch/consensus/PeerAdmission.java",
            "if (version <= FLOOR) {",
            "if (version <= 99) {"),
        // Time.
        node(
            "a restarted node ignores the hold of a clock jump",
            SERVER + "replication/LogClock.java",
            "isEstablished |= logMillis > 0;",
            ""),
        node(
            "expires by the local clock",
            APPLY + "CommandApplier.java",
            "state.stampMillis(), seed, revision)",
            "Math.max(state.stampMillis(), System.currentTimeMillis()), seed, revision)"),
        node(
            "reads do not wait for time",
            READ + "ReadAnswers.java",
            "!read.isTimeSettled && runner.isOutdated(read.batch)",
            "false"),
        node(
            "lets time go back",
            PRESENT,
            "stampMillis = Math.max(stampMillis, millis);",
            "stampMillis = millis;"),
        node(
            "draws chance of its own",
            SERVER + "replication/EntryFormat.java",
            "EntryHeader(flags(payload), version(payload), stampMillis(payload), seed(payload))",
            "EntryHeader(flags(payload), version(payload), stampMillis(payload), System.nanoTime())"),
        // Answers.
        node(
            "a read is overtaken by a later write",
            WRITE_PATH,
            "queue.add(batch);",
            "if (batch.writeCount() == 0) { apply.execute(() -> completion.read(batch,"
                + " heartwood.server.replication.read.Reads.Mode.LEADER)); return; }"
                + " queue.add(batch);"),
        node(
            "a refusal overtakes an answer",
            PROPOSALS,
            "if (!own.isEmpty()) {\n        applyLater(fromIndex, index, own);",
            "if (own.size() > 1000) {\n        applyLater(fromIndex, index, own);"),
        node(
            "a read that fails overtakes one that waits",
            READ + "ReadScheduler.java",
            "read.refusal = refusal;\n      add(read);",
            "if (refusal == null) { add(read); } else { refusal.accept(batch.commands, i); }"),
        node(
            "refuses an entry that is applied before it is marked as committed",
            WRITE_PATH,
            "return false; // It may be applied already",
            "return entry.isApplied(); // It may be applied already"),
        node(
            "calls what is unknown not executed",
            WRITE_PATH,
            "apply.execute(() -> completion.unknown(failed.batches()));",
            "apply.execute(() -> completion.notExecuted(failed.batches()));"),
        node(
            "executes reads without a round",
            "raft/src/main/java/heartwood/raft/core/LeaderReads.java",
            "while (queue.isOut()\n"
                + "        && Quorum.agrees(\n"
                + "            state.configuration(), node -> isSelf(node) ||"
                + " queue.isConfirmedBy(node))) {",
            "while (queue.isOut()) {"),
        // State.
        node(
            "keeps half a checkpoint",
            DRIVER,
            "UnfinishedCheckpoint.rollBack(tables, target, sliceSize, preloader);",
            ""),
        node("forgets the revision at a start", PRESENT, "    revision = stored.revision();\n", ""),
        node("forgets the time at a start", PRESENT, "    stampMillis = stored.stamp();\n", ""),
        node(
            "leaves a command of an entry out",
            APPLY + "CommandLoop.java",
            "if (proposal == null) {",
            "if (proposal == null"
                + " && heartwood.server.replication.EntryFormat.commandCount(entry.payload()) > 3) {"
                + " commandsEnd = commands.end(); } else if (proposal == null) {"),
        // The step budget.
        node(
            "cut: forgotten at a start",
            ENGINE + "keyspace/limit/EntrySteps.java",
            "if (cutTerm != storedCutTerm) {",
            "if (false) {"),
        node(
            "cut: ends with its entry",
            ENGINE + "keyspace/limit/EntrySteps.java",
            "if (resumes || cutTerm != term) {",
            "if (isCut()) {"),
        node(
            "cut: separates a write from its retries",
            APPLY + "CommandLoop.java",
            "if (state.isCut() && (i == 0 || applier.isOverCap() || !applier.isRetry(commands))) {",
            "if (state.isCut()) {"),
        node(
            "cut: skipped commands go behind later ones",
            SERVER + "dispatch/turns/WriteQueue.java",
            "turns.addFirst(skipped);",
            "skipped.forEach(turns::addLast);"),
        // Queues.
        node(
            "serves a waiting client twice",
            ENGINE + "command/BlockedRetry.java",
            "served.set(client);",
            ""),
        node(
            "a short timeout hides an element",
            BLOCKING + "Waiter.java",
            "return state != State.IDLE || isFirst;",
            "return state == State.RUNNING;"),
        node(
            "a timeout ends a client that an entry may serve",
            BLOCKING + "Waiter.java",
            "return state != State.IDLE || isFirst;",
            "return state == State.DUE || isFirst;"),
        node(
            "a written key wakes no client",
            BLOCKING + "KeySignals.java",
            "queues.of(key).forEach(signal);\n    }\n    groups",
            "} groups"),
        // ONCE.
        node(
            "followers store no tokens",
            APPLY + "CommandApplier.java",
            "command = guardOnce(spec, logged);",
            "command = clientReply == null && logged.token() != null"
                + " ? spec.keyspaceCommand() : guardOnce(spec, logged);"),
        node(
            "a command that comes back loses its token",
            SERVER + "dispatch/client/UnexecutedCommand.java",
            "CommandHeader.token(bytes, offset)",
            "null"),
        node(
            "an expired token is taken for new",
            ENGINE + "command/once/OnceExecutor.java",
            "token.timeMillis() < OnceTokens.floorMillis(keyspace)",
            "false"),
        node(
            "a longer retention revives swept tokens",
            ENGINE + "command/settings/SharedSetting.java",
            "OnceTokens.keepFloor(keyspace);",
            ""),
        // A merging REWIND.
        node(
            "a patch misses the writes since its plan",
            ENGINE + "history/patch/Guard.java",
            "return patch.changesKey() ? checkChange(patch, ownRevisions) : patch;",
            "return patch;"),
        // Eviction.
        node(
            "eviction: a cache database makes every key evictable",
            ENGINE + "keyspace/settings/CacheSettings.java",
            "return database >= 0 && (databaseBits >>> database & 1) != 0;",
            "return database >= 0 && databaseBits >>> database != 0;"),
        node(
            "eviction: a node goes by its own count",
            APPLY + "ReplicatedKeyspace.java",
            "decoded.action(), lastRevision);",
            "decoded.action(), cache.status().isOverLimit() ? Long.MAX_VALUE : 0);"),
        node(
            "eviction: a victim's value goes on counting",
            ENGINE + "cache/CacheSize.java",
            "keepsObject ? 0 : removeValue(",
            "keepsObject || after == null ? 0 : removeValue("),
        // The change feed.
        node(
            "the feed repeats the entry at its cursor",
            ENGINE + "command/feed/FeedRead.java",
            "new ChangeScan(present, position, to)",
            "new ChangeScan(present, position.before(), to)"),
        node(
            "the feed skips the change that wakes a reader",
            ENGINE + "command/feed/FeedWatch.java",
            "if (matched != null) {",
            "position = change.id(); if (matched != null) {"),
        node(
            "the feed is read without a read index",
            SERVER + "dispatch/blocking/FeedWaits.java",
            "    readers.add(reader);",
            "readers.add(reader); apply.execute(() -> readers.start(reader));"
                + " if (reader != null) { return; }"));
  }

  private static Mutant node(String name, String file, String snippet, String replacement) {
    return new Mutant(name, file, snippet, replacement, Mode.NODE);
  }
}
