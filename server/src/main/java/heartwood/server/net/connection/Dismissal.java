package heartwood.server.net.connection;

import heartwood.server.cluster.leadership.LeadershipView;
import java.util.List;

/**
 * Closes all connections when this node is removed, so that their clients look for another node.
 * Later connections are closed if they need the cluster, so an operator can still inspect it.
 * Confined to the raft loop.
 */
public final class Dismissal {
  /** Clients wait so long, so that all Sentinels name another master first. */
  private static final int DELAY_TICKS = 25;

  private final LeadershipView leadership;
  private final List<Connections> services;

  /** For how long this node has been removed; 0 while it is not. */
  private long removedTicks;

  public Dismissal(LeadershipView leadership, Connections... services) {
    this.leadership = leadership;
    this.services = List.of(services);
  }

  public void tick() {
    removedTicks = leadership.isRemoved() ? removedTicks + 1 : 0;
    if (removedTicks > 0 && removedTicks % DELAY_TICKS == 0) {
      boolean includesAll = removedTicks == DELAY_TICKS;
      services.forEach(each -> each.dismiss(includesAll));
    }
  }

  public boolean needsTicks() {
    return leadership.isRemoved();
  }
}
