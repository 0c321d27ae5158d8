package heartwood.tests.process;

import heartwood.resp.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What tombstones cost a running server: any release of Heartwood on its proxy port, or Redis. The
 * server must be empty, and is not empty afterwards.
 *
 * <pre>
 *   ChurnBenchmark PORT reads|expiry|script ...
 * </pre>
 */
final class ChurnBenchmark {
  private static final int KEPT_ITEMS = 10;
  private static final int CHURNED_ITEMS = 20_000;
  private static final int EXPIRING_KEYS = 200_000;
  private static final int POPPED_ENTRIES = 150_000;
  private static final int PIPELINE = 10;
  private static final int WARM_UP_ROUNDS = 6;
  private static final long MEASURE_NANOS = Duration.ofMillis(300).toNanos();
  private static final long LOAD_MILLIS = 30_000;
  private static final Reply NONE = new Reply.IntegerReply(0);

  /** Adds an item to every type. The keys that stay expire later than these. */
  private static final String COME =
      "HSET h f# v;SET k# v EX 9999;ZADD z # m#;SADD s m#;XADD x # f v;XADD q # f v;"
          + "XREADGROUP GROUP g c STREAMS q >";

  private static final String GO = "HDEL h f#;DEL k#;ZREM z m#;SREM s m#;XDEL x #;XACK q g #";

  private static final List<String> READS =
      List.of(
          "HGETALL h",
          "SCAN 0",
          "DBSIZE",
          "XREVRANGE x + - COUNT 1",
          "ZSCAN z 0",
          "SRANDMEMBER s",
          "RANDOMKEY",
          "XPENDING q g - + 20",
          "SPOP s;SADD s m1 m2 m3 m4 m5 m6 m7 m8 m9 m10");

  private final RawConnection connection;

  private ChurnBenchmark(RawConnection connection) {
    this.connection = connection;
  }

  public static void main(String[] args) throws IOException {
    try (RawConnection connection =
        RawConnection.open(Integer.parseInt(args[0]), Duration.ofMinutes(2))) {
      ChurnBenchmark benchmark = new ChurnBenchmark(connection);
      for (int i = 1; i < args.length; i++) {
        switch (args[i]) {
          case "reads" -> benchmark.reads();
          case "expiry" -> benchmark.expiry();
          case "script" -> benchmark.script();
          default -> throw new IllegalArgumentException(args[i]);
        }
      }
    }
  }

  /** Database 0 has no churn. In 1, items come and go. In 2, a checkpoint lies between the two. */
  private void reads() throws IOException {
    int last = KEPT_ITEMS + CHURNED_ITEMS;
    for (int database = 0; database < 3; database++) {
      run("SELECT " + database + ";XGROUP CREATE q g 0 MKSTREAM", 1, 1);
      run(COME.replace("9999", "99999"), 1, KEPT_ITEMS);
    }
    run(COME, KEPT_ITEMS + 1, last);
    awaitCheckpoint();
    run(GO, KEPT_ITEMS + 1, last);
    connection.call("SELECT", "1");
    run(COME + ";" + GO, KEPT_ITEMS + 1, last);

    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      for (String read : READS) {
        medianMicros(read);
      }
    }
    List<double[]> churned = new ArrayList<>();
    for (String read : READS) {
      churned.add(medianMicros(read));
    }
    awaitCheckpoint(); // Removes all tombstones.
    System.out.println("microseconds: no tombstones; churn elsewhere; churn; churn and checkpoint");
    for (int i = 0; i < READS.size(); i++) {
      double clean = medianMicros(READS.get(i))[0];
      double[] micros = churned.get(i);
      print(
          "%-24.24s %9.1f %9.1f %9.1f %9.1f", READS.get(i), clean, micros[0], micros[1], micros[2]);
    }
  }

  /** The time of a command in a short pipeline, for each database. Their runs are interleaved. */
  private double[] medianMicros(String commands) throws IOException {
    List<List<Long>> nanos = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (long end = System.nanoTime() + MEASURE_NANOS; System.nanoTime() < end; ) {
      for (int database = 0; database < nanos.size(); database++) {
        connection.call("SELECT", "" + database);
        long begin = System.nanoTime();
        run(commands, 1, PIPELINE);
        nanos.get(database).add(System.nanoTime() - begin);
      }
    }
    nanos.forEach(Collections::sort);
    return nanos.stream().mapToDouble(each -> each.get(each.size() / 2) / 1e3 / PIPELINE).toArray();
  }

  /** Checkpointed keys expire at one moment, while a client sends a SET every 16 ms or so. */
  private void expiry() throws IOException {
    connection.call("SELECT", "3");
    long expiryMillis = System.currentTimeMillis() + LOAD_MILLIS;
    run("SET key:# value PXAT " + expiryMillis, 1, EXPIRING_KEYS);
    awaitCheckpoint();
    double expiredAtEnd = info("stats", "expired_keys") + EXPIRING_KEYS;
    if (System.currentTimeMillis() > expiryMillis) {
      throw new IllegalStateException("loading the keys took more than " + LOAD_MILLIS + " ms");
    }
    await("the first key expires", () -> connection.call("EXISTS", "key:1").equals(NONE));

    double cpuBefore = cpuSeconds();
    List<Long> waits = new ArrayList<>();
    await(
        "all keys are deleted",
        () -> {
          long begin = System.nanoTime();
          connection.call("SET", "probe", "v");
          waits.add(System.nanoTime() - begin);
          return waits.size() % 10 == 0 && info("stats", "expired_keys") >= expiredAtEnd;
        });
    Collections.sort(waits);
    print(
        "%d keys expired in %.1f s, with %.2f s of CPU; SET took %.1f ms (median), %.1f ms at most",
        EXPIRING_KEYS,
        (System.currentTimeMillis() - expiryMillis) / 1e3,
        cpuSeconds() - cpuBefore,
        waits.get(waits.size() / 2) / 1e6,
        waits.get(waits.size() - 1) / 1e6);
  }

  /** A condition that asks the server. */
  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException;
  }

  private static void await(String what, Condition condition) {
    Await.until(
        what,
        Duration.ofMinutes(10),
        () -> {
          try {
            return condition.holds();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** One script takes the first entry of a checkpointed stream until the stream is empty. */
  private void script() throws IOException {
    connection.call("SELECT", "4");
    run("XADD jobs # f v", 1, POPPED_ENTRIES);
    awaitCheckpoint();
    String script =
        "for i = 1, tonumber(ARGV[1]) do"
            + " local last = redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', 1)"
            + " redis.call('XDEL', KEYS[1], last[1][1]) end"
            + " return redis.call('XLEN', KEYS[1])";
    long begin = System.nanoTime();
    Reply reply = connection.call("EVAL", script, "1", "jobs", "" + POPPED_ENTRIES);
    print(
        "one script popped %d entries in %.1f s: %s",
        POPPED_ENTRIES, (System.nanoTime() - begin) / 1e9, reply);
  }

  /** Fills the overlay until a checkpoint has all earlier writes. Redis has no checkpoints. */
  private void awaitCheckpoint() throws IOException {
    if (!infoText("raft").contains("raft_")) {
      return;
    }
    double wanted = info("persistence", "rdb_saves") + 2; // The first may have begun already.
    String padding = "SET padding " + "x".repeat(60_000);
    while (info("persistence", "rdb_saves") < wanted) {
      run(padding, 1, 20);
    }
    connection.call("DEL", "padding");
  }

  /** Pipelines commands that are separated by semicolons, with each number in place of #. */
  private void run(String commands, int first, int last) throws IOException {
    int unanswered = 0;
    for (int number = first; number <= last; number++) {
      for (String command : commands.replace("#", "" + number).split(";", -1)) {
        connection.send(command.split(" ", -1));
        unanswered++;
      }
      if (unanswered >= 500 || number == last) {
        connection.flush();
        for (; unanswered > 0; unanswered--) {
          String error = RawConnection.errorOf(connection.receive());
          if (error != null) {
            throw new IllegalStateException(error);
          }
        }
      }
    }
  }

  private double cpuSeconds() throws IOException {
    return info("cpu", "used_cpu_user") + info("cpu", "used_cpu_sys");
  }

  private double info(String section, String field) throws IOException {
    Matcher line = Pattern.compile("(?m)^" + field + ":([0-9.]+)").matcher(infoText(section));
    if (!line.find()) {
      throw new IllegalStateException("INFO has no field " + field);
    }
    return Double.parseDouble(line.group(1));
  }

  private String infoText(String section) throws IOException {
    return ((Reply.BulkString) connection.call("INFO", section)).value().utf8();
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
