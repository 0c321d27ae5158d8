package heartwood.simulation;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trace of a run: a hash of all events, to compare two runs, and the last lines as text. Lines
 * are formatted only when they are read. Confined to the simulation.
 */
public final class Trace {
  private static final int KEPT_LINES = 60;

  private record Line(long atMicros, int node, String what, Object detail) {
    @Override
    public String toString() {
      String time = String.valueOf(atMicros);
      String indent = " ".repeat(Math.max(0, 10 - time.length()));
      return indent + time + " us  n" + node + " " + what + " " + detail;
    }
  }

  private final EventQueue events;
  private final @Nullable PrintStream out;
  private final Line[] last = new Line[KEPT_LINES];
  private long lineCount;
  private long hash;

  /**
   * @param out receives every line at once; null for none
   */
  public Trace(EventQueue events, @Nullable PrintStream out) {
    this.events = events;
    this.out = out;
  }

  /**
   * @param detailHash the same in every JVM and in a browser: never the hash of an enum, an array
   *     or a record
   */
  public void add(int node, String what, Object detail, long detailHash) {
    mix(events.nowMicros());
    mix(node);
    mix(what.hashCode());
    mix(detailHash);
    Line line = new Line(events.nowMicros(), node, what, detail);
    last[(int) (lineCount++ % KEPT_LINES)] = line;
    if (out != null) {
      out.println(line);
    }
  }

  private void mix(long value) {
    hash = (hash ^ value) * 0x9E3779B97F4A7C15L;
    hash ^= hash >>> 32;
  }

  public long hash() {
    return hash;
  }

  public List<String> lastLines() {
    List<String> lines = new ArrayList<>();
    for (long i = Math.max(0, lineCount - KEPT_LINES); i < lineCount; i++) {
      lines.add(last[(int) (i % KEPT_LINES)].toString());
    }
    return lines;
  }
}
