package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.Moment;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.CommandBatch;
import java.util.concurrent.TimeUnit;

/**
 * Sends reads of the past to a node that can answer them: AT, TIMELINE WAIT, and all reads of
 * frozen connections. {@link HistoryReadRouting} decides which node that is. Confined to an event
 * loop.
 */
final class HistoryReadRoute {
  private final CommandTable table;
  private final LeaderAvailability leader;
  private final HistoryReadRouting routing;
  private final SendCheck sendCheck;
  private final LocalReplies localReplies;
  private final BatchAccumulator batches;
  private final Forwarding forwarding;

  /**
   * Whether the read being dispatched is an internal query for a moment, rather than a client's
   * read.
   */
  private boolean isAsking;

  HistoryReadRoute(
      CommandTable table,
      LeaderAvailability leader,
      HistoryReadRouting routing,
      SendCheck sendCheck,
      LocalReplies localReplies,
      BatchAccumulator batches,
      Forwarding forwarding) {
    this.table = table;
    this.leader = leader;
    this.routing = routing;
    this.sendCheck = sendCheck;
    this.localReplies = localReplies;
    this.batches = batches;
    this.forwarding = forwarding;
  }

  /** Takes AT or TIMELINE WAIT. */
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    HistoryRead asked;
    try {
      asked = HistoryRead.parse(table, spec, request);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    String refusal = Admission.refusal(client, asked.spec(), asked.request().count());
    return refusal == null
        ? checkSlots(client, asked)
        : localReplies.reject(client, asked.spec(), refusal);
  }

  /** Runs a read of a frozen connection at its moment, and refuses any other command. */
  Outcome takeFrozen(DispatchedClient client, CommandSpec spec, Request request) {
    Moment frozenAt = requireNonNull(client.state().frozenAt());
    if (!spec.isRead()) {
      return localReplies.reject(client, spec, ErrorReplies.frozen(frozenAt, spec));
    }
    HistoryRead asked;
    try {
      asked = HistoryRead.of(frozenAt, spec, request);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    return checkSlots(client, asked);
  }

  private Outcome checkSlots(DispatchedClient client, HistoryRead asked) {
    Outcome refused =
        asked.hasCommand()
            ? sendCheck.refuseCrossSlot(client, asked.spec(), asked.request())
            : null;
    return refused != null ? refused : read(client, asked);
  }

  /**
   * Sends an internal query for the revision and time of a moment, such as that of CLIENT ASOF. The
   * command is held, and finds the answer when it is dispatched again.
   */
  Outcome ask(DispatchedClient client, Moment moment) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    isAsking = true;
    Outcome outcome = read(client, HistoryRead.ofMoment(moment, table.at()));
    isAsking = false;
    // If the query is not in flight, it was refused, or waits for a leader.
    return client.awaitsReplies() ? Outcome.AWAITS_REPLIES : outcome;
  }

  /** Takes a read of the past, which may have been sent before and have come back. */
  Outcome read(DispatchedClient client, HistoryRead asked) {
    if (sendCheck.pendingBytes().mustDelay(asked.request())) {
      return Outcome.AWAITS_TICK;
    }
    HistoryReadRouting.Way way = routing.wayOf(asked.moment(), routing.reached());
    return switch (way.place()) {
      case HERE -> readHere(client, asked, way.moment());
      case AT_LEADER -> readAtLeader(client, asked, way.moment());
      case LATER -> await(client, asked, way.error());
      case NOWHERE -> reject(client, asked, way.error());
    };
  }

  /**
   * Reads on this node. On the leader, the read joins the client's commands in flight if they are
   * in the log or wait for a read index.
   */
  private Outcome readHere(DispatchedClient client, HistoryRead asked, Moment moment) {
    Lane lane = client.lane();
    boolean joinsLane = (lane == Lane.LOG || lane == Lane.READ) && leader.present().isSelf();
    if (!joinsLane && !client.inFlight().canEnter(Lane.LOCAL)) {
      return Outcome.AWAITS_REPLIES;
    }
    return add(client, joinsLane ? lane : Lane.LOCAL, asked, moment);
  }

  private Outcome readAtLeader(DispatchedClient client, HistoryRead asked, Moment moment) {
    Leadership present = leader.present();
    if (present.isSelf()) {
      if (leader.mustAwaitFirstEntry()) {
        return Outcome.AWAITS_PROGRESS;
      }
      boolean joinsLane = !(moment instanceof Moment.Time) && client.lane() == Lane.LOG;
      if (!joinsLane && !client.inFlight().canEnter(Lane.READ)) {
        // A moment that is not over cannot be read in the middle of an entry.
        return Outcome.AWAITS_REPLIES;
      }
      return add(client, joinsLane ? Lane.LOG : Lane.READ, asked, moment);
    }
    if (client.isForwarded()) {
      return endWait(client, localReplies.giveBack(client, asked.spec()));
    }
    if (!present.isKnown()) {
      return leader.mayAwait(present)
          ? Outcome.AWAITS_LEADER
          : localReplies.reject(client, asked.spec(), ErrorReplies.NO_LEADER);
    }
    if (!client.inFlight().canEnter(Lane.FORWARD)
        || !client.inFlight().backpressure().allowsAnother()) {
      return Outcome.AWAITS_REPLIES;
    }
    Request request =
        asked.asRequest(HistoryReadRouting.isPresent(asked.moment()) ? asked.moment() : moment);
    enter(client, Lane.FORWARD, request);
    client.inFlight().markData();
    forwarding.forward(client, table.at(), request);
    return Outcome.TAKEN;
  }

  private Outcome add(DispatchedClient client, Lane lane, HistoryRead asked, Moment moment) {
    if (lane == Lane.LOG
        && (client.inFlight().isLeavingLog()
            || !client.inFlight().backpressure().allowsAnother())) {
      return Outcome.AWAITS_REPLIES;
    }
    enter(client, lane, asked.request());
    if (lane == Lane.LOG) {
      client.inFlight().noteScripts(asked.spec(), asked.request());
      client.inFlight().markData();
    }
    batches.batch(lane, client).addPastRead(client, asked, moment);
    return Outcome.TAKEN;
  }

  private void enter(DispatchedClient client, Lane lane, Request request) {
    client.blocked().endMomentWait();
    client.inFlight().enter(lane, CommandBatch.commandBytes(request));
    if (isAsking) {
      client.query().begin();
    }
  }

  private Outcome await(DispatchedClient client, HistoryRead asked, String error) {
    if (client.blocked().momentWaitNanos(leader.nowNanos())
        >= TimeUnit.MILLISECONDS.toNanos(routing.waitMillis(asked))) {
      return reject(client, asked, error);
    }
    return Outcome.AWAITS_PROGRESS;
  }

  private Outcome reject(DispatchedClient client, HistoryRead asked, String error) {
    return endWait(client, localReplies.reject(client, asked.spec(), error));
  }

  private static Outcome endWait(DispatchedClient client, Outcome outcome) {
    if (outcome == Outcome.TAKEN) {
      client.blocked().endMomentWait();
    }
    return outcome;
  }
}
