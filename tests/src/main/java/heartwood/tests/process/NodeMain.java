package heartwood.tests.process;

import heartwood.server.threads.Daemons;
import heartwood.tools.Main;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * A node as a process of a rig: {@code heartwood server} with these flags. When the process that
 * started it ends, for whatever reason, its standard input is closed, and this process ends too.
 */
public final class NodeMain {
  private static final int ORPHANED = 99;

  private NodeMain() {}

  /** Runs until a signal stops the node or it fails. */
  public static void main(String[] flags) {
    Daemons.start("parent", NodeMain::endWithParent);
    Main.main(Stream.concat(Stream.of("server"), Stream.of(flags)).toArray(String[]::new));
  }

  private static void endWithParent() {
    try {
      while (System.in.read() >= 0) {
        // The parent never writes to standard input.
      }
    } catch (IOException e) {
      // Treated like the end of the input.
    }
    Runtime.getRuntime().halt(ORPHANED);
  }
}
