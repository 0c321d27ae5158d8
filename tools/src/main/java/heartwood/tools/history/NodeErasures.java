package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.server.disk.backup.BackupService;
import heartwood.server.disk.directory.Erasure;
import heartwood.server.disk.directory.StateDefrag;
import heartwood.storage.FileFault;
import heartwood.tools.client.Member;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.TrialNotice;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs RAFT ERASE on one member after another, the leader last. Confined to one thread. */
final class NodeErasures {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** How long a node may be away, or behind the purge. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Map<String, String> STEPS =
      Map.of(
          "defrag", "waiting for a defragmentation to end",
          "sweep", "deleting the rows of purged values",
          "orphans", "searching for values that no version points to",
          "log", "rewriting the log",
          "history", "rewriting the history",
          "state", "rewriting the state",
          "copies", "deleting old copies");

  private final RetryingClient cluster;
  private final boolean isForced;
  private final boolean shortensHistory;
  private final PrintWriter out;
  private List<Member> members;

  /** Why the cluster purges no orphans, or null. */
  private @Nullable String orphansRefusal;

  /** The last index that each member is known to have applied. */
  private final Map<Member, Long> applied = new HashMap<>();

  /** By node: each with its last write, as the preview has named it. */
  private final Map<String, List<String>> oldFolders = new TreeMap<>();

  NodeErasures(RetryingClient cluster, boolean isForced, boolean shortensHistory, PrintWriter out) {
    this.shortensHistory = shortensHistory;
    this.cluster = cluster;
    this.isForced = isForced;
    this.out = out;
    members = Member.allOf(memberList());
  }

  int size() {
    return members.size();
  }

  List<String> silentNodes() {
    return members.stream().filter(member -> !tryRefresh(member)).map(Member::node).toList();
  }

  /** Asks for the folders with old files that each node will delete. Returns them by node. */
  Map<String, List<String>> findOldFolders() {
    for (Member member : members) {
      List<String> found = oldFoldersOf(member);
      if (found != null) {
        oldFolders.put(member.node(), found);
      }
    }
    return Collections.unmodifiableMap(oldFolders);
  }

  /** The nodes that have not named their old files, and that the erasure may reach. */
  List<String> unsureNodes() {
    return members.stream()
        .filter(
            member ->
                (isForced || applied.containsKey(member)) && !oldFolders.containsKey(member.node()))
        .map(Member::node)
        .toList();
  }

  /** Null if the node does not answer. */
  private @Nullable List<String> oldFoldersOf(Member member) {
    if (!applied.containsKey(member)) {
      return null;
    }
    try (RedisClient client = clientOf(member, PATIENCE)) {
      return client.call("RAFT", "ERASE", "1", "DRYRUN") instanceof Reply.Array folders
          ? folders.elements().stream().map(Words::text).toList()
          : null;
    } catch (IOException e) {
      return null;
    }
  }

  /** A node that has failed may have deleted some. */
  private void printDeletedFolders(Member member, boolean isDone) {
    List<String> before = oldFolders.getOrDefault(member.node(), List.of());
    List<String> after = isDone || before.isEmpty() ? List.of() : oldFoldersOf(member);
    for (String folder : before) {
      if (after == null || !after.contains(folder)) {
        out.println(
            member.node() + (after == null ? ": may have deleted " : ": deleted ") + folder);
      }
    }
  }

  /** Erases what was purged so far. Returns the reason for each node that is left. */
  Map<String, String> run() {
    orphansRefusal = Words.error(purgeOrphans(List.of()));
    long purged = indexIn(RewindCommand.require(cluster.call("RAFT", "APPLIED"), "RAFT APPLIED"));
    members = Member.allOf(memberList());
    Map<String, String> left = new TreeMap<>();
    for (Member member : members) {
      if (!awaitIndex(member, purged)) {
        left.put(member.node(), "it has not applied the purge");
      }
    }
    if (!left.isEmpty() && !isForced) {
      String reason = "their log is kept for " + String.join(", ", left.keySet());
      members.forEach(member -> left.putIfAbsent(member.node(), reason));
    }
    List<Member> reached = new ArrayList<>(members);
    reached.removeIf(member -> left.containsKey(member.node()));
    String leader = leader();
    reached.sort(Comparator.comparing(member -> member.node().equals(leader)));
    passArchiveProof();
    for (Member member : reached) {
      // It may have returned or joined since the preview.
      oldFolders.computeIfAbsent(member.node(), any -> oldFoldersOf(member));
      erase(member, purged, left);
      if (!left.containsKey(member.node())) {
        out.println(member.node() + ": log and state are rewritten");
      }
      printDeletedFolders(member, !left.containsKey(member.node()));
      out.flush();
    }
    // A node may have got a snapshot from one whose turn came later.
    for (Member member : reached) {
      if (!left.containsKey(member.node())) {
        erase(member, purged, left);
      }
    }
    Member.allOf(memberList()).stream()
        .filter(member -> members.stream().noneMatch(known -> known.node().equals(member.node())))
        .forEach(member -> left.put(member.node(), "it has joined meanwhile"));
    return left;
  }

  /** After a run: why it has not reached the rows that no version points to, or null. */
  @Nullable String orphansObstacle() {
    return orphansRefusal;
  }

  private Reply purgeOrphans(List<String> ids) {
    return cluster.call(
        Stream.concat(Stream.of("TIMELINE", "PURGE", "*", "ORPHANS"), ids.stream()).toArray());
  }

  private boolean awaitIndex(Member member, long index) {
    long began = System.nanoTime();
    while (!tryRefresh(member) || applied.getOrDefault(member, 0L) < index) {
      boolean wasAway = isForced && !applied.containsKey(member);
      if (wasAway || System.nanoTime() - began > PATIENCE.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }

  private boolean tryRefresh(Member member) {
    try (RedisClient client = clientOf(member, TIMEOUT)) {
      applied.put(member, indexIn(Words.requireNoError(client.call("RAFT", "APPLIED", "STALE"))));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * A log keeps its last archived entries. These writes, which change nothing, take their place.
   */
  private void passArchiveProof() {
    for (int i = 0; i <= BackupService.PROOF_ENTRIES; i++) {
      cluster.call("TIMELINE", "UNPIN", "heartwood-erase");
    }
  }

  /** Asks until the node is done. One that has restarted begins again by itself. */
  private void erase(Member member, long index, Map<String, String> left) {
    List<byte[]> request = Words.of("RAFT", "ERASE", index);
    if (isForced) {
      request.add(Words.word("FORCE"));
    }
    if (shortensHistory) {
      request.add(Words.word("SHORTEN"));
    }
    if (orphansRefusal == null) {
      request.add(Words.word("ORPHANS"));
    }
    List<String> purgedIds = List.of();
    String shown = "";
    try (RedisClient client = clientOf(member, TIMEOUT)) {
      TrialNotice notice = new TrialNotice(client, out);
      for (long answered = System.nanoTime(); ; LockSupport.parkNanos(POLL.toNanos())) {
        String trouble;
        try {
          Reply reply = client.call(request);
          trouble = Words.error(reply);
          if (reply instanceof Reply.Array page) {
            List<String> ids = page.elements().stream().map(Words::text).toList();
            if (!ids.equals(purgedIds)) {
              RewindCommand.require(purgeOrphans(ids), "TIMELINE PURGE");
            }
            purgedIds = ids;
            answered = System.nanoTime();
            continue;
          } else if (trouble == null) {
            purgedIds = List.of();
            String step = Words.text(reply);
            if (step.equals(Erasure.DONE)) {
              return;
            } else if (!step.equals(shown)) {
              out.println(member.node() + ": " + STEPS.getOrDefault(step, step));
              out.flush();
            }
            if (step.equals("state")) {
              notice.maybePrint();
            }
            shown = step;
            answered = System.nanoTime();
            continue;
          } else if (!ServerError.of(trouble).isTemporary()
              && !trouble.endsWith(StateDefrag.STOPPING)) {
            left.put(member.node(), trouble.replaceFirst("^ERR ", ""));
            return;
          }
        } catch (IOException e) {
          trouble = "it does not answer: " + FileFault.describe(e);
        }
        if (System.nanoTime() - answered > PATIENCE.toNanos()) {
          left.put(member.node(), trouble);
          return;
        }
      }
    }
  }

  private @Nullable String leader() {
    return Words.list(memberList()).stream()
        .filter(member -> Words.number(Words.field(member, "leader")) == 1)
        .map(member -> Words.text(Words.field(member, "node")))
        .findAny()
        .orElse(null);
  }

  private Reply memberList() {
    return RewindCommand.require(cluster.call("RAFT", "MEMBERS"), "RAFT MEMBERS");
  }

  private RedisClient clientOf(Member member, Duration timeout) {
    return new RedisClient(
        cluster.options().at(member.host(), member.redirectPort()).withTimeout(timeout));
  }

  private static long indexIn(Reply applied) {
    return Words.number(Words.list(applied).get(1));
  }
}
