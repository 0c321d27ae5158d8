package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.Input;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tick takes one nanosecond here. */
class TickerTest {
  private final List<Host> hosts = new ArrayList<>();
  private RigCluster cluster = new RigCluster(1);
  private long now;

  @Test
  @Tag("long")
  void sleepChangesNeitherMessagesNorStatusNorTheirTimes() {
    for (int seed = 0; seed < 12; seed++) {
      List<Object> awake = trace(seed, 0);
      int allTicks = tickCount();

      assertThat(trace(seed, Integer.MAX_VALUE)).as("seed " + seed).isEqualTo(awake);
      assertThat(tickCount()).isLessThan(allTicks);
    }
  }

  @Test
  void nodeAloneSleepsUntilItGainsAPeer() {
    start(1, Integer.MAX_VALUE);
    pass(950);
    assertThat(tickCount()).isEqualTo(10);

    Member peer = new Member(new NodeId(2), "host2", 0, 0, 0, 0);
    cluster.node(1).node().step(new Input.ChangeMembership(new MembershipChange.Add(peer, false)));
    pass(20);

    assertThat(tickCount()).isEqualTo(30);
  }

  @Test
  void newWorkOfTheHostShortensTheSleep() {
    start(1, Integer.MAX_VALUE);
    pass(20);

    hosts.get(0).idleTicks = 29;
    pass(11);

    assertThat(hosts.get(0).counts).containsExactly(1, 30);
  }

  @Test
  void pauseOfAllNodesCausesNoElection() {
    start(3, Integer.MAX_VALUE);
    pass(20);
    List<Message> messages = new ArrayList<>();
    cluster.onDelivery = messages::add;

    now += 1000;
    pass(20);

    assertThat(messages).isNotEmpty().noneMatch(Message.RequestVote.class::isInstance);
  }

  private List<Object> trace(int seed, int idleTicks) {
    start(seed % 4 == 0 ? 1 : 3, idleTicks);
    List<Object> trace = new ArrayList<>();
    cluster.onDelivery =
        message -> {
          if (!(message instanceof Message.StateDigest)) {
            trace.add(message.getClass());
          }
        };
    Random random = new Random(seed);
    for (int i = 0; i < 2000; i++) {
      int number = 1 + random.nextInt(hosts.size());
      RaftNode node = cluster.node(number).node();
      switch (random.nextInt(150)) {
        case 0 -> cluster.cutOff(number);
        case 1, 2 -> cluster.heal();
        case 3 -> cluster.stall(number);
        case 4, 5, 6, 7 -> cluster.endStall(number);
        case 8 -> node.transferLeadership(null);
        case 9 -> node.connectionRefused(new NodeId(number % 3 + 1));
        case 10, 11, 12 -> node.propose(new NodeRig.TestProposal());
        default -> {}
      }
      pass(1);
      trace.add(node.status());
    }
    return trace;
  }

  private void start(int nodeCount, int idleTicks) {
    cluster = new RigCluster(nodeCount);
    cluster.leader();
    hosts.clear();
    for (int number = 1; number <= nodeCount; number++) {
      hosts.add(new Host(cluster.node(number).node(), idleTicks));
    }
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      cluster.runOn();
      hosts.forEach(host -> host.ticker.review());
      now++;
      hosts.stream().filter(host -> host.dueNanos <= now).forEach(host -> host.task.run());
    }
  }

  private int tickCount() {
    return hosts.stream().mapToInt(host -> host.counts.size()).sum();
  }

  private final class Host implements Ticker.Host {
    final List<Integer> counts = new ArrayList<>();
    final Ticker ticker;
    int idleTicks;
    long dueNanos;
    Runnable task = () -> {};

    Host(RaftNode node, int idleTicks) {
      this.idleTicks = idleTicks;
      ticker = new Ticker(node, 1, this);
      ticker.start();
    }

    @Override
    public long monotonicNanos() {
      return now;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable next) {
      dueNanos = now + delayNanos;
      task = next;
      return () -> dueNanos = Long.MAX_VALUE;
    }

    @Override
    public int idleTicks() {
      return idleTicks;
    }

    @Override
    public void tick(int count) {
      counts.add(count);
    }
  }
}
