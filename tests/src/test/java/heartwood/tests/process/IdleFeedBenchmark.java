package heartwood.tests.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures a node's CPU time per SET, with and without blocked readers of the change feed that no
 * write concerns. The two kinds of round are interleaved. It uses one node, so that all writes and
 * all readers meet in one process. Arguments: readers, pairs of rounds, writes a round, and the
 * pipeline of redis-benchmark's 50 clients.
 */
final class IdleFeedBenchmark {
  private static final int WARM_UP_PAIRS = 5;

  /** Each reader has another pattern. The third form nearly matches the written keys. */
  private static final List<String> PATTERNS = List.of("idle:%d:*", "*:idle%d", "key:%012d:*");

  private IdleFeedBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    int readerCount = Integer.parseInt(arguments[0]);
    int pairs = Integer.parseInt(arguments[1]);
    int writes = Integer.parseInt(arguments[2]);
    List<RawConnection> readers = new ArrayList<>();
    try (ClusterRig rig = ClusterRig.start(1);
        RawConnection admin = rig.connectProxy(1)) {
      rig.awaitVersion();
      for (int i = 0; i < readerCount; i++) {
        readers.add(rig.connectProxy(1));
      }
      double[] totalMicros = new double[2];
      double[] ratios = new double[pairs];
      for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
        double[] micros = new double[2];
        for (int turn = 0; turn < 2; turn++) {
          int kind = (pair + turn) & 1;
          List<RawConnection> blocked = kind == 1 ? readers : List.of();
          block(rig, blocked);
          micros[kind] = cpuMicros(rig, writes, arguments[3]) / writes;
          awaitBlocked(rig, blocked.size());
          admin.call("SWAPDB", "0", "1"); // Every reader gets this.
          admin.call("SWAPDB", "0", "1");
          for (RawConnection reader : blocked) {
            reader.receive();
          }
        }
        if (pair >= 0) {
          ratios[pair] = micros[1] / micros[0];
          totalMicros[0] += micros[0];
          totalMicros[1] += micros[1];
        }
      }
      Arrays.sort(ratios);
      System.out.printf(
          "CPU per SET: %.2f us alone, %.2f us with %d readers; ratio %.3f, of pairs: median %.3f,"
              + " quartiles %.3f and %.3f%n",
          totalMicros[0] / pairs,
          totalMicros[1] / pairs,
          readerCount,
          totalMicros[1] / totalMicros[0],
          ratios[pairs / 2],
          ratios[pairs / 4],
          ratios[3 * pairs / 4]);
    } finally {
      readers.forEach(RawConnection::close);
    }
  }

  private static void block(ClusterRig rig, List<RawConnection> readers) throws IOException {
    for (int i = 0; i < readers.size(); i++) {
      String pattern = String.format(PATTERNS.get(i % PATTERNS.size()), i);
      readers.get(i).send("XREAD", "BLOCK", "0", "STREAMS", "__changes__:" + pattern, "$");
      readers.get(i).flush();
    }
    awaitBlocked(rig, readers.size());
  }

  private static void awaitBlocked(ClusterRig rig, int count) {
    Await.until(
        count + " blocked readers",
        Duration.ofMinutes(1),
        () -> Integer.toString(count).equals(rig.info(1, "clients").get("blocked_clients")));
  }

  private static double cpuMicros(ClusterRig rig, int writes, String pipeline)
      throws IOException, InterruptedException {
    ProcessHandle node = ProcessHandle.current().children().findFirst().orElseThrow();
    Duration before = node.info().totalCpuDuration().orElseThrow();
    String command =
        "redis-benchmark -h 127.0.0.1 -t set -c 50 -r 100000 -d 100 -q -p %d -n %d -P %s"
            .formatted(rig.address(1).proxyPort(), writes, pipeline);
    Process load =
        new ProcessBuilder(command.split(" ", -1)).redirectOutput(Redirect.DISCARD).start();
    if (load.waitFor() != 0) {
      throw new IOException("redis-benchmark has failed");
    }
    return node.info().totalCpuDuration().orElseThrow().minus(before).toNanos() / 1e3;
  }
}
