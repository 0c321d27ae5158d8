package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.tracking.TrackingTable;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Deadlines;
import heartwood.server.replication.apply.FeedReader;
import heartwood.server.report.CommandObserver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * Takes reads of the change feed, which the client's own node answers. Like a blocking command,
 * such a read begins when the client's earlier commands are answered. Confined to an event loop.
 *
 * <p>Only the apply thread knows whether a real key has the feed's name. It then returns the
 * command, which takes the usual route.
 */
record FeedRoute(
    LeaderAvailability leader,
    PendingBytes pendingBytes,
    Destinations to,
    LocalReplies localReplies,
    CommandObserver observer,
    KeptMemory memory,
    TrackingTable trackingTable) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (pendingBytes.mustDelay(request)) {
      return Outcome.AWAITS_TICK;
    }
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    if (leader.mustAwaitFirstEntry()) {
      return Outcome.AWAITS_PROGRESS;
    }
    Arguments arguments = Arguments.from(request);
    BlockingRequest.Reader parser = spec.blocking();
    BlockingRequest wait;
    try {
      wait = parser == null ? null : parser.read(arguments);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    long now = leader.nowNanos();
    if (wait == null) {
      client.inFlight().enter(Lane.WAIT, CommandBatch.commandBytes(request));
    } else if (client.blocked().tryBeginForElements(now, arguments, wait, memory)) {
      client.inFlight().enterBlocked(Lane.WAIT);
      observer.blocked(spec, arguments, client, client.database());
    } else {
      return localReplies.reject(client, spec, ErrorReplies.BLOCKED_FULL);
    }
    CommandBatch batch = new CommandBatch();
    batch.addRead(client, spec, arguments);
    FeedReader reader =
        new FeedReader(
            batch,
            wait != null,
            Deadlines.after(now, wait == null ? 0 : wait.timeoutMillis()),
            () -> to.completion.giveBack(List.of(batch)),
            invalidation(client, spec, arguments));
    to.raftLoop.execute(() -> to.feeds.add(reader));
    return Outcome.TAKEN;
  }

  /** No write invalidates the name of a feed, so a caching client must drop its reply at once. */
  private Runnable invalidation(DispatchedClient client, CommandSpec spec, Arguments arguments) {
    if (!client.state().tracking().isOn()) {
      return () -> {};
    }
    ByteBuffer name = ByteBuffer.wrap(arguments.bytes(FeedName.positionIn(spec, arguments)));
    return () -> trackingTable.onChanged(Set.of(name), KeyspaceChanges.NO_AUTHOR);
  }
}
