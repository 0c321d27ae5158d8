package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.ScriptText;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.CommandBatch;
import java.util.Collection;

/**
 * Takes a write such as SET. The leader adds it to the event loop's next batch for the log.
 * Confined to that loop.
 */
record WriteRoute(
    LeaderAvailability leader,
    RemoteLeader remote,
    SpaceCheck space,
    ScriptCarrying scripts,
    KeyTracking tracking,
    PublisherQueue publishers,
    BatchAccumulator batches) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    if (!present.isSelf()) {
      return remote.redirectOrForward(client, spec, request, present);
    }
    Outcome refused = space.refuse(client, spec, request);
    return refused != null ? refused : addToBatch(client, spec, request);
  }

  private Outcome addToBatch(DispatchedClient client, CommandSpec spec, Request request) {
    boolean isLone = client.isLone();
    Collection<ScriptText> texts = scripts.textsFor(client, spec, request);
    if (texts == null
        || publishers.couldOvertakeMessage(client, spec)
        || !client.inFlight().tryEnterPaced(Lane.LOG, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    client.inFlight().markWrite();
    boolean isSigned = tracking.mustSign(client, spec);
    CommandSpec logged = isSigned ? tracking.carrierOf(spec) : spec;
    Request write = isSigned ? tracking.sign(client, spec, request) : request;
    CommandBatch batch = batches.batch(Lane.LOG, client);
    if (texts.isEmpty()) {
      batch.addWrite(client, logged, write);
      if (isLone && logged.mayBeNoOp(write)) {
        batch.markLone();
      }
    } else {
      texts.forEach(script -> client.inFlight().charge(script.text().length));
      batch.addWrite(client, scripts.carrier(), ScriptCarrying.wrap(client, logged, write, texts));
    }
    return Outcome.TAKEN;
  }
}
