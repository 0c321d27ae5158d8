package heartwood.tests.simulation;

import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.forward.ForwardTransport;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.SimThreads;
import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The event loops of one process, wired as in {@code NodeNetwork}. Each has its own dispatcher and
 * its own link to the leader. The raft loop serves the commands that peers forward, and also the
 * clients if there is no client loop. Confined to the simulation.
 */
final class SimLoops {
  /** Half of the runs with client loops have one, and the others have several. */
  private static final int[] CLIENT_LOOP_COUNTS = {1, 1, 2, 3};

  private final SimRandom random;
  private final Executor clientThread;
  private final SimLoop raftLoop;

  /** The client loops, and then the raft loop. */
  private final List<SimLoop> all = new ArrayList<>();

  /** The queues of the client loops that have a task waiting. */
  private final List<ArrayDeque<Runnable>> busyQueues = new ArrayList<>();

  private int acceptedCount;

  SimLoops(Simulation simulation, SimNode node, SimThreads threads) {
    random = simulation.random();
    clientThread = threads.clients();
    for (int left = clientLoopCount(simulation); left > 0; left--) {
      ArrayDeque<Runnable> queue = new ArrayDeque<>();
      all.add(new SimLoop(all.size(), task -> enqueue(queue, task), node, simulation.events()));
    }
    raftLoop = new SimLoop(all.size(), threads.loop(), node, simulation.events());
    all.add(raftLoop);
  }

  /** How many client loops each process of a run has, beside its raft loop. */
  static int clientLoopCount(Simulation simulation) {
    int drawn = new SimRandom(~simulation.seed()).below(CLIENT_LOOP_COUNTS.length);
    return simulation.plan().hasClientLoop() ? CLIENT_LOOP_COUNTS[drawn] : 0;
  }

  private void enqueue(ArrayDeque<Runnable> queue, Runnable task) {
    if (queue.isEmpty()) {
      busyQueues.add(queue);
    }
    queue.addLast(task);
    clientThread.execute(this::runAny);
  }

  /** Each loop keeps the order of its own tasks, and the seed decides which loop goes next. */
  private void runAny() {
    int position = random.below(busyQueues.size());
    ArrayDeque<Runnable> queue = busyQueues.get(position);
    Runnable task = queue.removeFirst();
    if (queue.isEmpty()) {
      busyQueues.remove(position);
    }
    task.run();
  }

  /** Gives each loop its dispatcher and its forwarder. */
  void attach(LoopContext.Shared shared, Function<SimLoop, ForwardTransport> links, long seed) {
    SimRandom origins = new SimRandom(seed);
    for (SimLoop loop : all) {
      loop.attach(new LoopContext(shared, loop, links.apply(loop), origins.nextLong()));
    }
  }

  SimLoop raftLoop() {
    return raftLoop;
  }

  /** The loop for a new connection. As in Netty, the loops take turns. */
  SimLoop nextForClient() {
    return all.get(acceptedCount++ % Math.max(1, all.size() - 1));
  }

  void tick() {
    all.forEach(loop -> loop.execute(loop.context()::tick));
  }

  boolean needsTicks() {
    for (SimLoop loop : all) {
      if (loop.context().needsTicks()) {
        return true;
      }
    }
    return false;
  }

  /** Whether every dispatcher has answered all its commands and released their bytes. */
  boolean isIdle() {
    return all.stream().allMatch(loop -> loop.context().dispatcher().isIdle());
  }
}
