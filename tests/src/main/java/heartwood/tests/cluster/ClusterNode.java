package heartwood.tests.cluster;

import heartwood.raft.message.NodeId;
import heartwood.server.NodeControl;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A node of a {@link LocalCluster}, running or not. One thread starts and ends it, and any thread
 * may ask it.
 */
sealed interface ClusterNode permits JvmNode, NodeProcess {
  /**
   * A process is still starting when this returns. A node in this JVM throws if it cannot start.
   */
  void start(List<String> flags);

  /** Stops the node as an operator does, and waits for its end. */
  void stop();

  /** Ends the node as {@code kill -9} does, and waits for its end. */
  void kill();

  void setPaused(boolean isPaused);

  /** Whether it was started, and is neither ended nor paused. */
  boolean isRunning();

  /** The exit code if it has ended by itself since its last start, or null. */
  @Nullable Integer exitCode();

  /** What it has logged in all its runs. */
  String log();

  /**
   * The result of {@link #answer} in the node's JVM. It needs no password, and counts in no
   * statistics.
   */
  String ask(String request);

  /**
   * @param leader the leader that the node knows, or 0
   */
  record State(boolean isUp, long term, int leader, boolean hasVersion, long ticks) {
    static final State DOWN = new State(false, 0, 0, false, 0);
  }

  default State state() {
    String[] words = ask("state").split(" ", -1);
    return words.length == 1
        ? State.DOWN
        : new State(
            true,
            Long.parseLong(words[0]),
            Integer.parseInt(words[1]),
            Boolean.parseBoolean(words[2]),
            Long.parseLong(words[3]));
  }

  /** Runs a request. The answer is empty for an action, and while the node is not up. */
  static String answer(@Nullable NodeControl node, String request) {
    if (node == null || node.node().hasFailed()) {
      return "";
    }
    String[] words = request.split(" ", -1);
    try {
      switch (words[0]) {
        case "state" -> {
          return node.term()
              + " "
              + node.knownLeader()
              + " "
              + node.hasVersion()
              + " "
              + node.tickCount();
        }
        case "reaches" -> {
          return "" + node.isConnectedTo(new NodeId(Integer.parseInt(words[1])));
        }
        case "may-hand-over" -> {
          return "" + node.mayHandOverBacklog();
        }
        case "campaign" -> node.campaign();
        case "error" ->
            node.raftLoop()
                .execute(() -> LoggerFactory.getLogger(ClusterNode.class).error("planted error"));
        case "gossip" -> node.sendGossip();
        default -> throw new IllegalArgumentException(request);
      }
    } catch (RejectedExecutionException e) {
      // The node is stopping.
    }
    return "";
  }
}
