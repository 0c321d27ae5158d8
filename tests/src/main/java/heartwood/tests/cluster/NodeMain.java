package heartwood.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.NodeControl;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code heartwood server} for a {@link NodeProcess}. It takes requests on its standard input,
 * answers on its standard output, and logs to its standard error. When its parent ends, the input
 * closes, and this process ends too.
 */
public final class NodeMain {
  /** By name, because the tests of the server compile this class without the tools. */
  static final String TOOLS_MAIN = "heartwood.tools.Main";

  /** Tells an answer from a message of the JVM. */
  static final String ANSWER = "answer ";

  private static final int ORPHANED = 99;

  private NodeMain() {}

  /** Where the class file of {@link #TOOLS_MAIN} is, or null. */
  static @Nullable URL toolsMain() {
    return ClassLoader.getSystemResource(TOOLS_MAIN.replace('.', '/') + ".class");
  }

  /** Runs until a signal stops the node or it fails. */
  public static void main(String[] flags) throws ReflectiveOperationException {
    PrintStream answers = System.out;
    System.setOut(new StallingOutput());
    Daemons.start("parent", () -> serve(answers));
    Object arguments = Stream.concat(Stream.of("server"), Stream.of(flags)).toArray(String[]::new);
    Class.forName(TOOLS_MAIN).getMethod("main", String[].class).invoke(null, arguments);
  }

  private static void serve(PrintStream answers) {
    try {
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(request -> answers.println(ANSWER + answer(request)));
    } finally {
      Runtime.getRuntime().halt(ORPHANED);
    }
  }

  /** A stall delays all nodes of a JVM, so only a node that has a process can get one. */
  private static String answer(String request) {
    String[] words = request.split(" ", -1);
    if (words[0].equals("stall")) {
      Stall.valueOf(words[1]).setMillis(Long.parseLong(words[2]));
      return "";
    }
    return ClusterNode.answer(NodeControl.OF_PROCESS.get(), request);
  }

  private static final class StallingOutput extends PrintStream {
    StallingOutput() {
      super(System.err, true, StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      Stall.OUTPUT.pass();
      super.write(bytes, offset, length);
    }
  }
}
