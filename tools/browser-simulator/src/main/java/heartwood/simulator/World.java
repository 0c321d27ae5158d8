package heartwood.simulator;

import heartwood.raft.core.Input;
import heartwood.raft.core.SplitMix64;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates five nodes and the network between them, one millisecond at a time. Messages take
 * longer than in a real network, so that the user can see them. Confined to the page.
 */
final class World {
  static final int NODES = 5;

  /** The length of a Raft tick. Each node ticks at a different millisecond. */
  static final int TICK_MILLIS = 10;

  private static final int DELAY_MILLIS = 11;
  private static final int SNAPSHOT_MILLIS = 30;

  private final SplitMix64 random;
  private final List<PlayNode> nodes = new ArrayList<>();
  private List<Flight> flights = new ArrayList<>();

  /** The events since the page last asked for the state. */
  private final List<Fact> facts = new ArrayList<>();

  private long nowMillis;

  /** A bit mask of the nodes on one side of the partition; 0 if there is no partition. */
  private int wall;

  private int lossPercent;
  private int extraMillis;
  private long lastReadId;
  private @Nullable Fact reply;
  private boolean hasHappened;

  World(long seed) {
    random = new SplitMix64(seed);
    List<Member> members = new ArrayList<>();
    for (int number = 1; number <= NODES; number++) {
      NodeId id = new NodeId(number);
      members.add(new Member(id, id.toString(), 0, 0, 0, 0));
    }
    Configuration configuration = Configuration.of(members);
    for (int number = 1; number <= NODES; number++) {
      nodes.add(new PlayNode(this, number, configuration));
    }
    nodes.forEach(PlayNode::start);
  }

  private PlayNode node(int number) {
    return nodes.get(number - 1);
  }

  long nextLong() {
    return random.nextLong();
  }

  // ---- Time ----

  /**
   * Advances time by one millisecond. Returns whether a message arrived or an event was reported.
   */
  boolean tick() {
    hasHappened = false;
    nowMillis++;
    List<Flight> due = new ArrayList<>();
    List<Flight> later = new ArrayList<>();
    flights.forEach(flight -> (flight.dueMillis() <= nowMillis ? due : later).add(flight));
    flights = later;
    due.forEach(this::arrive);
    for (int number = 1; number <= NODES; number++) {
      if (millisSinceTick(number) == 0 && node(number).isUp()) {
        node(number).run(new Input.Tick());
      }
    }
    return hasHappened;
  }

  private int millisSinceTick(int number) {
    return Math.floorMod(nowMillis - 2L * number + 1, TICK_MILLIS);
  }

  private void arrive(Flight flight) {
    if (isParted(flight.from(), flight.to()) || !node(flight.to()).isUp()) {
      return;
    }
    hasHappened = true;
    Message message = flight.message();
    if (message != null) {
      node(flight.to()).receive(flight.from(), message);
    } else if (flight.snapshot() != null) {
      node(flight.to()).install(flight.snapshot());
    }
  }

  // ---- The network ----

  void send(int from, int to, Message message) {
    fly(from, to, DELAY_MILLIS, message.term(), message, null);
  }

  /** Pulls a snapshot from another node. The page draws the transfer but not the request. */
  void pull(int to, SnapshotId wanted) {
    int from = wanted.node().number();
    boolean isUnderWay =
        flights.stream().anyMatch(flight -> flight.to() == to && flight.snapshot() != null);
    if (!isUnderWay && node(from).isUp()) {
      fly(from, to, SNAPSHOT_MILLIS, node(from).term(), null, node(from).snapshot());
    }
  }

  private void fly(
      int from,
      int to,
      int millis,
      long term,
      @Nullable Message message,
      @Nullable PlaySnapshot snapshot) {
    int apart = Math.abs(from - to);
    int way = millis + (apart == 1 || apart == NODES - 1 ? 0 : 3) + random.nextInt(2) + extraMillis;
    if (random.nextInt(100) >= lossPercent) {
      flights.add(new Flight(from, to, nowMillis, nowMillis + way, term, message, snapshot));
    }
  }

  private boolean isParted(int one, int other) {
    return (wall >> one & 1) != (wall >> other & 1);
  }

  // ---- Actions of the user or a scripted scene ----

  // A scene may ask for what the user has done already. That changes nothing, and is no event.

  void stop(int number) {
    if (!node(number).isUp()) {
      return;
    }
    boolean led = node(number).isLeader();
    node(number).stop();
    tell("stopped", number, node(number).term(), led ? "leader" : null, 0);
  }

  void start(int number) {
    if (node(number).isUp()) {
      return;
    }
    tell("started", number, node(number).term(), null, 0);
    node(number).start();
  }

  /** Cuts the nodes in this bit mask off from the others; 0 heals the partition. */
  void cut(int side) {
    if (wall == side) {
      return;
    }
    wall = side;
    tell(side == 0 ? "healed" : "cut", 0, 0, null, side);
  }

  void disturb(int newLossPercent, int newExtraMillis) {
    lossPercent = newLossPercent;
    extraMillis = newExtraMillis;
  }

  void put(int number, Write write) {
    reply = null;
    PlayNode node = node(number);
    if (node.isLeader()) {
      tell("proposed", number, node.term(), write.describe(), 0);
    }
    node.put(write);
  }

  void get(int number, String key) {
    reply = null;
    node(number).get(++lastReadId, key);
  }

  void transfer(int to) {
    for (PlayNode node : nodes) {
      if (node.isLeader()) {
        node.run(new Input.TransferLeadership(new NodeId(to)));
      }
    }
  }

  void compact() {
    nodes.forEach(PlayNode::compact);
  }

  // ---- Reporting to the page ----

  void tell(String what, int node, long term, @Nullable String detail, int who) {
    hasHappened = true;
    facts.add(new Fact(nowMillis, what, node, term, detail, who));
  }

  void reply(String what, int node, @Nullable String detail) {
    hasHappened = true;
    reply = new Fact(nowMillis, what, node, 0, detail, 0);
  }

  int holdersOf(long index, LogEntry entry) {
    int holders = 0;
    for (int number = 1; number <= NODES; number++) {
      holders |= node(number).holds(index, entry.term()) ? 1 << number : 0;
    }
    return holders;
  }

  /** Returns the state to draw and the events since the last call, as JSON. */
  String describe() {
    Json json = new Json().open(null, '{').put("now", nowMillis).put("wall", wall);
    json.open("nodes", '[');
    for (int number = 1; number <= NODES; number++) {
      node(number).write(json, millisSinceTick(number));
    }
    json.close(']').open("messages", '[');
    flights.forEach(flight -> flight.write(json));
    json.close(']').open("facts", '[');
    facts.forEach(fact -> fact.write(json));
    facts.clear();
    json.close(']').open("reply", '[');
    if (reply != null) {
      reply.write(json);
    }
    return json.close(']').close('}').toString();
  }
}
