package heartwood.server.disk.directory;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.replication.EntryFormat;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.Stream;

/**
 * The payloads of the entries that a tool appends to the log of a stopped node. They raise the
 * cluster version of an older state to {@link ClusterVersion#FLOOR}, so that nothing else is
 * written by older rules. They raise it no further, because the last release must still open the
 * result. Immutable.
 *
 * <p>An entry that skips revisions comes before the raise. The raise takes revisions, and a lost
 * cluster may have used their numbers. Everything that differs between machines is in the payloads,
 * so a node that joins later computes the same state.
 *
 * @param version the cluster version of the state. If the log's later entries have raised it, a
 *     second raise only sets the budget
 */
public record OfflineEntries(ServerConfig config, int version) {
  private static final SecureRandom RANDOM = new SecureRandom();

  public boolean isBelowFloor() {
    return version < ClusterVersion.FLOOR;
  }

  /** The entries that skip revisions, renew the incarnation, and raise the cluster version. */
  public List<byte[]> newIncarnation() {
    return beforeRaise(EntryFormat.newIncarnation(System.currentTimeMillis(), RANDOM.nextLong()));
  }

  /** The entries that skip revisions, and raise the cluster version. */
  List<byte[]> revisionGap() {
    return beforeRaise(EntryFormat.revisionGap(System.currentTimeMillis()));
  }

  /**
   * The entry that raises the cluster version to the floor; none if it is there already. Its
   * command budget may be too low, and the node corrects it when it leads.
   */
  public List<byte[]> raise() {
    long budgetBytes =
        Math.min(config.get(Directives.COMMAND_BUDGET), MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    return isBelowFloor()
        ? List.of(EntryFormat.raise(ClusterVersion.FLOOR, budgetBytes, RANDOM.nextLong()))
        : List.of();
  }

  private List<byte[]> beforeRaise(byte[] first) {
    return Stream.concat(Stream.of(first), raise().stream()).toList();
  }
}
