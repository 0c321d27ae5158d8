package heartwood.simulator;

import heartwood.simulation.RegisterWorkload;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.teavm.jso.JSExport;

/**
 * The API that the web page calls to control an interactive cluster and to run seeded simulations.
 * Confined to the page.
 */
public final class Browser {
  private static World world = new World(1);

  private Browser() {}

  /** Creates a new world. Repeating the seed and the calls that follow reproduces it exactly. */
  @JSExport
  public static void begin(int seed) {
    world = new World(seed);
  }

  /** Advances time by one millisecond. Returns whether anything happened. */
  @JSExport
  public static boolean tick() {
    return world.tick();
  }

  /** Returns the state to draw and the events since the last call, as JSON. */
  @JSExport
  public static String state() {
    return world.describe();
  }

  @JSExport
  public static void stop(int node) {
    world.stop(node);
  }

  @JSExport
  public static void start(int node) {
    world.start(node);
  }

  /**
   * Cuts a set of nodes off from the others. Bit n of the mask selects node n; 0 heals the
   * partition.
   */
  @JSExport
  public static void cut(int side) {
    world.cut(side);
  }

  @JSExport
  public static void disturb(int lossPercent, int extraMillis) {
    world.disturb(lossPercent, extraMillis);
  }

  /** Sends a write to a node. */
  @JSExport
  public static void put(int node, String key, String value) {
    world.put(node, new Write(key, value));
  }

  /** Asks a node for the newest value of a key. */
  @JSExport
  public static void get(int node, String key) {
    world.get(node, key);
  }

  /** Asks the leader to transfer leadership to a node. */
  @JSExport
  public static void transfer(int node) {
    world.transfer(node);
  }

  /** Makes every running node replace its applied log entries with a snapshot. */
  @JSExport
  public static void compact() {
    world.compact();
  }

  /** Runs a seed as {@code heartwood simulate --seed} does in core mode, and returns the result. */
  @JSExport
  public static String run(String seed, int steps) {
    return new Simulation(Long.parseLong(seed), RegisterWorkload.MODE).run(steps).toString();
  }

  /**
   * Like {@link #run}, but returns the whole trace, as {@code --trace} does. The result or the
   * failure comes last.
   */
  @JSExport
  public static String trace(String seed, int steps) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes);
    String end;
    try {
      end = new Simulation(Long.parseLong(seed), RegisterWorkload.MODE, out).run(steps).toString();
    } catch (SimulationFailure failure) {
      end = "FAILED: " + failure.getMessage();
    }
    out.flush();
    return new String(bytes.toByteArray(), StandardCharsets.UTF_8) + end;
  }
}
