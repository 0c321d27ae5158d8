package heartwood.server.admin.fault;

import heartwood.server.net.peer.PeerFaults;
import heartwood.server.report.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failures that this node can cause, by name. Thread-safe. */
public final class Faults {
  private static final Logger logger = LoggerFactory.getLogger(Faults.class);

  /** A longer delay would look like a network partition. */
  private static final int MAX_DELAY_MILLIS = 10_000;

  private final boolean isOn;
  private final String self;
  private final PeerFaults peers;
  private final Runnable election;
  private volatile Map<String, IntConsumer> processes = Map.of();
  private volatile Consumer<String> listener = event -> {};

  /**
   * @param isOn whether failures may be caused at all
   * @param election makes this node ask for votes at once
   */
  public Faults(boolean isOn, String self, PeerFaults peers, Runnable election) {
    this.isOn = isOn;
    this.self = self;
    this.peers = peers;
    this.election = election;
  }

  /**
   * Adds failures of whole nodes. This node cannot know how nodes are started.
   *
   * @param offered actions such as {@code kill} and {@code restart}, which get a node's number and
   *     may block
   */
  public void offer(Map<String, IntConsumer> offered) {
    processes = Map.copyOf(offered);
  }

  /** Calls the listener with a sentence about each failure. */
  public void onFault(Consumer<String> newListener) {
    listener = newListener;
  }

  /** The faults that this node offers and those in effect; null if fault injection is off. */
  public NodeReport.@Nullable Faults present() {
    return isOn
        ? new NodeReport.Faults(List.copyOf(all().keySet()), peers.isCut(), peers.delayMillis())
        : null;
  }

  private Map<String, IntConsumer> all() {
    Map<String, IntConsumer> all = new TreeMap<>(processes);
    all.put("cut", ignored -> peers.setCut(true));
    all.put("reconnect", ignored -> peers.setCut(false));
    all.put("delay", peers::setDelayMillis);
    all.put("elect", ignored -> election.run());
    return all;
  }

  /**
   * Causes a failure, and returns when it has happened.
   *
   * @param number the node's number for failures of whole nodes, milliseconds for {@code delay}
   * @throws IllegalArgumentException if there is no such failure or the number does not fit
   * @throws RuntimeException if it could not be caused
   */
  public void cause(String name, int number) {
    IntConsumer action = isOn ? all().get(name) : null;
    if (action == null) {
      throw new IllegalArgumentException(
          "Unknown fault. This node offers: " + String.join(", ", all().keySet()) + ".");
    }
    if (name.equals("delay") && (number < 0 || number > MAX_DELAY_MILLIS)) {
      throw new IllegalArgumentException("millis must be 0 to " + MAX_DELAY_MILLIS + ".");
    }
    String event = event(name, number);
    logger.warn("fault injected on request fault=\"{}\"", event);
    listener.accept(event);
    action.accept(number);
  }

  private String event(String name, int number) {
    return switch (name) {
      case "kill" -> "n" + number + " is killed";
      case "pause" -> "n" + number + " is paused";
      case "restart" -> "n" + number + " is started again";
      case "cut" -> self + " is cut off from the others";
      case "reconnect" -> self + " is connected to the others again";
      case "delay" ->
          number == 0
              ? self + " sends without a delay again"
              : self + " sends everything " + number + " ms late";
      default -> self + " asks for votes";
    };
  }
}
