package heartwood.server.dispatch;

import heartwood.resp.Request;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTrait;
import heartwood.server.command.SlicedRewind;
import heartwood.server.dispatch.DispatchedClient.Lane;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.SlicedWrite;

/**
 * Sends REWIND into this leader's log as a {@link SlicedWrite}. Confined to an event loop.
 *
 * <p>REWIND travels alone: it begins when all earlier commands of its client are answered, and
 * later ones wait for its reply. Otherwise they would run before its last slice.
 */
final class SlicedPath {
  private final CommandEngine engine;
  private final CommandWays ways;
  private final LoopThreads threads;
  private final Backlog backlog;

  SlicedPath(CommandEngine engine, LoopThreads threads, Backlog backlog) {
    this.engine = engine;
    this.ways = engine.ways();
    this.threads = threads;
    this.backlog = backlog;
  }

  boolean takes(CommandSpec spec) {
    return spec.has(CommandTrait.SLICED)
        && ways.applied().clusterVersion() >= SlicedRewind.CLUSTER_VERSION;
  }

  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.lane() != Lane.NONE) {
      return Outcome.HELD;
    }
    client.enter(Lane.WAIT, CommandBatch.commandBytes(request), backlog);
    CommandBatch asked = new CommandBatch();
    asked.term(client.term());
    asked.addWrite(client, spec, request);
    CommandBatch first =
        new SlicedWrite(asked, ways.slices())
            .step(
                engine.table().requireId(SlicedRewind.BEGIN),
                SlicedRewind.begin(request, engine.jobLimits()));
    threads.raftLoop().execute(() -> ways.writes().submit(first));
    return Outcome.TAKEN;
  }
}
