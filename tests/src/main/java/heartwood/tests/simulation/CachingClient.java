package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.types.DataTypes;
import heartwood.resp.RespVersion;
import heartwood.server.net.connection.ReplyLines;
import heartwood.server.net.reply.BoundedCapture;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.SimClient;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client that caches a counter with CLIENT TRACKING, and reads it in a stream while a second
 * connection increments it. No read may miss an acknowledged increment or go back behind an earlier
 * read. A value that stays in the cache must be the node's latest. Confined to the simulation.
 */
final class CachingClient extends SimClient implements SimPeer {
  private static final String KEY = "cached";
  private static final String SCRIPT = "return redis.call('GET', KEYS[1])";
  private static final int MAX_COMMANDS = 12;
  private static final long MAX_SPREAD_MICROS = 30_000;
  private static final double WRITE_CHANCE = 0.3;
  private static final double SCRIPT_CHANCE = 0.1;
  private static final double READONLY_CHANCE = 0.3;

  private final KeyspaceWorkload workload;
  private @Nullable SimConnection reader;
  private @Nullable SimConnection writer;

  /** For each unanswered read, the least value that it may find. */
  private final ArrayDeque<Long> minCounts = new ArrayDeque<>();

  private long acknowledgedCount;
  private long lastReadCount;
  private boolean isCached;

  CachingClient(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    this.workload = workload;
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    SimNode node = random.chance(0.7) ? simulation.someLeader() : simulation.someNode();
    KeyspaceProcess process = workload.server(node).process();
    if (process == null) {
      events.schedule(MAX_SPREAD_MICROS, this::ask);
      return;
    }
    SimConnection reading = process.acceptProxied(workload::nextConnectionId, this);
    SimConnection writing = process.acceptProxied(workload::nextConnectionId, this);
    reader = reading;
    writer = writing;
    minCounts.clear();
    lastReadCount = 0;
    isCached = false;
    reading.state().readonly(random.chance(READONLY_CHANCE));
    reading.cache(stale -> isCached &= reader != reading);

    long spreadMicros = random.skewedUpTo(MAX_SPREAD_MICROS);
    for (int left = 1 + random.below(MAX_COMMANDS); left > 0; left--) {
      events.schedule(random.between(0, spreadMicros), () -> send(reading, writing));
    }
    events.schedule(
        2 * MAX_SPREAD_MICROS + random.skewedUpTo(10 * MAX_SPREAD_MICROS),
        () -> {
          if (reading.isGone()) {
            moveOn(reading, writing);
            return;
          }
          long count = countAt(process);
          // The loop first sends the invalidations that the node has made by now.
          reading.loop().execute(() -> requireAtLeast(reading, count));
          events.schedule(MAX_SPREAD_MICROS, () -> moveOn(reading, writing));
        });
  }

  private void moveOn(SimConnection reading, SimConnection writing) {
    reading.close();
    writing.close();
    ask();
  }

  private void requireAtLeast(SimConnection reading, long count) {
    if (isCached && !reading.isGone() && minCounts.isEmpty()) {
      require(
          lastReadCount >= count,
          () -> reading + " still caches " + lastReadCount + ", and its node has " + count);
      simulation.coverage().hit("cached value checked");
    }
  }

  private void send(SimConnection reading, SimConnection writing) {
    if (random.chance(WRITE_CHANCE)) {
      writing.send("INCR", KEY);
      return;
    }
    minCounts.addLast(reading.state().isReadonly() ? 0 : acknowledgedCount);
    // A script runs on the apply thread, between reads that readers may run.
    reading.send(
        random.chance(SCRIPT_CHANCE)
            ? Arguments.of("EVAL_RO", SCRIPT, "1", KEY)
            : Arguments.of("GET", KEY));
  }

  @Override
  public void reply(SimConnection from, String text) {
    if (from == writer && text.startsWith(":")) {
      acknowledgedCount = Math.max(acknowledgedCount, Long.parseLong(text.substring(1)));
    } else if (from == reader) {
      long minCount = Math.max(minCounts.removeFirst(), lastReadCount);
      if (!text.startsWith("-")) {
        lastReadCount = countOf(text);
        isCached = true;
        require(lastReadCount >= minCount, () -> from + " reads " + text + " after " + minCount);
      }
    }
  }

  private static long countAt(KeyspaceProcess process) {
    ReplicatedKeyspace state = process.state();
    if (!state.applied().isBorn()) {
      return 0; // The leader answers the reads, and this node has no data yet.
    }
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
    lifecycle.load(state.store());
    Arguments get = Arguments.of("GET", KEY);
    BoundedCapture capture = new BoundedCapture();
    new CommandExecutor(lifecycle)
        .read(
            requireNonNull(process.engine().table().lookup(get)).keyspaceCommand(),
            get,
            0,
            state.store().read(),
            new CommandContext(state.stampMillis(), 0, state.revision()),
            capture.begin(RespVersion.RESP2, 0));
    byte[] reply = capture.end();
    return countOf(ReplyLines.text(reply, 0, reply.length));
  }

  private static long countOf(String reply) {
    String value = KeyspaceRequest.bulk(reply);
    return value == null ? 0 : Long.parseLong(value);
  }

  @Override
  public void disconnected(SimConnection from) {}
}
