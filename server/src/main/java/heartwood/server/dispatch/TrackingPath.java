package heartwood.server.dispatch;

import heartwood.resp.Request;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.command.tracking.AttributedWrites;
import heartwood.server.keyspace.KeyspaceChanges;
import heartwood.server.tracking.Tracking;
import heartwood.server.tracking.TrackingTable;

/**
 * Records the keys that clients with CLIENT TRACKING are about to read, and marks the writes of
 * NOLOOP clients with their author. Confined to an event loop.
 */
final class TrackingPath {
  private final TrackingTable copies;
  private final LeadershipView leadership;
  private final AttributedWrites signed;
  private final KeyPositions keys = new KeyPositions();

  TrackingPath(CommandTable table, TrackingTable copies, LeadershipView leadership) {
    this.copies = copies;
    this.leadership = leadership;
    this.signed = AttributedWrites.of(table);
  }

  /** To be called before a command is sent on its way. A second call changes nothing. */
  void beforeRead(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.isForwarded()) {
      return; // The client's own node tracks the keys.
    }
    Tracking tracking = client.state().tracking();
    if (!tracking.wantsReads()
        || !spec.mayRead()
        || client.state().frozenAt() != null
        || !spec.findKeys(request, keys)) {
      return;
    }
    for (int i = 0; i < keys.count(); i++) {
      byte[] key = new byte[request.length(keys.position(i))];
      request.copyTo(keys.position(i), key, 0);
      copies.remember(tracking, key, !leadership.present().isSelf());
    }
  }

  boolean mustSign(DispatchedClient client, CommandSpec spec) {
    return !client.isForwarded()
        && client.state().tracking().author() != KeyspaceChanges.NO_AUTHOR
        && signed.canSign(spec);
  }

  /** The command that carries a signed write. */
  CommandSpec carrierOf(CommandSpec spec) {
    return signed.carrierOf(spec);
  }

  Request sign(DispatchedClient client, CommandSpec spec, Request request) {
    long author = client.state().tracking().author();
    return AttributedWrites.sign(author, spec, client.database(), request);
  }
}
