package heartwood.server.reconcile;

import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.server.command.ClientRegistry;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.replication.apply.AppliedView;

/**
 * Gives the configuration the {@link DataTraits}, as soon as the node has a state. Only a new
 * member has clients by then. Confined to the apply thread, once that runs.
 */
public final class TraitAdoption {
  private final AppliedView applied;
  private final LiveConfig config;
  private final ClientRegistry clients;

  private boolean isDone;

  private TraitAdoption(AppliedView applied, LiveConfig config, ClientRegistry clients) {
    this.applied = applied;
    this.config = config;
    this.clients = clients;
  }

  /** To be called before the node starts. */
  public static void attachTo(AppliedView applied, LiveConfig config, ClientRegistry clients) {
    TraitAdoption adoption = new TraitAdoption(applied, config, clients);
    adoption.maybeAdopt();
    applied.onProgress(adoption::maybeAdopt);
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
