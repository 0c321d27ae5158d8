package heartwood.server.dispatch;

import heartwood.resp.ReplySink;
import heartwood.server.command.CommandSpec;
import heartwood.server.dispatch.InFlightCommands.Lane;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
import heartwood.server.report.CommandMeter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies that an event loop makes itself: errors, and replies to commands about the
 * connection. Each waits for its turn behind the client's unanswered commands. Confined to the
 * loop.
 */
final class LocalReplies {
  private final ReplyScratch scratch;
  private final BatchAccumulator accumulator;
  private final PendingBytes backlog;
  private final CommandMeter meter;

  LocalReplies(
      ReplyScratch scratch,
      BatchAccumulator accumulator,
      PendingBytes backlog,
      CommandMeter meter) {
    this.scratch = scratch;
    this.accumulator = accumulator;
    this.backlog = backlog;
    this.meter = meter;
  }

  /**
   * Whether a reply from this event loop must wait because it cannot be queued behind the client's
   * unanswered commands.
   */
  static boolean mustWait(DispatchedClient client) {
    return client.lane() == Lane.FORWARD || client.lane() == Lane.WAIT;
  }

  /** Begins a reply, to be sent by {@link #sendBegun}. */
  ReplySink begin(DispatchedClient client) {
    return scratch.begin(client);
  }

  /** The first word of the current reply if it is an error, otherwise null. */
  @Nullable String errorWord() {
    return CommandMeter.errorWord(scratch.bytes(), 0, scratch.length());
  }

  void sendBegun(DispatchedClient client) {
    send(client, scratch.bytes(), scratch.length());
  }

  void send(DispatchedClient client, byte[] bytes, int length) {
    Lane lane = client.lane();
    if (lane == Lane.NONE) {
      client.write(bytes, 0, length);
      return;
    }
    client.inFlight().enter(lane, length, backlog);
    accumulator.batch(lane, client.inFlight().term()).addAnswer(client, bytes, length);
  }

  /** Returns a copy of the current reply, to be sent as part of another reply. */
  byte[] takeBegun() {
    return Arrays.copyOf(scratch.bytes(), scratch.length());
  }

  Outcome ok(DispatchedClient client) {
    return simple(client, "OK");
  }

  /** Replies that the command was queued for EXEC. */
  Outcome queued(DispatchedClient client) {
    return simple(client, "QUEUED");
  }

  private Outcome simple(DispatchedClient client, String word) {
    if (mustWait(client)) {
      return Outcome.HELD;
    }
    if (!client.isSilent()) {
      begin(client).simpleString(word);
      sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  Outcome error(DispatchedClient client, String message) {
    if (mustWait(client)) {
      return Outcome.HELD;
    }
    meter.error(message);
    client
        .query()
        .end(); // If this refuses the dispatcher's question, the client's command ends too.
    if (!client.isSilent()) {
      begin(client).error(message);
      sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  /** Answers with an error, and counts the command as rejected. */
  Outcome reject(DispatchedClient client, CommandSpec spec, String message) {
    Outcome outcome = error(client, message);
    if (outcome == Outcome.TAKEN) {
      meter.rejected(spec);
    }
    return outcome;
  }
}
