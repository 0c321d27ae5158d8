package heartwood.server.net.forward;

import io.netty.buffer.CompositeByteBuf;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Passes the leader's replies to one client, in order. Confined to the client's event loop.
 *
 * <p>The leader may answer before this node has applied a write. That matters if this node derives
 * something from the write, such as an invalidation or a setting. Such a reply is held until this
 * node has caught up, and later replies wait behind it.
 *
 * <p>The node catches up with a read index. It could not simply wait for the write's revision,
 * because an idle leader sends its commit index only with the next heartbeat.
 */
final class HeldReplies {
  private final ReplyReceiver client;
  private final Executor loop;
  private final Executor afterCatchUp;
  private final Runnable onReleased;
  private final ArrayDeque<Run> held = new ArrayDeque<>(0);

  /** The replies to one or more commands. */
  private static final class Run {
    final Runnable delivery;
    boolean isDue;

    Run(Runnable delivery) {
      this.delivery = delivery;
    }
  }

  /**
   * @param afterCatchUp runs a task, on any thread, when this node has applied what is committed
   * @param onReleased called after held replies were passed on
   */
  HeldReplies(ReplyReceiver client, Executor loop, Executor afterCatchUp, Runnable onReleased) {
    this.client = client;
    this.loop = loop;
    this.afterCatchUp = afterCatchUp;
    this.onReleased = onReleased;
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /**
   * Takes the replies to the next commands.
   *
   * @param ends where each reply ends
   * @param mustCatchUp whether this node must apply the commands first
   */
  void add(byte[] bytes, int[] ends, boolean mustCatchUp) {
    client.onArrived(bytes.length);
    if (!mustCatchUp && held.isEmpty()) {
      client.deliver(bytes, ends, 0, ends.length);
    } else {
      hold(new Run(() -> client.deliver(bytes, ends, 0, ends.length)), mustCatchUp);
    }
  }

  /** The same for one large reply, which the client releases. */
  void add(CompositeByteBuf large, boolean mustCatchUp) {
    client.onArrived(large.readableBytes());
    hold(new Run(() -> client.deliver(large)), mustCatchUp);
    deliverDue();
  }

  /** Runs an action once the earlier replies are passed on, and before the later ones. */
  void add(Runnable action) {
    hold(new Run(action), false);
    deliverDue();
  }

  private void hold(Run run, boolean mustCatchUp) {
    run.isDue = !mustCatchUp;
    held.addLast(run);
    if (mustCatchUp) {
      // The apply thread has queued the write's invalidations for this loop before this task.
      afterCatchUp.execute(() -> loop.execute(() -> release(run)));
    }
  }

  private void release(Run run) {
    run.isDue = true;
    deliverDue();
    onReleased.run();
  }

  private void deliverDue() {
    while (!held.isEmpty() && held.getFirst().isDue) {
      held.removeFirst().delivery.run();
    }
  }
}
