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
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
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
final class FeedPath {
  private final Routes routes;
  private final CommandObserver observer;
  private final LeaderWait leaderWait;
  private final TrackingTable trackingTable;
  private final LoopThreads threads;
  private final LocalReplies localReplies;
  private final HeldClients held;
  private final KeptMemory memory;

  FeedPath(
      Routes routes,
      CommandObserver observer,
      LeaderWait leaderWait,
      TrackingTable trackingTable,
      LoopThreads threads,
      LocalReplies localReplies,
      HeldClients held,
      KeptMemory memory) {
    this.routes = routes;
    this.observer = observer;
    this.leaderWait = leaderWait;
    this.trackingTable = trackingTable;
    this.threads = threads;
    this.localReplies = localReplies;
    this.held = held;
    this.memory = memory;
  }

  /** A node forwards a read with the name of a feed only if that name is a real key. */
  static boolean takes(DispatchedClient client, CommandSpec spec, Request request) {
    return spec.isRead() && FeedName.isReadBy(spec, request) && !client.isForwarded();
  }

  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    if (held.mustAwaitFirstEntry()) {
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
    long now = leaderWait.nowNanos();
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
            () -> routes.completion().giveBack(List.of(batch)),
            invalidation(client, spec, arguments));
    threads.raftLoop().execute(() -> routes.feeds().add(reader));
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
