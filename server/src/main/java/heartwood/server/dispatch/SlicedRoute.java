package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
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
record SlicedRoute(
    LeaderAvailability leader,
    RemoteLeader remote,
    SpaceCheck space,
    Destinations to,
    LocalReplies localReplies,
    CommandTable table,
    Supplier<JobLimits> limits) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    if (!present.isSelf()) {
      return remote.redirectOrForward(client, spec, request, present);
    }
    String refusal = space.refusal(client, spec, request);
    boolean isOverQuota = refusal != null;
    if (refusal != null && !(space.free().isOnlyOverQuota() && isLoggedOverQuota(spec, request))) {
      return localReplies.reject(client, spec, refusal);
    }
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    client.inFlight().enter(Lane.WAIT, CommandBatch.commandBytes(request));
    CommandBatch asked = new CommandBatch();
    asked.term(client.inFlight().term());
    asked.addWrite(client, spec, request);
    CommandBatch first =
        new SlicedWrite(asked, to.slices, isOverQuota).begin(table, request, limits.get());
    to.raftLoop.execute(() -> to.writes.submit(first));
    return Outcome.TAKEN;
  }

  /**
   * Whether a write is logged although max-data-bytes refuses it. A page of REWIND then only holds
   * its moment, and a dry run adds no data.
   */
  private static boolean isLoggedOverQuota(CommandSpec spec, Request request) {
    return spec.id() == SlicedRewind.REWIND && SlicedRewind.momentOfPages(request) != 0;
  }
}
