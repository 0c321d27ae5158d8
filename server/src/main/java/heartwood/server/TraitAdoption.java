package heartwood.server;

import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.keyspace.settings.DataTraits;
import heartwood.server.local.ClientRegistry;
import heartwood.server.replication.apply.AppliedView;

/**
 * Gives the configuration the {@link DataTraits}, as soon as the node has a state. Only a new
 * member has clients by then. Confined to the apply thread, once that runs.
 */
final class TraitAdoption {
  private final AppliedView applied;
  private final LiveConfig config;
  private final ClientRegistry clients;

  private boolean isDone;

  private TraitAdoption(NodeCore core) {
    applied = core.engine.state().applied();
    config = core.config;
    clients = core.network.clients();
  }

  /** To be called before the node starts. */
  static void attachTo(NodeCore core) {
    TraitAdoption adoption = new TraitAdoption(core);
    adoption.maybeAdopt();
    adoption.applied.onProgress(adoption::maybeAdopt);
  }

  private void maybeAdopt() {
    if (isDone || !applied.isBorn()) {
      return;
    }
    isDone = true;
    config.adopt(applied.traits());
    if (!config.get(Directives.CLUSTER_ENABLED)) {
      clients.forEach(
          connection -> {
            if (connection.portKind().isCluster()) { // It would get redirects until it closes.
              connection.close();
            }
          });
    }
  }
}
