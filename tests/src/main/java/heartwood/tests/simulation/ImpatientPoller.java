package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;

/**
 * Polls an empty queue or releases a free lock at the leader, and times out. Only then does another
 * client add a job or take the lock, which must still be there afterwards. Confined to the
 * simulation.
 *
 * <p>After a timeout, redis-py and go-redis close their connection. Lettuce and ioredis ignore the
 * reply, and keep sending on the same connection.
 */
final class ImpatientPoller extends SimClient {
  private final KeyspaceWorkload workload;
  private int roundCount;

  ImpatientPoller(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    this.workload = workload;
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    events.schedule(20_000 + random.skewedUpTo(400_000), this::ask);
    LeaderTerm leader = LeaderTerm.find(simulation, workload);
    if (leader != null) {
      new Round(leader, "polled" + ++roundCount).begin();
    }
  }

  private final class Round {
    private final LeaderTerm leader;
    private final String key;
    private final boolean isQueue = random.chance(0.5);
    private final CallbackSession poller;
    private final CallbackSession owner;

    Round(LeaderTerm leader, String key) {
      this.leader = leader;
      this.key = key;
      poller = new CallbackSession(simulation, workload, leader.process());
      owner = new CallbackSession(simulation, workload, leader.process());
    }

    void begin() {
      owner.send(reply -> {}, "EXISTS", key); // The poll's round then waits for this one.
      events.schedule(random.between(1, 300), this::poll);
      events.schedule(600_000, poller.connection::close);
      events.schedule(600_000, owner.connection::close);
    }

    private void poll() {
      poller.send(reply -> {}, isQueue ? "RPOP" : "DEL", key);
      events.schedule(random.skewedUpTo(1000), this::timeOut);
    }

    private void timeOut() {
      if (random.chance(0.5)) {
        poller.send(reply -> {}, random.chance(0.5) ? "EXISTS" : isQueue ? "RPOP" : "DEL", key);
      }
      events.schedule(random.between(1, 300), this::maybeWrite);
    }

    /** A poll that the leader has not read yet may run at any time, as in Redis. */
    private void maybeWrite() {
      if (!poller.isInFlight()) {
        return;
      }
      if (random.chance(0.5)) {
        poller.connection.close();
      }
      String[] write =
          isQueue ? new String[] {"LPUSH", key, "job"} : new String[] {"SET", key, "mine", "NX"};
      owner.send(
          reply -> {
            if (!reply.startsWith("-")) {
              events.schedule(random.skewedUpTo(100_000), this::check);
            }
          },
          write);
    }

    private void check() {
      owner.send(
          reply -> {
            if (reply.startsWith(":") && leader.isCurrent() && sharesALoop()) {
              simulation.coverage().hit("poller: timed out");
              require(reply.equals(":1"), () -> "late no-op: an older poll has removed " + key);
            }
          },
          "UNLINK",
          key);
    }

    /** Two loops keep no order between their connections, as in Redis with I/O threads. */
    private boolean sharesALoop() {
      return poller.connection.loop() == owner.connection.loop();
    }
  }
}
