package heartwood.tests.simulation;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.net.connection.ForwardServer;
import heartwood.server.net.connection.ReplyLink;
import heartwood.simulation.SimRandom;
import heartwood.simulation.Simulation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection over which a follower forwards commands. Like TCP, it keeps the order, stalls
 * while the network is cut, and may break. Each end notices a break in its own time, so the leader
 * may read commands after the follower has given them up. Confined to the simulation.
 */
final class SimWire implements ReplyLink {
  private static final long STALL_MICROS = 20_000;
  private static final double LONG_DELAY_CHANCE = 0.05;

  private final Simulation simulation;
  private final SimRandom random;
  private final KeyspaceProcess follower;
  private final SimLoop followerLoop;
  private final SimLoop leaderLoop;
  private final Consumer<ByteBuffer> onReplies;
  private final Consumer<SimWire> onBroken;
  private final Direction commands;
  private final Direction replies;
  private final ForwardServer server;
  private boolean isBroken;
  private boolean isOpenAtLeader = true;
  private boolean isOpenAtFollower = true;

  /** The callbacks run on the follower's loop. The leader's end is on its raft loop. */
  SimWire(
      Simulation simulation,
      KeyspaceProcess follower,
      SimLoop followerLoop,
      KeyspaceProcess leader,
      Consumer<ByteBuffer> onReplies,
      Consumer<SimWire> onBroken) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.follower = follower;
    this.followerLoop = followerLoop;
    this.leaderLoop = leader.loops().raftLoop();
    this.onReplies = onReplies;
    this.onBroken = onBroken;
    this.commands = new Direction(follower, leader, leaderLoop, () -> isOpenAtLeader);
    this.replies = new Direction(leader, follower, followerLoop, () -> isOpenAtFollower);
    this.server =
        new ForwardServer(follower.id(), this, leaderLoop.context(), leader.engine().table());
  }

  @Override
  public boolean isOpen() {
    return isOpenAtLeader;
  }

  @Override
  public String address() {
    return follower.name() + ":16379";
  }

  @Nullable DispatchedClient client(long id) {
    return server.clients().stream().filter(each -> each.id() == id).findAny().orElse(null);
  }

  boolean hasWaitingClient() {
    return server.clients().stream().anyMatch(c -> !c.isGone() && c.isWaitingForElements());
  }

  /** Runs an action at the follower when the leader's welcome arrives. */
  void welcome(Runnable onArrival) {
    replies.send(onArrival);
  }

  void sendCommands(ByteBuffer body) {
    ByteBuffer copy = ByteBuffer.allocate(body.remaining()).put(body).flip();
    commands.send(() -> server.onCommands(copy));
  }

  @Override
  public void send(ByteBuf records, @Nullable ByteBuf tail, Runnable onDone) {
    ByteBuf frame = tail == null ? records.copy() : Unpooled.copiedBuffer(records, tail);
    replies.send(() -> onReplies.accept(frame.nioBuffer()));
    onDone.run();
  }

  /** Closes the leader's end. */
  @Override
  public void close() {
    isOpenAtLeader = false;
    breakOff();
  }

  void closeAtFollower() {
    isOpenAtFollower = false;
    breakOff();
  }

  /** Nothing more enters the wire. What is in it may still arrive, until each end notices. */
  void breakOff() {
    if (isBroken) {
      return;
    }
    isBroken = true;
    commands.maybeDropRest();
    replies.maybeDropRest();
    later(
        leaderLoop,
        random.skewedUpTo(1_000_000),
        () -> {
          isOpenAtLeader = false;
          server.onClosed();
        });
    later(
        followerLoop,
        random.skewedUpTo(random.chance(0.2) ? 2_000_000 : 5_000),
        () -> {
          if (isOpenAtFollower) {
            isOpenAtFollower = false;
            onBroken.accept(this);
          }
        });
  }

  private void later(SimLoop loop, long delayMicros, Runnable task) {
    simulation.events().schedule(delayMicros, () -> loop.execute(task));
  }

  /** The frames in one direction. */
  private final class Direction {
    private final KeyspaceProcess from;
    private final KeyspaceProcess to;
    private final SimLoop reader;
    private final BooleanSupplier isRead;
    private final ArrayDeque<Runnable> frames = new ArrayDeque<>();
    private boolean isScheduled;

    Direction(KeyspaceProcess from, KeyspaceProcess to, SimLoop reader, BooleanSupplier isRead) {
      this.from = from;
      this.to = to;
      this.reader = reader;
      this.isRead = isRead;
    }

    void send(Runnable onArrival) {
      if (simulation.oneWayMicros() > 0) {
        simulation.events().schedule(simulation.oneWayMicros(), () -> enter(onArrival));
      } else {
        enter(onArrival);
      }
    }

    private void enter(Runnable onArrival) {
      if (!isBroken) {
        frames.addLast(onArrival);
        boolean isLate = !simulation.isCalm() && random.chance(LONG_DELAY_CHANCE);
        schedule(50 + random.skewedUpTo(isLate ? 200_000 : 500));
      }
    }

    void maybeDropRest() {
      if (random.chance(0.5)) {
        frames.clear();
      }
    }

    private void schedule(long delayMicros) {
      if (!isScheduled) {
        isScheduled = true;
        simulation.events().schedule(delayMicros, this::arrive);
      }
    }

    private void arrive() {
      isScheduled = false;
      if (frames.isEmpty() || !isRead.getAsBoolean()) {
        return;
      }
      if (simulation.isBlocked(from.id(), to.id())) {
        schedule(STALL_MICROS);
        return;
      }
      while (!frames.isEmpty()) {
        Runnable frame = frames.removeFirst();
        reader.execute(
            () -> {
              if (isRead.getAsBoolean()) {
                frame.run();
              }
            });
      }
    }
  }
}
