package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;

/** Lets one route send a command along another. Confined to an event loop. */
interface CommandSender {
  /**
   * Sends a command along the route that {@link Route#ofCommand} gives it. The command is not
   * admitted again, and an open transaction does not queue it.
   */
  Outcome send(DispatchedClient client, CommandSpec spec, Request request);

  /**
   * Sends an internal query. The client's command is held, and finds the reply in {@link
   * DispatchedClient#query} when it is dispatched again.
   */
  default Outcome ask(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    client.query().begin();
    Outcome outcome = send(client, spec, request);
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES; // The query is in flight.
    }
    client.query().end();
    return outcome; // The query was refused, or waits for a leader.
  }
}
