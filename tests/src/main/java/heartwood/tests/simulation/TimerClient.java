package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.PortKind;
import heartwood.simulation.FaultPlan;
import heartwood.simulation.SimClient;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection that the threads of an application share, as with Lettuce. It sends on a timer
 * without awaiting replies, and stays at its node through elections. All such clients use the same
 * keys, and {@link SharedHistory} checks their replies. Confined to the simulation.
 */
final class TimerClient extends SimClient implements SimPeer {
  private record Sent(SharedRequest request, StartTime start, List<String> replies) {}

  private static final int MAX_UNANSWERED = 32;
  private static final long MAX_INTERVAL_MICROS = 200_000;

  private static final double RECONNECT_CHANCE = 0.01;

  /** Long enough for a leader to run the reads that it finds when it wakes. */
  private static final long QUIET_AFTER_FREEZE_MICROS = 10_000;

  /** A successor's lock outlasts the freeze, so the old leader must not report that it is free. */
  private static final long CLAIM_MILLIS = 1_000;

  private static final int NOT_CACHED = -1;

  private final KeyspaceWorkload workload;
  private final SharedHistory history;
  private final SimNode node;
  private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
  private SharedHistory.Sender sender = new SharedHistory.Sender();
  private @Nullable SimConnection connection;

  /** The positions of the connection's last request, write, CONFIG SET and cached read. */
  private int position;

  private int writePosition;
  private int settingPosition;
  private int cachedPosition;

  TimerClient(Simulation simulation, KeyspaceWorkload workload, SimNode node) {
    super(simulation);
    this.workload = workload;
    this.history = workload.sharedHistory();
    this.node = node;
  }

  // ---- Requests ----

  @Override
  protected void ask() {
    SimConnection open = connection;
    if (!isActive()) {
      if (open != null) {
        events.schedule(FaultPlan.MAX_PATIENCE_MICROS, open::close);
      }
      return;
    }
    if (open == null || open.isGone() || random.chance(RECONNECT_CHANCE)) {
      open = reconnect();
    }
    if (open != null) {
      maybeCheckCache(open);
      if (tryReadThroughFreeze(open)) {
        return;
      }
      if (unanswered.size() < MAX_UNANSWERED) {
        sendSome(open);
      }
    }
    // The interval grows during a stall, so that requests begin throughout it.
    events.schedule(
        random.skewedUpTo(MAX_INTERVAL_MICROS) + Math.min(waitedMicros() / 8, MAX_INTERVAL_MICROS),
        this::ask);
  }

  private @Nullable SimConnection reconnect() {
    if (connection != null) {
      connection.reset(); // Its held writes must not follow those of the next connection.
    }
    KeyspaceProcess process = workload.server(node).process();
    if (process == null) {
      unanswered.clear();
      return null;
    }
    PortKind port = random.chance(0.3) ? PortKind.PRIMARY : PortKind.PROXY;
    SimConnection open = process.accept(workload.nextConnectionId(), this, port);
    if (connection != null && connection.process() == process && connection.loop() != open.loop()) {
      sender = new SharedHistory.Sender(); // Two loops keep no order between their connections.
    }
    open.state().database(SharedRequests.DATABASE);
    open.state().readonly(random.chance(0.2));
    if (random.chance(0.3)) {
      open.cache(stale -> onInvalidated(open, stale));
    }
    connection = open;
    unanswered.clear();
    position = 0;
    writePosition = 0;
    settingPosition = 0;
    cachedPosition = NOT_CACHED;
    return open;
  }

  private void sendSome(SimConnection open) {
    SharedRequests requests = workload.sharedRequests();

    do {
      if (random.chance(0.4)) {
        requests.others().forEach(each -> send(open, each));
      } else {
        send(open, random.chance(0.5) ? requests.plainRead() : requests.plainWrite());
      }
    } while (random.chance(0.3));
  }

  /** Sends a write that the leader freezes with, and reads near the end of the freeze. */
  private boolean tryReadThroughFreeze(SimConnection open) {
    if (writePosition == 0 || unanswered.size() > (open.state().isReadonly() ? 0 : 3)) {
      return false;
    }
    SharedRequest write = workload.sharedRequests().lock();
    long freezeMicros = simulation.freezeAtEntry(node, write::isIn);
    if (freezeMicros == 0) {
      return false;
    }
    open.state().readonly(false);
    send(open, write);
    if (random.chance(0.5)) {
      simulation.coverage().hit("frozen leader: only reads");
      open.process().keepQuietFor(freezeMicros + QUIET_AFTER_FREEZE_MICROS);
      for (int left = random.below(4); left > 0; left--) {
        events.schedule(
            random.between(0, freezeMicros - 2),
            () -> send(open, workload.sharedRequests().plainRead()));
      }
    }
    events.schedule(freezeMicros * 6 / 10, this::writeAtSuccessor);
    events.schedule(freezeMicros * 9 / 10, this::writeAtSuccessor);
    events.schedule(
        freezeMicros - 1,
        () -> {
          send(open, SharedRequests.getAll());
          send(open, SharedRequests.ttl());
        });
    events.schedule(freezeMicros - 1, () -> sendAlone(node, workload.sharedRequests().release()));
    events.schedule(freezeMicros + random.skewedUpTo(MAX_INTERVAL_MICROS), this::ask);
    return true;
  }

  /** The other clients may still be waiting for the frozen leader, so a new one writes. */
  private void writeAtSuccessor() {
    for (SimNode other : simulation.nodes()) {
      if (other != node && other.isLeader()) {
        sendAlone(other, workload.sharedRequests().plainWrite());
        sendAlone(other, workload.sharedRequests().claim(CLAIM_MILLIS));
      }
    }
  }

  /** Sends one request on a new connection. */
  private void sendAlone(SimNode target, SharedRequest request) {
    TimerClient client = new TimerClient(simulation, workload, target);
    SimConnection open = client.reconnect();
    if (open != null) {
      client.send(open, request);
      events.schedule(FaultPlan.MAX_PATIENCE_MICROS, open::close);
    }
  }

  private void send(SimConnection open, SharedRequest request) {
    simulation.trace().add(open.nodeNumber(), "is sent", request, request.commands().hashCode());
    unanswered.addLast(
        new Sent(
            request, new StartTime(events.nowMicros(), workload.processes()), new ArrayList<>()));
    if (request.isWrite()) {
      history.onSent(request, sender);
    }
    if (request.publishes()) {
      workload.messages().onSent(request, open.id());
    }
    request.commands().forEach(each -> open.send(each.split(" ", -1)));
  }

  private long waitedMicros() {
    return unanswered.isEmpty() ? 0 : events.nowMicros() - unanswered.getFirst().start().micros();
  }

  // ---- Replies ----

  @Override
  public void reply(SimConnection from, String text) {
    Sent sent = unanswered.getFirst();
    SharedRequest request = sent.request();
    simulation.trace().add(from.nodeNumber(), "answers", List.of(request, text), text.hashCode());
    sent.replies().add(text);
    if (sent.replies().size() < request.commands().size()) {
      return;
    }
    unanswered.removeFirst();
    if (isRefusal(text)) {
      if (request.isWrite()) {
        history.onNotExecuted(request);
      }
      if (request.publishes()) {
        workload.messages().onNotExecuted(request);
      }
    } else if (request.name().equals("PUBLISH")
        && text.equals(":0")
        && from.process().repliesZeroIfUncertain()) {
      simulation.coverage().hit("timer: PUBLISH replies 0"); // Each node has a subscriber.
    } else if (sent.replies().stream()
        .noneMatch(each -> isRefusal(each) || each.startsWith("-UNCERTAIN"))) {
      check(from, request, sent.start(), List.of(String.join(" ", sent.replies()).split(" ", -1)));
      simulation.coverage().hit("timer: " + request.name());
    }
  }

  private boolean isRefusal(String reply) {
    return reply.startsWith("-") && workload.isRefusal(reply.substring(1).split(" ", 2)[0]);
  }

  private void check(
      SimConnection from, SharedRequest request, StartTime start, List<String> reply) {
    int placed = place(from, request, start, reply);
    switch (request.name()) {
      case "GET" -> cachedPosition = from.state().tracking().isOn() ? placed : NOT_CACHED;
      case "CONFIG SET" -> {
        // A follower replies without having applied it if it cannot catch up in time.
        if (!from.process().links().mayHaveGivenUp(start.micros())) {
          settingPosition = placed;
        }
      }
      case "WAIT" -> requireReplicated(SharedRequests.integerOf(reply), start.leadersSince());
      // A logged count may include subscribers that are gone: see SubscriberChecker.
      case "logged PUBLISH" -> workload.messages().onCounted(request, 0, position);
      case "PUBLISH" ->
          workload.messages().onCounted(request, SharedRequests.integerOf(reply), position);
      default -> {}
    }
    position = Math.max(position, placed);
    history.onSeen(placed, events.nowMicros());
  }

  private int place(
      SimConnection from, SharedRequest request, StartTime start, List<String> reply) {
    KeyspaceProcess process = from.process();
    int oldest = Math.max(position, history.seenBefore(start.micros()));
    if (request.isNoOp(reply) && history.tryEndUnlogged(request)) {
      simulation.coverage().hit("timer: unlogged " + request.name());
      return history.placeRead(request, reply, oldest, start.logMillis(process), 0);
    }
    if (request.isWrite()) {
      writePosition = history.placeWrite(request, reply, oldest, start.logMillis(process));
      return writePosition;
    }
    if (request.name().equals("CONFIG GET")) { // It promises only the connection's own change.
      return history.placeRead(request, reply, settingPosition, 0, 0);
    }
    if (from.state().isReadonly() && !(from.atNode().isAtPrimary() && process.wasAlwaysVoter())) {
      long maxMicros = process.maxStalenessMillis() * 1300; // The node's clock may be 30 % slow.
      simulation.coverage().hit(maxMicros == 0 ? "timer: READONLY" : "timer: bounded staleness");
      oldest = maxMicros == 0 ? 0 : history.seenBefore(start.micros() - maxMicros);
      return history.placeRead(request, reply, oldest, 0, SharedHistory.END_MILLIS);
    }
    // Even a node alone must log that a key has expired.
    boolean isLiveTtl = request.name().equals("PTTL") && SharedRequests.integerOf(reply) > 0;
    long clockMillis =
        isLiveTtl
            ? start.leadersSince().stream()
                .mapToLong(KeyspaceProcess::ttlClockMillis)
                .max()
                .orElse(0)
            : 0;
    return history.placeRead(request, reply, oldest, start.logMillis(process), clockMillis);
  }

  /** The followers that WAIT counts have the last write on disk, unless they have lost it since. */
  private void requireReplicated(long count, List<KeyspaceProcess> leaders) {
    long index = history.state(writePosition).index();
    long holding =
        simulation.nodes().stream()
            .filter(each -> leaders.size() != 1 || !leaders.get(0).id().equals(each.id()))
            .filter(each -> each.disk().lastIndex() >= index || each.disk().suspectTerm() > 0)
            .count();
    require(
        count <= holding,
        () -> "WAIT counts " + count + ", and " + holding + " have entry " + index);
  }

  private void onInvalidated(SimConnection from, String keys) {
    if (from == connection
        && (keys.equals("_") || List.of(keys.split(" ", -1)).contains(SharedRequests.A))) {
      cachedPosition = NOT_CACHED;
    }
  }

  /** The check runs after the invalidations that the node has made by now. */
  private void maybeCheckCache(SimConnection open) {
    if (cachedPosition != NOT_CACHED) {
      long appliedIndex = open.process().state().appliedIndex();
      open.loop().execute(() -> requireFreshCache(open, appliedIndex));
    }
  }

  /** An invalidation may wait for the reply to a read, but not for a blocking pop. */
  private void requireFreshCache(SimConnection open, long appliedIndex) {
    boolean isPopping = open.atNode().isWaitingForElements() && oldest().startsWith("BLPOP");
    if (!open.isGone() && cachedPosition != NOT_CACHED && (unanswered.isEmpty() || isPopping)) {
      simulation.coverage().hit(isPopping ? "timer: cache while blocked" : "timer: cache");
      require(
          !history.hasChanged(SharedRequests.A, cachedPosition, appliedIndex),
          () -> "stale cache: " + open + " has no invalidation, and waits for " + oldest());
    }
  }

  @Override
  public void disconnected(SimConnection from) {
    sender = new SharedHistory.Sender();
  }

  /** The command whose reply it waits for, as text. */
  private String oldest() {
    return unanswered.isEmpty() ? "nothing" : unanswered.getFirst().request().toString();
  }
}
