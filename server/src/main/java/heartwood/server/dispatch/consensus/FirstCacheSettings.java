package heartwood.server.dispatch.consensus;

import heartwood.raft.node.RaftNode;
import heartwood.server.command.CommandTable;
import heartwood.server.command.acl.User;
import heartwood.server.command.settings.SharedSetting;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.version.Feature;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Gives a new cluster the configured settings of its cache. They cannot be in the {@link
 * FirstEntry}, because a member may not know the cache. So they wait for their cluster version.
 * Confined to the raft loop.
 *
 * <p>Only a node that has run since before the cluster's first entry logs them, and only if the
 * cache was never set. So a restart or a new member never starts to evict from an existing cluster.
 */
public final class FirstCacheSettings {
  private final RaftNode node;
  private final ReplicatedKeyspace state;
  private final CommandTable table;
  private final LongSupplier clockMillis;
  private final long startMillis;

  /** The values that are still to be logged. */
  private final Map<SharedSetting, String> values = new EnumMap<>(SharedSetting.class);

  /** Whether an entry with the values is proposed, and has not failed. */
  private boolean isProposed;

  public FirstCacheSettings(
      RaftNode node,
      ReplicatedKeyspace state,
      CommandTable table,
      Map<SharedSetting, String> firstValues,
      LongSupplier clockMillis) {
    this.node = node;
    this.state = state;
    this.table = table;
    this.clockMillis = clockMillis;
    startMillis = clockMillis.getAsLong();
    values.putAll(firstValues);
    values.keySet().removeIf(each -> !each.isOfCache());
  }

  /** Whether this node may still log its values. */
  public boolean isPending() {
    return !values.isEmpty();
  }

  public void tick() {
    AppliedView applied = state.applied();
    if (values.isEmpty() || !applied.has(Feature.CACHE)) {
      return;
    }
    // Read the term first, so that the settings include those of earlier leaders.
    boolean isCaughtUp = node.isLeader() && state.appliedTerm() == node.core().currentTerm();
    if (applied.foundedMillis() < startMillis || !state.cache().status().settings().isUnset()) {
      values.clear();
    } else if (isCaughtUp && !isProposed) {
      isProposed = true;
      ConfigEntry entry = new ConfigEntry(User.RESCUE.number());
      values.forEach((setting, text) -> entry.add(setting.commandIn(table), setting.request(text)));
      node.propose(
          entry.seal(
              applied.clusterVersion(),
              clockMillis.getAsLong(),
              0,
              isCommitted -> isProposed &= isCommitted));
    }
  }
}
