package heartwood.server.command;

import heartwood.server.report.ClusterMember;
import heartwood.server.report.SentinelView;
import heartwood.server.report.Topology;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes each change of what SENTINEL reports, with the channels and texts of Redis Sentinel.
 * Confined to one thread.
 *
 * <p>Several libraries never poll, and each listens for other events. Jedis, ioredis and go-redis
 * need only {@code +switch-master}. node-redis misses that one, because its pattern lacks the plus
 * sign, so it learns of a switch from {@code +slave}. Lettuce and rueidis find their replicas by
 * {@code +slave}, {@code +sdown} and {@code -sdown}, and further Sentinels by {@code +sentinel}.
 */
public final class SentinelEvents {
  private final String masterName;
  private final SentinelView view;
  private final BiConsumer<String, String> publish;

  /** The master that subscribers know; null until this node has heard of one. */
  private @Nullable SentinelInstance master;

  /** The replicas and Sentinels that subscribers know, by their details. */
  private Map<String, SentinelInstance> others = Map.of();

  /**
   * @param publish gets each event's channel and text
   */
  public SentinelEvents(String masterName, SentinelView view, BiConsumer<String, String> publish) {
    this.masterName = masterName;
    this.view = view;
    this.publish = publish;
  }

  /** Publishes what has changed since the last call. */
  public void refresh(Topology topology) {
    SentinelInstance next = null;
    Map<String, SentinelInstance> nextOthers = new LinkedHashMap<>();
    for (ClusterMember member : topology.members()) {
      if (member.number() == view.master()) {
        next = SentinelInstance.master(masterName, member, view);
      } else {
        add(SentinelInstance.replica(member, view), nextOthers);
      }
      if (!topology.isSelf(member) && view.port(member.number()) != 0) {
        add(SentinelInstance.sentinel(member, view), nextOthers);
      }
    }
    // A single node may have no address of its own. Its clients have nowhere else to go.
    if (next == null || next.host().isEmpty()) {
      return;
    }
    boolean isSwitch = master != null && !master.address().equals(next.address());
    if (master != null && isSwitch) {
      announceSwitch(master, next, nextOthers, SentinelCommands.quorum(topology));
    }
    announceHealth(master == null || isSwitch || master.isUp(), next, next.details());
    announceOthers(next, nextOthers, isSwitch);
    master = next;
    others = nextOthers;
  }

  private static void add(SentinelInstance instance, Map<String, SentinelInstance> instances) {
    instances.put(instance.details(), instance);
  }

  private void announceSwitch(
      SentinelInstance from,
      SentinelInstance to,
      Map<String, SentinelInstance> nextOthers,
      int quorum) {
    // A master is objectively down only when the leader replaces it, so no -odown follows.
    if (!from.isUp()) {
      publish.accept("+odown", from.details() + " #quorum " + quorum + "/" + quorum);
    }
    for (SentinelInstance other : nextOthers.values()) {
      if (isReplica(other) && other.isUp() && others.containsKey(other.details())) {
        publish.accept("+slave-reconf-done", under(from, other));
      }
    }
    publish.accept("+switch-master", masterName + " " + from.address() + " " + to.address());
  }

  /** As in Redis, all replicas are new after a switch, and count as up until an event denies it. */
  private void announceOthers(
      SentinelInstance next, Map<String, SentinelInstance> nextOthers, boolean isSwitch) {
    for (SentinelInstance other : nextOthers.values()) {
      SentinelInstance known = isSwitch && isReplica(other) ? null : others.get(other.details());
      if (known == null) {
        publish.accept("+" + other.kind(), under(next, other));
      }
      announceHealth(known == null || known.isUp(), other, under(next, other));
    }
    // Redis has no event for a replica that was removed or has moved. It reports it as down.
    for (SentinelInstance known : others.values()) {
      if (!isSwitch && known.isUp() && !nextOthers.containsKey(known.details())) {
        publish.accept("+sdown", under(next, known));
      }
    }
  }

  private void announceHealth(boolean wasUp, SentinelInstance instance, String text) {
    if (wasUp != instance.isUp()) {
      publish.accept(wasUp ? "+sdown" : "-sdown", text);
    }
  }

  private static boolean isReplica(SentinelInstance instance) {
    return instance.kind().equals("slave");
  }

  private static String under(SentinelInstance master, SentinelInstance other) {
    return other.details() + " @ " + master.name() + " " + master.address();
  }
}
