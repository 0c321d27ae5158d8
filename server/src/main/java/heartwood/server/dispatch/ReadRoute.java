package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.search.command.CursorCommand;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;

/**
 * Takes a read such as GET. The leader adds it to one of the event loop's batches. A follower may
 * do the same, and otherwise redirects or forwards it. Confined to that loop.
 */
record ReadRoute(
    LeaderAvailability leader,
    RemoteLeader remote,
    Destinations to,
    KeyTracking tracking,
    BatchAccumulator batches) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    if (present.isSelf()) {
      return readHere(client, spec, request);
    }
    boolean needsLeader = CursorCommand.needsLeader(spec, request);
    if (!needsLeader && acceptsStale(client)) {
      return readStale(client, spec, request);
    }
    Outcome redirected = remote.redirect(client, spec, request, present);
    if (redirected != null) {
      return redirected;
    }
    return (!needsLeader && mayReadOnFollower(client, spec)) || tracking.mustReadHere(client, spec)
        ? readHere(client, spec, request)
        : remote.forward(client, spec, request);
  }

  /** Takes a linearizable read on this node. */
  private Outcome readHere(DispatchedClient client, CommandSpec spec, Request request) {
    if (leader.mustAwaitFirstEntry()) {
      return Outcome.AWAITS_PROGRESS;
    }
    return tryAddToBatch(client, spec, request) ? Outcome.TAKEN : Outcome.AWAITS_REPLIES;
  }

  /**
   * A read after unanswered writes joins their batch, so that it sees them. Most others need no log
   * entry. Returns false if earlier replies must arrive first.
   */
  boolean tryAddToBatch(DispatchedClient client, CommandSpec spec, Request request) {
    InFlightCommands inFlight = client.inFlight();
    boolean needsEntry = needsEntry(spec) && leader.present().isSelf();
    Lane lane = needsEntry || client.lane() == Lane.LOG ? Lane.LOG : Lane.READ;
    // A reply behind a message may have to be kept until the next leader has sent that message.
    boolean hasEntered =
        (lane == Lane.READ && !inFlight.hasCountedMessage())
            ? inFlight.tryEnter(lane, request)
            : (needsEntry || !inFlight.isLeavingLog())
                && inFlight.tryEnterPaced(lane, spec, request);
    if (!hasEntered) {
      return false;
    }
    if (needsEntry) {
      inFlight.markWrite();
    }
    tracking.addRead(batches.batch(lane, client), client, spec, request);
    return true;
  }

  /**
   * Whether a read such as TTL would wait for a heartbeat round, and then for an entry with a newer
   * timestamp. If it goes through the log instead, one entry replaces both.
   */
  private boolean needsEntry(CommandSpec read) {
    return read.has(CommandTrait.SHOWS_TTL) && to.reads.isLogTimeLate();
  }

  /** As in Redis, READONLY has no effect on a node that its port lists as a primary. */
  private boolean acceptsStale(DispatchedClient client) {
    return !client.isForwarded()
        && client.isReadOnly()
        && !(client.isAtPrimary() && leader.view().isVoter())
        && !client.isAsking()
        && !client.transaction().hasWatched();
  }

  /** Reads this follower's own state: at once if that is recent enough, else after a read index. */
  private Outcome readStale(DispatchedClient client, CommandSpec spec, Request request) {
    Lane lane = client.lane() != Lane.BOUNDED && to.staleReads.allows() ? Lane.LOCAL : Lane.BOUNDED;
    if (!client.inFlight().tryEnter(lane, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    tracking.addRead(batches.batch(lane, client), client, spec, request);
    return Outcome.TAKEN;
  }

  /** A read after forwarded commands is forwarded too, because it must see what they wrote. */
  private boolean mayReadOnFollower(DispatchedClient client, CommandSpec read) {
    return (client.isAtPrimary() || (client.isProxied() && to.reads.isOnForFollowers()))
        && client.inFlight().canEnter(Lane.READ)
        && !needsEntry(read);
  }
}
