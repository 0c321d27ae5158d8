package heartwood.tests.simulation;

import heartwood.engine.command.Arguments;
import heartwood.simulation.SimClient;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends pipelines to proxy ports, and times out, moves on and resends as a {@link ClientLibrary}
 * does. Now and then it freezes its node. Confined to the simulation.
 *
 * <p>Each attempt writes values of its own, so the log shows which attempts have run. An attempt
 * must not run if it got an error that libraries retry, or if it waited in a frozen node.
 */
final class ResendingClient extends SimClient {
  private static final String KEY = "resent";
  private static final int MAX_RETRIES = 3;
  private static final int MAX_FREEZES = 2;
  private static final double FREEZE_CHANCE = 0.05;
  private static final long FREEZE_MICROS = 1_400_000;

  private final KeyspaceWorkload workload;
  private final KeyspaceHistory history;
  private final ClientLibrary library;
  private int freezeCount;

  /** The attempt that is pending. */
  private @Nullable Attempt current;

  /** When the last attempt with an acknowledged write was sent. */
  private long acknowledgedSentMicros = -1;

  ResendingClient(
      Simulation simulation,
      KeyspaceWorkload workload,
      KeyspaceHistory history,
      ClientLibrary library) {
    super(simulation);
    this.workload = workload;
    this.history = history;
    this.library = library;
  }

  static boolean isIn(long seed) {
    return Math.floorMod(seed, 19) >= 13;
  }

  @Override
  protected void ask() {
    List<Boolean> areWrites = new ArrayList<>();
    for (int left = 1 + random.below(4); left > 0; left--) {
      areWrites.add(random.chance(0.6));
    }
    send(areWrites, MAX_RETRIES);
  }

  private void send(List<Boolean> areWrites, int retriesLeft) {
    SimNode node = random.chance(0.3) ? simulation.someLeader() : simulation.someNode();
    KeyspaceProcess process = workload.server(node).process();
    if (!isActive() || process == null) {
      next();
      return;
    }
    Attempt attempt = new Attempt(node, process, areWrites, retriesLeft);
    current = attempt;
    boolean freezes = freezeCount < MAX_FREEZES && random.chance(FREEZE_CHANCE);
    if (freezes && random.chance(0.5)) {
      attempt.freeze();
    } else if (freezes) {
      events.schedule(random.skewedUpTo(500), attempt::freeze);
    }
    attempt.send();
    long timeoutMicros = freezes ? 100_000 : random.between(100_000, 3_000_000);
    events.schedule(timeoutMicros, attempt::onTimeout);
  }

  private void next() {
    current = null;
    if (isActive()) {
      events.schedule(1000 + random.skewedUpTo(50_000), this::ask);
    }
  }

  /** One transmission of a pipeline, on a connection of its own. */
  private final class Attempt implements SimPeer {
    private final SimNode node;
    private final KeyspaceProcess process;
    private final List<Boolean> areWrites;
    private final int retriesLeft;
    private final SimConnection connection;
    private final long sentMicros = events.nowMicros();

    /** The term in which the node has led when the attempt began, or 0. */
    private final long ledTerm;

    private final List<String> values = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private boolean isSentToFrozenNode;

    Attempt(SimNode node, KeyspaceProcess process, List<Boolean> areWrites, int retriesLeft) {
      this.node = node;
      this.process = process;
      this.areWrites = areWrites;
      this.retriesLeft = retriesLeft;
      ledTerm = ledTerm();
      connection = process.acceptProxied(workload::nextConnectionId, this);
    }

    private long ledTerm() {
      return process.raft().isLeader() ? process.raft().core().currentTerm() : 0;
    }

    void send() {
      List<Arguments> commands = new ArrayList<>();
      for (boolean isWrite : areWrites) {
        if (isWrite) {
          values.add(workload.newValue());
          commands.add(Arguments.of("SET", KEY, values.get(values.size() - 1)));
        } else {
          commands.add(Arguments.of("EXISTS", KEY));
        }
      }
      isSentToFrozenNode = node.isPaused();
      connection.sendTogether(commands);
    }

    void freeze() {
      if (!simulation.isCalm() && process.isAlive() && process.quietMicros() == 0) {
        freezeCount++;
        node.pause(FREEZE_MICROS);
        long tickCount = process.tickCount();
        events.schedule(FREEZE_MICROS - 1, () -> beforeThaw(tickCount));
      }
    }

    /** A follower may have forwarded the writes before it froze. Those can still arrive. */
    private void beforeThaw(long tickCount) {
      if (tickCount == 0
          || process.tickCount() != tickCount // Another fault has shortened the freeze.
          || !process.isAlive()
          || process.engine().leadership().isAlone()) {
        return;
      }
      boolean isOvertaken =
          ledTerm != 0 && ledTerm == ledTerm() && acknowledgedSentMicros > sentMicros;
      if (!values.isEmpty() && (isSentToFrozenNode || isOvertaken)) {
        simulation.coverage().hit("frozen node: old write");
        values.forEach(value -> history.forbid(value, "old write: it waited in a frozen node"));
      }
    }

    @Override
    public void reply(SimConnection from, String text) {
      simulation.trace().add(from.nodeNumber(), "answers", text, text.hashCode());
      replies.add(text);
      if (text.equals("+OK")) {
        acknowledgedSentMicros = Math.max(acknowledgedSentMicros, sentMicros);
      }
      if (ClientLibrary.isRetried(text)) {
        simulation.coverage().hit("pipeline: error that libraries retry");
        values.forEach(value -> history.requireNever(value, "broken promise: " + replies));
      }
      if (replies.size() == areWrites.size()) {
        events.schedule(random.between(20, 500), this::onReplies);
      }
    }

    private void onReplies() {
      connection.close();
      end(library.resends(replies));
    }

    void onTimeout() {
      events.schedule(library.closesAfterTimeout() ? 0 : 2 * FREEZE_MICROS, connection::close);
      end(true);
    }

    @Override
    public void disconnected(SimConnection from) {
      events.schedule(random.between(20, 500), () -> end(true));
    }

    private void end(boolean resends) {
      if (current != this) {
        return;
      } else if (resends && retriesLeft > 0) {
        ResendingClient.this.send(areWrites, retriesLeft - 1);
      } else {
        next();
      }
    }
  }
}
