package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.SlicedWrite;
import java.util.function.Supplier;

/**
 * Sends REWIND, or FT.DROPINDEX with DD, into this leader's log as a {@link SlicedWrite}. Confined
 * to an event loop.
 *
 * <p>It travels alone: it begins when all earlier commands of its client are answered, and later
 * ones wait for its reply. Otherwise they would run before its last slice.
 */
final class SlicedPath {
  private final CommandTable table;
  private final Supplier<JobLimits> limits;
  private final Routes routes;
  private final LoopThreads threads;

  SlicedPath(CommandTable table, Supplier<JobLimits> limits, Routes routes, LoopThreads threads) {
    this.table = table;
    this.limits = limits;
    this.routes = routes;
    this.threads = threads;
  }

  boolean takes(CommandSpec spec, Request request) {
    if (spec.id() == SlicedDrop.DROPINDEX) {
      // A token must commit with its whole command.
      return SlicedDrop.deletesDocuments(request) && OnceRequest.tokenOf(request) == null;
    }
    return spec.has(CommandTrait.SLICED);
  }

  /**
   * Whether a write is logged although max-data-bytes refuses it. A page of REWIND then only holds
   * its moment, and a dry run adds no data.
   */
  boolean takesOverQuota(CommandSpec spec, Request request) {
    return spec.id() == SlicedRewind.REWIND && SlicedRewind.momentOfPages(request) != 0;
  }

  Outcome take(DispatchedClient client, CommandSpec spec, Request request, boolean isOverQuota) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    client.inFlight().enter(Lane.WAIT, CommandBatch.commandBytes(request));
    CommandBatch asked = new CommandBatch();
    asked.term(client.inFlight().term());
    asked.addWrite(client, spec, request);
    CommandBatch first =
        new SlicedWrite(asked, routes.slices(), isOverQuota).begin(table, request, limits.get());
    threads.raftLoop().execute(() -> routes.writes().submit(first));
    return Outcome.TAKEN;
  }
}
