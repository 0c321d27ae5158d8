package heartwood.tests.process;

import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import heartwood.tools.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * A node as a process of a rig: {@code heartwood server} with these flags. When the process that
 * started it ends, for whatever reason, its standard input is closed, and this process ends too.
 * Until then, pairs of lines on that input set a {@link Stall} and its milliseconds.
 */
public final class NodeMain {
  private static final int ORPHANED = 99;

  private NodeMain() {}

  /** Runs until a signal stops the node or it fails. */
  public static void main(String[] flags) {
    System.setOut(new StallingOutput());
    Daemons.start("parent", NodeMain::endWithParent);
    Main.main(Stream.concat(Stream.of("server"), Stream.of(flags)).toArray(String[]::new));
  }

  private static void endWithParent() {
    try {
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String place = lines.readLine(); place != null; place = lines.readLine()) {
        Stall.valueOf(place).setMillis(Long.parseLong(lines.readLine()));
      }
    } catch (IOException e) {
      // Treated like the end of the input.
    }
    Runtime.getRuntime().halt(ORPHANED);
  }

  private static final class StallingOutput extends PrintStream {
    StallingOutput() {
      super(System.out, true, StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      Stall.OUTPUT.pass();
      super.write(bytes, offset, length);
    }
  }
}
