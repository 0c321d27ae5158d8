package heartwood.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts rare events. A fault that never happens proves nothing. */
public final class Coverage {
  /**
   * Events that must happen within a few hundred seeds. Otherwise some fault is not tested at all.
   */
  public static final List<String> RARE =
      List.of(
          "aimed: late answers",
          "aimed: several join",
          "aimed: stranded",
          "aimed: upstart",
          "aimed: usurper",
          "bridge",
          "broken for good, form 0",
          "broken for good, form 1",
          "broken for good, form 2",
          "broken for good, form 3",
          "clog",
          "crash at write: CRASH_BEFORE",
          "crash at write: CRASH_WITHIN",
          "crash at write: CRASH_AFTER",
          "crash before install",
          "crash after install",
          "disk stall",
          "disk wiped",
          "firewall: lease",
          "firewall: no lease",
          "log lost its end",
          "log lost its end in a change of members",
          "membership: add done",
          "membership: add unknown",
          "membership: joint",
          "membership: promote done",
          "membership: refused, CHANGING",
          "membership: refused, NOT_READY",
          "membership: refused, NO_QUORUM",
          "membership: remove done",
          "membership: remove unknown",
          "partition",
          "pause",
          "read mode switched",
          "read: at a follower",
          "read: by a lease",
          "snapshot installed",
          "state lost and given anew",
          "write failure");

  /** Additional events that must happen in runs that simulate complete nodes. */
  public static final List<String> RARE_OF_NODES =
      List.of(
          "aimed: frozen leader",
          "index: complete",
          "index: in its backfill",
          "merge: document seen",
          "merge: ended halfway",
          "merge: seen",
          "once: first reply repeated",
          "once: sent again",
          "once: token expired",
          "rewind: abandoned job swept",
          "rewind: job in an opened state",
          "rewind: restored",
          "rewind: unchanged",
          "cached value checked",
          "checkpoint slice",
          "clock set",
          "command called by a script",
          "feed: change during the read",
          "feed: expired",
          "feed: node without a leader",
          "forward: answered without the leader",
          "forward: connection replaced",
          "frozen leader: only reads",
          "half-closed: all replies",
          "history limited by a disk",
          "history merged",
          "slow reader: held",
          "user: denied",
          "user: permitted",
          "poller: timed out",
          "retry: has run",
          "retry: refused",
          "publishers wait for another node",
          "read answered by a reader",
          "read: by a lease",
          "script returns the error of a node",
          "snapshot installed",
          "state lost and given anew",
          "state discarded for a snapshot",
          "state without its last commit",
          "state write: AFTER_COMMIT",
          "state write: BEFORE_COMMIT",
          "state write: FULL",
          "timer: AT #pin",
          "timer: PUBLISH",
          "timer: WAIT",
          "timer: WATCH",
          "timer: bounded staleness",
          "timer: cache while blocked",
          "timer: unlogged DELEX",
          "timer: unlogged SET NX",
          "told CLUSTERDOWN",
          "told MOVED",
          "told UNCERTAIN",
          "value seen to be gone");

  private final Map<String, Long> hits = new HashMap<>();

  public void hit(String mark) {
    hit(mark, 1);
  }

  void hit(String mark, long times) {
    hits.merge(mark, times, Long::sum);
  }

  public void addAll(Coverage other) {
    other.hits.forEach(this::hit);
  }

  public long count(String mark) {
    return hits.getOrDefault(mark, 0L);
  }

  @Override
  public String toString() {
    StringBuilder lines = new StringBuilder();
    new TreeMap<>(hits)
        .forEach((mark, count) -> lines.append(String.format("  %10d  %s%n", count, mark)));
    return lines.toString();
  }
}
