package heartwood.engine.command.data;

import heartwood.engine.command.RespChannel;
import heartwood.engine.command.data.CollectionLoad.Case;
import heartwood.engine.command.data.CollectionTemplates.Round;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The CPU time of each case of {@link CollectionLoad} in a running node, beside a running Redis. It
 * prints a Markdown table, and then the rows above ten times Redis. Linux only.
 *
 * <pre>
 *   CollectionCpuTimes NODE_PORT NODE_PID REDIS_PORT REDIS_PID SIZE REGEX GROUP ...
 * </pre>
 *
 * <p>It empties both servers. A figure covers all threads but the JIT compilers, and is the median
 * of the rounds after the churn. Cheap commands are sent in pipelines, because a round trip would
 * hide their cost.
 */
final class CollectionCpuTimes {
  private static final double MAX_RATIO = 10;
  private static final int COMMANDS_A_ROUND = 40;
  private static final int WARM_UP_SIZE = 30_000;
  private static final int BATCH = 500;

  private final List<Measured> servers;
  private final List<String> rowsAbove = new ArrayList<>();

  private CollectionCpuTimes(Measured node, Measured redis) {
    servers = List.of(node, redis);
  }

  public static void main(String[] args) throws IOException {
    try (Measured node = new Measured(args[0], args[1]);
        Measured redis = new Measured(args[2], args[3])) {
      CollectionCpuTimes times = new CollectionCpuTimes(node, redis);
      System.out.printf(
          "Microseconds of CPU time at %s elements.%n%n"
              + "| data | command | node | Redis | ratio |%n|---|---|---|---|---|%n",
          args[4]);
      for (CollectionLoad load : CollectionLoad.values()) {
        List<Case> cases = load.cases(args[5]);
        if (Stream.of(args).skip(6).anyMatch(load.group::equals) && !cases.isEmpty()) {
          times.run(load, cases, Integer.parseInt(args[4]));
        }
      }
      System.out.printf(
          "%n%d rows are above %.0f times Redis.%n", times.rowsAbove.size(), MAX_RATIO);
      times.rowsAbove.forEach(System.out::println);
    }
  }

  private void run(CollectionLoad load, List<Case> cases, int size) throws IOException {
    CollectionTemplates templates = fill(load, WARM_UP_SIZE);
    for (int round = 0; round < 10; round++) {
      for (Case each : cases) {
        time(templates, each, 200);
      }
    }
    templates = fill(load, size);
    sendToBoth(templates.churn(load));
    for (Case each : cases) {
      int rounds = each.growth().isCheap() ? 9 : 5;
      double[] ours = new double[rounds];
      double[] theirs = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        double[] micros = time(templates, each, COMMANDS_A_ROUND);
        ours[round] = micros[0];
        theirs[round] = micros[1];
      }
      report(load, each, median(ours), median(theirs));
    }
  }

  private CollectionTemplates fill(CollectionLoad load, int size) throws IOException {
    sendToBoth(Stream.concat(Stream.of("FLUSHALL"), load.fill(size)).toList());
    return new CollectionTemplates(size);
  }

  private void sendToBoth(List<String> lines) throws IOException {
    for (Measured server : servers) {
      for (int from = 0; from < lines.size(); from += BATCH) {
        server.send(lines.subList(from, Math.min(lines.size(), from + BATCH)));
      }
    }
  }

  /** The mean microseconds of a command in each server. */
  private double[] time(CollectionTemplates templates, Case of, int countIfCheap)
      throws IOException {
    Round round = templates.round(of, of.growth().isCheap() ? countIfCheap : 1);
    sendToBoth(round.preparation());
    double[] micros = new double[servers.size()];
    for (int i = 0; i < micros.length; i++) {
      Measured server = servers.get(i);
      long before = server.cpuNanos();
      server.send(round.commands());
      micros[i] = (server.cpuNanos() - before) / 1e3 / round.commands().size();
    }
    return micros;
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private void report(CollectionLoad load, Case of, double ours, double theirs) {
    String row =
        String.format(
            Locale.ROOT,
            "| %s | `%s` | %,.1f | %,.1f | %.1f |",
            load.group,
            of.command(),
            ours,
            theirs,
            ours / theirs);
    System.out.println(row);
    if (ours > MAX_RATIO * theirs) {
      rowsAbove.add(row);
    }
  }

  private static final class Measured implements AutoCloseable {
    private static final Pattern ERROR = Pattern.compile("(?m)^-[A-Z].*");

    private final SocketChannel socket;
    private final Path threads;
    private final RespChannel wire;

    Measured(String port, String pid) throws IOException {
      socket =
          SocketChannel.open(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port)));
      socket.socket().setTcpNoDelay(true);
      wire = new RespChannel(socket);
      threads = Path.of("/proc", pid, "task");
    }

    /** Sends inline commands in one write, and throws if one fails. */
    void send(List<String> lines) throws IOException {
      Matcher error = ERROR.matcher(wire.pipelineUnparsed(lines));
      if (error.find()) {
        throw new AssertionError(lines.get(0) + ": " + error.group());
      }
    }

    long cpuNanos() throws IOException {
      long nanos = 0;
      try (Stream<Path> all = Files.list(threads)) {
        for (Path thread : all.toList()) {
          try {
            if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
              nanos +=
                  Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
            }
          } catch (IOException e) {
            // The thread has ended. The median leaves out this round.
          }
        }
      }
      return nanos;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
