package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.simulation.SimulationFailure;
import heartwood.tests.simulation.SharedRequest.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the requests of {@link TimerClient}s are linearizable over all keys together, keep
 * the order of their connection, and respect deadlines. Confined to the simulation.
 *
 * <p>The log gives the order of the writes, so no search is needed. Each read takes the oldest
 * state that explains its reply, and that is no older than any request before it has seen. A later
 * state would only leave fewer choices to later requests.
 */
final class SharedHistory {
  /** A log time that no run reaches, but before the deadline of a key that has none. */
  static final long END_MILLIS = Long.MAX_VALUE / 2;

  /** The commands that one client sends to one event loop, over consecutive connections. */
  static final class Sender {
    private String lastLoggedToken = "";
  }

  private record Write(SharedRequest request, Sender sender) {}

  private final List<SharedState> states = new ArrayList<>(List.of(SharedState.EMPTY));

  /** By token, the writes that may still be executed. */
  private final Map<String, Write> pending = new HashMap<>();

  private final Map<String, Integer> positions = new HashMap<>();

  /** By simulated time, the latest position that any reply had shown. */
  private final NavigableMap<Long, Integer> seen = new TreeMap<>(Map.of(Long.MIN_VALUE, 0));

  private long lastStampMillis;

  /** Reported at the end of the run, so that it cannot hide a stale read with the same cause. */
  private @Nullable String missedDeadline;

  void onSent(SharedRequest write, Sender sender) {
    pending.put(requireNonNull(write.token()), new Write(write, sender));
  }

  void onNotExecuted(SharedRequest write) {
    require(
        pending.remove(write.token()) != null,
        () -> write + " ran, and is reported as not executed");
  }

  /** Whether an answered write is in no entry. It must then never be executed. */
  boolean tryEndUnlogged(SharedRequest write) {
    return pending.remove(write.token()) != null;
  }

  /** A node has begun to apply an entry with this timestamp. */
  void onStamp(long stampMillis) {
    lastStampMillis = Math.max(lastStampMillis, stampMillis);
  }

  /** The first node has executed a command of any client. */
  void onExecuted(Arguments command, long index) {
    for (int i = 2; i < command.count(); i++) {
      Matcher token = SharedRequests.TOKEN_AT_THE_END.matcher(command.text(i));
      if (token.find()) {
        onWritten(token.group(), index);
        return;
      }
    }
  }

  private void onWritten(String token, long index) {
    Write write = pending.remove(token);
    if (write == null) {
      throw new SimulationFailure(token + " runs twice, or was reported as not executed");
    }
    Sender sender = write.sender();
    require(
        token.compareTo(sender.lastLoggedToken) > 0,
        () ->
            "out of order: "
                + write.request()
                + " runs after its client's "
                + sender.lastLoggedToken);
    sender.lastLoggedToken = token;
    positions.put(token, states.size());
    SharedState next = state(lastPosition()).next(index, lastStampMillis);
    states.add(requireNonNull(write.request().effect()).apply(next));
  }

  int lastPosition() {
    return states.size() - 1;
  }

  SharedState state(int position) {
    return states.get(position);
  }

  /** The latest position that any reply had shown before this time. */
  int seenBefore(long micros) {
    return requireNonNull(seen.lowerEntry(micros)).getValue();
  }

  void onSeen(int position, long micros) {
    seen.put(micros, Math.max(position, seenBefore(Long.MAX_VALUE)));
  }

  /** Whether a key has had another value after a position, up to an entry. */
  boolean hasChanged(String key, int position, long index) {
    return states.subList(position, states.size()).stream()
        .anyMatch(
            later ->
                later.index() <= index && !later.value(key).equals(state(position).value(key)));
  }

  /**
   * Checks the reply to a write, and returns the write's position.
   *
   * @param oldest the position that the write must follow
   * @param fromMillis the log time when it was sent
   */
  int placeWrite(SharedRequest write, List<String> reply, int oldest, long fromMillis) {
    int position = positions.getOrDefault(write.token(), 0);
    require(position > 0, () -> write + " is in no entry, and gets " + reply);
    require(position > oldest, () -> "out of order: " + write + " runs before an earlier request");
    long stampMillis = state(position).stampMillis();
    Point point = new Point(state(position - 1), state(oldest), stampMillis, stampMillis);
    require(write.check().fits(reply, point), () -> write + " gets " + reply + " at " + point);
    if (stampMillis < fromMillis) {
      missDeadline(write + " is sent at " + fromMillis + " and counts time from " + stampMillis);
    }
    return position;
  }

  /**
   * Checks the reply to a read, and returns the position of the oldest state that explains it.
   *
   * @param oldest the position that the read must see
   * @param fromMillis the log time when it was sent
   * @param clockMillis a time that the read may have used although no entry has it; or 0
   */
  int placeRead(
      SharedRequest read, List<String> reply, int oldest, long fromMillis, long clockMillis) {
    long toMillis = Math.max(lastStampMillis, clockMillis);
    int position = find(read, reply, oldest, fromMillis, toMillis);
    if (position >= 0) {
      return position;
    }
    String what = read + " gets " + String.join(" ", reply);
    if (find(read, reply, oldest, 0, END_MILLIS) < 0) {
      String kind = find(read, reply, 0, 0, END_MILLIS) < 0 ? "wrong reply: " : "stale read: ";
      throw new SimulationFailure(kind + what + " after " + state(oldest));
    }
    missDeadline(what + " between " + fromMillis + " and " + toMillis + ", after " + state(oldest));
    return oldest;
  }

  /** The first position from {@code oldest} on that explains the reply, or -1. */
  private int find(
      SharedRequest read, List<String> reply, int oldest, long fromMillis, long toMillis) {
    for (SharedState state : states.subList(oldest, states.size())) {
      if (read.check().fits(reply, new Point(state, state(oldest), fromMillis, toMillis))) {
        return state.position();
      }
    }
    return -1;
  }

  private void missDeadline(String what) {
    if (missedDeadline == null) {
      missedDeadline = what;
    }
  }

  void requireDeadlinesKept() {
    require(missedDeadline == null, () -> "missed deadline: " + missedDeadline);
  }
}
