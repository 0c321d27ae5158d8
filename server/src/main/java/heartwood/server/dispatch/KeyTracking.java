package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.command.tracking.AttributedCommands;
import heartwood.engine.tracking.Tracking;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.engine.tracking.TrackingTable;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.KeysInFlight;
import heartwood.server.replication.CommandBatch;

/**
 * Records the keys that clients with CLIENT TRACKING are about to read, and marks the writes of
 * NOLOOP clients with their author. A script is marked too, since only its run shows what it reads.
 * Confined to an event loop.
 */
final class KeyTracking {
  private final TrackingTable trackingTable;
  private final LeadershipView leadership;
  private final AttributedCommands attributed;

  KeyTracking(CommandTable table, TrackingTable trackingTable, LeadershipView leadership) {
    this.trackingTable = trackingTable;
    this.leadership = leadership;
    this.attributed = AttributedCommands.of(table);
  }

  /** Records the keys that the client may cache. Called before each attempt to send. */
  void beforeCommand(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.isForwarded()) {
      return; // The client's own node tracks the keys.
    }
    Tracking tracking = client.state().tracking();
    TrackingOptions options = tracking.options();
    if (options == null || client.state().frozenAt() != null) {
      return;
    }
    boolean isBroadcast = options.mode() == Mode.BROADCAST;
    // A client may also cache what it writes. A blocking write only takes elements.
    boolean mayBeCached =
        spec.isWrite()
            ? !spec.mayWait(request)
            : spec.isRead() && (isBroadcast || tracking.wantsReads());
    if (!mayBeCached) {
      return;
    }
    KeyPositions keys = new KeyPositions();
    KeysInFlight inFlight = client.inFlight().keys();
    if (spec.has(CommandTrait.RUNS_SCRIPT)
        || (!spec.hasKeys() && (isBroadcast || spec.isWrite()))) {
      inFlight.addAny(spec.isWrite());
    } else if (spec.findKeys(request, keys)) {
      for (int i = 0; i < keys.count(); i++) {
        byte[] key = Arguments.bytesOf(request, keys.position(i));
        inFlight.add(key, spec.isWrite());
        if (spec.isRead() && !isBroadcast) {
          trackingTable.remember(tracking, key, !leadership.present().isSelf());
        }
      }
    }
  }

  /**
   * Whether a command must be signed: wrapped in an internal command that names its client, for
   * NOLOOP or to track the keys that a script reads.
   */
  boolean mustSign(DispatchedClient client, CommandSpec spec) {
    Tracking tracking = client.state().tracking();
    return tracking.isOn()
        && !client.isForwarded()
        && ((tracking.isNoLoop() && spec.isWrite()) || tracksScript(client, spec))
        && attributed.canSign(spec);
  }

  /** Whether a read must run on this node, because its script's keys are tracked as it runs. */
  boolean mustReadHere(DispatchedClient client, CommandSpec spec) {
    return spec == attributed.reading() || (spec.isRead() && mustSign(client, spec));
  }

  private static boolean tracksScript(DispatchedClient client, CommandSpec spec) {
    if (!client.state().tracking().wantsReads()) {
      return false;
    }
    return spec.carried() == null
        ? spec.has(CommandTrait.RUNS_SCRIPT)
        : client.transaction().commands().stream()
            .anyMatch(queued -> queued.spec().has(CommandTrait.RUNS_SCRIPT));
  }

  /** Adds a read to a batch, signed if it must be. */
  void addRead(CommandBatch batch, DispatchedClient client, CommandSpec spec, Request request) {
    if (mustSign(client, spec)) {
      batch.addRead(client, carrierOf(spec), sign(client, spec, request));
    } else {
      batch.addRead(client, spec, request);
    }
  }

  /** The internal command that wraps a signed one. */
  CommandSpec carrierOf(CommandSpec spec) {
    return attributed.carrierOf(spec);
  }

  Request sign(DispatchedClient client, CommandSpec spec, Request request) {
    long author = client.state().tracking().author();
    long flag = tracksScript(client, spec) ? AttributedCommands.TRACKS_READS : 0;
    Request carried = AttributedCommands.sign(author | flag, spec, client.database(), request);
    return OnceRequest.of(OnceRequest.tokenOf(request), carried);
  }
}
