package heartwood.engine.command.data.history.writers;

import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Draws the writes of an application that has one user and no client names, with incidents. Time
 * runs from 0 to 3: the data is loaded before 1, the baseline ends at 2, and incidents come later.
 */
final class Shop {
  static final int PRODUCTS = 2000;
  private static final int CARTS = 1200;
  private static final int REQUESTS = 5000;
  private static final int WEB_HOSTS = 3;

  enum Cause {
    GOOD,
    SCRIPT,
    DEPLOY,
    RESTART,
    CLEANUP
  }

  /** One revision. */
  record Write(double time, Sender sender, Cause cause, String lines) {}

  private final Random random;
  private final List<Write> writes = new ArrayList<>();
  private final Map<String, Sender> senders = new HashMap<>();
  private final List<String> sessions = new ArrayList<>();
  private final int poolSize;

  /** How long a pooled connection lives. */
  private final double poolLife;

  private final boolean reopensTogether;
  private final double restartTime;
  private final double deployTime;
  private int serial;

  /**
   * @param hasRollingDeploy whether the web hosts are replaced one by one, without any harm
   */
  Shop(long seed, Set<Cause> incidents, boolean hasRollingDeploy) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    poolSize = 1 + random.nextInt(4);
    poolLife = random.nextBoolean() ? 100 : random.nextDouble(0.15, 1.5);
    reopensTogether = random.nextBoolean();
    restartTime = incidents.contains(Cause.RESTART) ? random.nextDouble(2.1, 2.7) : 100;
    deployTime = hasRollingDeploy ? random.nextDouble(2.1, 2.7) : 100;
    for (int i = 0; i < 600; i++) {
      sessions.add("session:" + new UUID(random.nextLong(), random.nextLong()));
    }
    load();
    serveRequests();
    runJobs();
    runCron();
    for (Cause each : incidents) {
      switch (each) {
        case SCRIPT -> runScript();
        case DEPLOY -> deployBadly();
        case RESTART -> runNewPath();
        case CLEANUP -> cleanUp();
        case GOOD -> {}
      }
    }
    writes.sort(Comparator.comparingDouble(Write::time));
  }

  List<Write> writes() {
    return writes;
  }

  private void load() {
    Sender loader = sender("10.0.0.9", "loader");
    add(0.1, loader, Cause.GOOD, many(PRODUCTS, i -> "HSET product:" + i + " price 1 stock 1"));
    add(0.2, loader, Cause.GOOD, many(CARTS, i -> "SET cart:" + i + " 1"));
  }

  /** The traffic swells and ebbs, and has a spike. A fourth host opens a connection each time. */
  private void serveRequests() {
    double phase = random.nextDouble(7);
    double spike = random.nextDouble(1, 2.9);
    for (double time = 0.9; time < 3; ) {
      double load =
          (1 + 0.4 * Math.sin(3 * time + phase)) * (Math.abs(time - spike) < 0.03 ? 4 : 1);
      time += random.nextExponential() * 2 / REQUESTS / load;
      int host = random.nextInt(WEB_HOSTS + 1);
      Sender sender = host == WEB_HOSTS ? sender("10.0.1.1", "r" + ++serial) : pooled(host, time);
      add(time, sender, Cause.GOOD, request());
    }
  }

  private String request() {
    return switch (random.nextInt(10)) {
      case 0, 1 -> "HSET product:" + random.nextInt(PRODUCTS) + " stock " + ++serial;
      case 2 -> price(random.nextInt(PRODUCTS));
      case 3, 4, 5 -> "SET " + session() + " " + ++serial;
      case 6 -> "SET cart:" + random.nextInt(CARTS) + " " + ++serial;
      case 7 -> "UNLINK " + (random.nextInt(4) == 0 ? session() : "cart:" + random.nextInt(CARTS));
      case 8 -> "SET order:" + random.nextInt(5000) + ":status " + ++serial;
      default -> "INCR views:" + Long.toString(random.nextLong(1L << 30), 36);
    };
  }

  private String price(int product) {
    return "HSET product:" + product + " price " + ++serial;
  }

  private String session() {
    return sessions.get(random.nextInt(sessions.size()));
  }

  /** A pool prefers its first connections. */
  private Sender pooled(int host, double time) {
    int slot = Math.min(random.nextInt(poolSize), random.nextInt(poolSize));
    double offset = reopensTogether ? 0 : 0.37 * (host + 3 * slot);
    int generation = (int) ((time + offset) / poolLife);
    String address = (time > deployTime + 0.02 * host ? "10.0.5." : "10.0.0.") + host;
    return sender(address, slot + " " + generation + " " + (time > restartTime));
  }

  /** Jobs in the manner of BullMQ and of Sidekiq. */
  private void runJobs() {
    for (double time = 0.9; time < 3; time += random.nextExponential() / 200) {
      int job = ++serial;
      Sender web = pooled(random.nextInt(WEB_HOSTS), time);
      Sender worker = sender("10.0.2.1", random.nextInt(2) + " " + (time > restartTime));
      if (random.nextBoolean()) {
        add(
            time,
            web,
            Cause.GOOD,
            "INCR bull:mail:id; HSET bull:mail:%d data x; LPUSH bull:mail:wait %d"
                .formatted(job, job));
        add(
            time + 0.001,
            worker,
            Cause.GOOD,
            "RPOPLPUSH bull:mail:wait bull:mail:active; SET bull:mail:%d:lock x".formatted(job));
        add(
            time + 0.002,
            worker,
            Cause.GOOD,
            "LPOP bull:mail:active; DEL bull:mail:%d:lock; HSET bull:mail:%d done 1"
                .formatted(job, job));
      } else {
        add(time, web, Cause.GOOD, "LPUSH queue:default " + job);
        add(
            time + 0.001,
            worker,
            Cause.GOOD,
            "RPOP queue:default; INCRBY stat:processed:2027-01-04 1");
      }
    }
  }

  /** Each run has a connection of its own, and writes more than 100 keys. */
  private void runCron() {
    for (double time = 0.95; time < 2.99; time += 0.2) {
      Sender cron = sender("10.0.2.1", "cron " + time);
      for (int i = random.nextInt(110, 150); i > 0; i--) {
        add(time + i * 1e-5, cron, Cause.GOOD, "SET report:" + i + " " + ++serial);
      }
    }
  }

  private void runScript() {
    Sender script = sender("10.0.0.0", "script");
    int first = random.nextInt(1000);
    double[] times = incidentTimes(random.nextDouble(2.05, 2.7), random.nextDouble(0.001, 0.25));
    for (int i = 0; i < times.length; i++) {
      add(times[i], script, Cause.SCRIPT, price(first + i));
    }
  }

  /** The hosts start one after another. They have pools, or a connection for each request. */
  private void deployBadly() {
    int hostCount = random.nextInt(2, 6);
    boolean hasPools = random.nextBoolean();
    double start = random.nextDouble(2.05, 2.6);
    double length = random.nextDouble(0.02, 0.35);
    double[] times = incidentTimes(start, length);
    for (int i = 0; i < times.length; i++) {
      int started = Math.min(hostCount, 1 + (int) ((times[i] - start) / length * 20));
      Sender sender = sender("10.0.9." + random.nextInt(started), "" + (hasPools ? i % 2 : i));
      add(
          times[i],
          sender,
          Cause.DEPLOY,
          i % 4 == 0 ? "SET " + session() + " bad" + i : price(2 * i % PRODUCTS));
    }
  }

  /** Either the command is new for its keys, or the pattern is new and overlaps a known one. */
  private void runNewPath() {
    boolean isNewCommand = random.nextBoolean();
    double[] times = incidentTimes(restartTime + 1e-4, random.nextDouble(0.05, 0.29));
    for (int i = 0; i < times.length; i++) {
      String line =
          isNewCommand
              ? "HDEL product:" + (PRODUCTS - 1 - i) + " stock"
              : "SET order:" + i + " bad";
      add(times[i], pooled(random.nextInt(WEB_HOSTS), times[i]), Cause.RESTART, line);
    }
  }

  /** In batches, as after SCAN, or all at once, as in a script. */
  private void cleanUp() {
    Sender cleanup = sender("10.0.0.1", "cleanup");
    String command = random.nextBoolean() ? "UNLINK" : "DEL";
    int batch = List.of(1, 10, 100, 1100).get(random.nextInt(4));
    double start = random.nextDouble(2.05, 2.9);
    double length = random.nextDouble(0.0001, 0.05);
    for (int first = 0; first < 1100; first += batch) {
      int offset = first;
      String lines = many(batch, i -> command + " cart:" + (offset + i));
      add(start + length * first / 1100, cleanup, Cause.CLEANUP, lines);
    }
  }

  private double[] incidentTimes(double start, double length) {
    return random.doubles(random.nextInt(600, 1000), start, start + length).sorted().toArray();
  }

  private static String many(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("; "));
  }

  private Sender sender(String address, String name) {
    return senders.computeIfAbsent(
        address + " " + name, each -> new Sender(senders.size() + 1L, address));
  }

  private void add(double time, Sender sender, Cause cause, String lines) {
    writes.add(new Write(time, sender, cause, lines));
  }
}
