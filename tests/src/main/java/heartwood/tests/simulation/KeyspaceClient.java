package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.FaultPlan;
import heartwood.simulation.SimClient;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import heartwood.tests.history.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends a few commands at once over its one connection. It waits for the replies,
 * follows redirects, and gives up when a reply takes too long. Sometimes it reads slowly, or closes
 * its sending side. A client that has ended still waits for elements of queues. Confined to the
 * simulation.
 */
final class KeyspaceClient extends SimClient implements SimPeer {
  private record Sent(KeyspaceRequest request, int client, long atMicros) {
    @Override
    public String toString() {
      return "connection " + client + " " + request + ", sent at " + atMicros;
    }
  }

  /** A line of the trace, which is turned into text only when it is read. */
  private record Answered(Sent sent, String reply) {
    @Override
    public String toString() {
      return sent + ": " + reply;
    }
  }

  private static final double LEAVE_CHANCE = 0.3;
  private static final double UNBLOCK_CHANCE = 0.1;
  private static final double OWN_KEY_CHANCE = 0.15;
  private static final double TRACKING_CHANCE = 0.3;
  private static final double SLOW_CHANCE = 0.15;
  private static final double HALF_CLOSE_CHANCE = 0.1;

  /** A node may give a half-closed client up after a second of its clock, which may run fast. */
  private static final long MIN_LEAVING_MICROS = 500_000;

  private static final long NOT_HALF_CLOSED = -1;

  private final KeyspaceWorkload workload;

  private final double readChance;
  private final long patienceMicros;
  private final int pipeline;
  private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
  private SimNode target;
  private @Nullable SimConnection connection;

  /**
   * The node at the other end of the connection. After MOVED, {@link #target} is the node to
   * connect to next.
   */
  private SimNode connectedTo;

  private OwnKey ownKey = new OwnKey(0);
  private long round;

  /** When the client closed the sending side of its connection. */
  private long halfClosedMicros = NOT_HALF_CLOSED;

  private final boolean isProbe;

  /**
   * The final requests that a probe still has to send after a successful write and read; null until
   * that phase begins.
   */
  private @Nullable ArrayDeque<KeyspaceRequest> last;

  /** Commands and replies keep their order, as in a byte stream. */
  private long lastArrivalMicros;

  private long lastReturnMicros;

  static KeyspaceClient any(Simulation simulation, KeyspaceWorkload workload) {
    SimRandom random = simulation.random();
    return new KeyspaceClient(
        simulation,
        workload,
        simulation.someNode(),
        random.below(11) / 10.0,
        20_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros()),
        random.chance(0.5) ? 1 : (int) random.between(2, 6),
        false);
  }

  static KeyspaceClient probe(Simulation simulation, KeyspaceWorkload workload) {
    return new KeyspaceClient(
        simulation, workload, simulation.someLeader(), 0.5, FaultPlan.MAX_PATIENCE_MICROS, 1, true);
  }

  private KeyspaceClient(
      Simulation simulation,
      KeyspaceWorkload workload,
      SimNode target,
      double readChance,
      long patienceMicros,
      int pipeline,
      boolean isProbe) {
    super(simulation);
    this.workload = workload;
    this.target = target;
    this.connectedTo = target;
    this.readChance = readChance;
    this.patienceMicros = patienceMicros;
    this.pipeline = pipeline;
    this.isProbe = isProbe;
  }

  @Override
  public long writes() {
    return isProbe && (last == null || !last.isEmpty()) ? 0 : writes;
  }

  // ---- Commands ----

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    long mine = ++round;
    SimConnection open = connected();
    if (open == null) {
      lookElsewhere();
      return;
    }
    long waitMicros = 0;
    for (KeyspaceRequest request : draw()) {
      send(open, request);
      waitMicros += QueueRequests.waitMicros(request);
    }
    if (hasBadHabits() && random.chance(HALF_CLOSE_CHANCE)) {
      halfClosedMicros = events.nowMicros();
      events.schedule(Math.max(0, lastArrivalMicros - events.nowMicros()), open::halfClose);
    }
    events.schedule(patienceMicros + waitMicros, () -> maybeGiveUp(mine));
  }

  private boolean hasBadHabits() {
    return !isProbe && simulation.plan().hasFaults();
  }

  private List<KeyspaceRequest> draw() {

    if (isProbe && writes > 0 && reads > 0) {
      if (last == null) {
        last = new ArrayDeque<>(workload.lastRequests());
      }
      return last.isEmpty() ? List.of() : List.of(last.removeFirst());
    }
    List<KeyspaceRequest> drawn = new ArrayList<>();
    for (int left = pipeline; left > 0; left--) {
      drawn.addAll(
          !isProbe && random.chance(OWN_KEY_CHANCE)
              ? workload.someRequests(ownKey)
              : workload.someRequests(readChance));
    }
    return drawn;
  }

  private void maybeGiveUp(long asked) {
    if (asked != round) {
      return;
    }
    boolean mayWait = !isActive() || (!isProbe && !random.chance(LEAVE_CHANCE));
    if (mayWait && waitsForEver()) {
      events.schedule(patienceMicros, () -> maybeGiveUp(asked));
    } else {
      giveUp();
    }
  }

  private boolean waitsForEver() {
    Sent oldest = unanswered.peekFirst();
    return oldest != null && QueueRequests.waitsForEver(oldest.request());
  }

  /** The command whose reply it waits for, as text. */
  private String oldest() {
    return String.valueOf(unanswered.peekFirst());
  }

  @Override
  public @Nullable KeyspaceRequest waitingIn(SimConnection open) {
    return open == connection && waitsForEver() ? unanswered.getFirst().request() : null;
  }

  private @Nullable SimConnection connected() {
    if (connection != null && halfClosedMicros != NOT_HALF_CLOSED) {

      connection.close();
      connection = null;
    }
    if (connection == null) {
      KeyspaceProcess process = workload.server(target).process();
      if (process != null) {
        connection = process.accept(workload.nextConnectionId(), this);
        ownKey = new OwnKey(connection.id());
        if (random.chance(TRACKING_CHANCE)) {
          connection.track(ownKey.key());
        }
        if (hasBadHabits() && random.chance(SLOW_CHANCE)) {
          connection.readSlowly();
        }
        halfClosedMicros = NOT_HALF_CLOSED;
        connectedTo = target;
        lastArrivalMicros = 0;
        lastReturnMicros = 0;
      }
    }
    return connection;
  }

  private void send(SimConnection open, KeyspaceRequest request) {
    unanswered.addLast(new Sent(request, (int) open.id(), events.nowMicros()));
    lastArrivalMicros = Math.max(lastArrivalMicros, events.nowMicros() + delayMicros());
    events.schedule(lastArrivalMicros - events.nowMicros(), () -> open.send(request.arguments()));
    if (QueueRequests.waits(request) && random.chance(UNBLOCK_CHANCE)) {
      events.schedule(random.skewedUpTo(500_000), () -> open.unblock(random.chance(0.5)));
    }
  }

  // ---- Replies ----

  @Override
  public void reply(SimConnection from, String text) {
    lastReturnMicros = Math.max(lastReturnMicros, events.nowMicros() + delayMicros());
    long invalidationCount = from.invalidationCount();
    events.schedule(
        lastReturnMicros - events.nowMicros(), () -> onReply(from, text, invalidationCount));
  }

  private void onReply(SimConnection from, String text, long invalidationCount) {
    Sent sent = from == connection ? unanswered.pollFirst() : null;
    if (sent == null) {
      return;
    }
    simulation.trace().add(from.nodeNumber(), "answers", new Answered(sent, text), text.hashCode());
    workload.requireFits(sent.request(), text);
    ownKey.onReply(sent.request(), text, invalidationCount);
    if (text.startsWith("-")) {
      onError(sent, text);
    } else {
      workload.onDone(sent.request(), sent.client(), text, sent.atMicros());
      if (sent.request().isStep()) {
        return;
      } else if (sent.request().isWrite()) {
        writes++;
      } else {
        reads++;
      }
    }
    if (unanswered.isEmpty()) {
      if (halfClosedMicros != NOT_HALF_CLOSED) {
        simulation.coverage().hit("half-closed: all replies");
      }
      round++;
      if (text.startsWith("-")) {
        lookElsewhere();
      } else {
        next();
      }
    }
  }

  /**
   * The first word of an error says whether the result is unknown or the command was not executed.
   */
  private void onError(Sent sent, String text) {
    String word = text.substring(1).split(" ", 2)[0];
    simulation.coverage().hit("told " + word);
    if (sent.request().isForging() && !word.equals("MOVED")) {
      simulation.coverage().hit("script returns the error of a node");
      fail(sent, Outcome.UNKNOWN);
      return;
    }
    if (word.equals("UNCERTAIN")) {
      fail(sent, Outcome.UNKNOWN);
      return;
    }
    boolean isUnfinished = sent.request().isRewind() && RewindRequests.isUnfinished(text);
    if (isUnfinished) {
      simulation.coverage().hit("rewind: ended halfway");
    }
    require(
        isUnfinished
            || workload.isRefusal(word)
            || (mayBeGivenUp() && text.endsWith("has disconnected")),
        () -> sent + " is answered by what no client can understand: " + text);
    fail(sent, Outcome.NOT_EXECUTED);
    if (word.equals("MOVED")) {
      String host = text.substring(text.lastIndexOf(' ') + 1, text.lastIndexOf(':'));
      target = workload.nodeOf(host);
    }
  }

  private void fail(Sent sent, Outcome outcome) {
    last = null; // The final requests prove something only if they all succeed.
    workload.onFailed(sent.request(), sent.client(), outcome, sent.atMicros());
  }

  @Override
  public void disconnected(SimConnection from) {
    boolean hasReason =
        !from.process().isAlive()
            || from.process().wasEverRemoved()
            || mayBeGivenUp()
            || from.mayHaveOldCommands()
            || (halfClosedMicros != NOT_HALF_CLOSED && (!from.awaitsReplies() || from.isBlocked()));
    require(hasReason, () -> "closed too early: " + from + " in " + oldest());
    lastReturnMicros = Math.max(lastReturnMicros, events.nowMicros() + delayMicros());
    events.schedule(
        lastReturnMicros - events.nowMicros(),
        () -> {
          if (from == connection && !unanswered.isEmpty()) {
            giveUp();
          } else if (from == connection) {
            connection = null;
          }
        });
  }

  private boolean mayBeGivenUp() {
    return halfClosedMicros != NOT_HALF_CLOSED
        && events.nowMicros() - halfClosedMicros >= MIN_LEAVING_MICROS;
  }

  private void giveUp() {
    SimConnection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
    forsake();
    round++;
    lookElsewhere();
  }

  /** Gives up on the unanswered commands and records their outcomes as unknown. */
  void forsake() {
    for (Sent sent : unanswered) {
      fail(sent, Outcome.UNKNOWN);
    }
    unanswered.clear();
  }

  private void lookElsewhere() {
    // Once the cluster is healthy, the client must not keep asking a node that has no leader.
    if (simulation.isCalm() || random.chance(0.5)) {
      target = random.chance(0.7) ? simulation.someLeader() : simulation.someNode();
    }
    SimConnection open = connection;
    if (open != null && target != connectedTo) {
      open.close();
      connection = null;
    }
    next();
  }

  private void next() {
    events.schedule(random.skewedUpTo(40_000), this::ask);
  }

  private long delayMicros() {
    return random.between(20, 500);
  }
}
