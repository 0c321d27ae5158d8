package heartwood.server.dispatch.consensus;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.User;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.ConfigEntry;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps addresses out of the log, and so out of archives, under {@code history-addresses no}.
 * Confined to the raft loop.
 *
 * <p>A cluster records addresses from the moment that an upgrade raises it to the floor, so no
 * CONFIG SET can come in time. While the setting was never set, the leader therefore obeys the line
 * in its own configuration, and logs it.
 */
public final class AddressSetting {
  private static final SharedSetting SETTING = SharedSetting.HISTORY_ADDRESSES;
  private static final String OFF = "no";

  private final RaftNode node;
  private final ReplicatedKeyspace state;
  private final CommandTable table;
  private final LongSupplier clockMillis;
  private final boolean isConfiguredOff;

  /** Whether an entry with the setting is proposed, and has not failed. */
  private boolean isProposed;

  public AddressSetting(
      RaftNode node,
      ReplicatedKeyspace state,
      CommandTable table,
      Map<SharedSetting, String> firstValues,
      LongSupplier clockMillis) {
    this.node = node;
    this.state = state;
    this.table = table;
    this.clockMillis = clockMillis;
    isConfiguredOff = OFF.equals(firstValues.get(SETTING));
  }

  /** Whether the next entry may contain addresses. */
  boolean isOn() {
    return isUnset() ? !isConfiguredOff : value() != 0;
  }

  private boolean isUnset() {
    return state.applied().sharedLimits().isDefault(SharedLimit.HISTORY_ADDRESSES);
  }

  private long value() {
    return state.applied().sharedLimits().get(SharedLimit.HISTORY_ADDRESSES);
  }

  public void tick() {
    if (!isConfiguredOff || isProposed || !state.applied().isAtFloor()) {
      return;
    }
    // Read the term first, so that the value includes the changes of earlier leaders.
    if (node.isLeader() && state.appliedTerm() == node.core().currentTerm() && isUnset()) {
      isProposed = true;
      ConfigEntry entry = new ConfigEntry(User.RESCUE.number());
      entry.add(SETTING.commandIn(table), SETTING.request(OFF));
      node.propose(
          entry.seal(
              state.applied().clusterVersion(),
              clockMillis.getAsLong(),
              0,
              isCommitted -> isProposed &= isCommitted));
    }
  }
}
