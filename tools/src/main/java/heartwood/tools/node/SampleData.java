package heartwood.tools.node;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Writes the demo's keys, as if over some minutes, so that each has a history. A shop sells its
 * products all the time, and once another client sets all their prices to 0. Stateless.
 */
final class SampleData {
  /** How old the oldest value is. */
  static final Duration AGE = Duration.ofMinutes(15);

  /** Commands to try, which the demo prints if it has no prompt. */
  static final List<String> SUGGESTIONS =
      List.of(
          "GET greeting",
          "AT -10m GET greeting",
          "SET greeting \"written on a majority of disks\"",
          "HISTORY greeting",
          "REWIND greeting TO ~1",
          "HGETALL user:1",
          "KEYS user:*",
          "INFO raft");

  /** How long ago each round of writes appears to have happened. */
  private static final List<Duration> TIMES =
      List.of(AGE, Duration.ofMinutes(9), Duration.ofMinutes(4), Duration.ZERO);

  /** The list of writers shows a connection only from 100 keys on. */
  private static final int PRODUCT_COUNT = 200;

  private static final int INCIDENT_ROUND = 2;
  private static final int SALES_PER_ROUND = 30;

  private static final List<String> GOODS = List.of("tea", "coffee", "cocoa", "honey", "jam");
  private static final List<String> GREETINGS =
      List.of("hello", "hello, world", "good morning", "good evening");
  private static final List<String> STATES = List.of("new", "paid", "packed", "sent");
  private static final List<String> NAMES = List.of("Ada", "Grace", "Edsger", "Barbara", "Leslie");
  private static final List<String> CITIES = List.of("London", "New York", "Rotterdam");

  /** Moves the nodes' time to a point in the past, and waits until that takes effect. */
  interface TimeMachine {
    void goTo(Duration ago) throws IOException, InterruptedException;
  }

  private SampleData() {}

  /**
   * Writes the data; returns the number of commands. On a slow machine a node may close the
   * connection, and a repeated sale does the samples no harm.
   */
  static int write(ClientOptions node, TimeMachine time) throws IOException, InterruptedException {
    try (RetryingClient shop = RetryingClient.connect(List.of(node))) {
      time.goTo(TIMES.get(0));
      // Without older writes to compare with, only those of the first revision look usual to the
      // list of writers. So each kind of write begins in one transaction, except the incident.
      List<List<byte[]>> first = new ArrayList<>(products());
      first.add(logIn());
      first.addAll(sales());
      first.addAll(otherWrites(0));
      int count = first.size();
      first.add(0, Words.of("MULTI"));
      first.add(Words.of("EXEC"));
      send(shop, first);
      for (int round = 1; round < TIMES.size(); round++) {
        time.goTo(TIMES.get(round));
        count += send(shop, sales());
        count += round == INCIDENT_ROUND ? ruinPrices(node) : 0;
        for (List<byte[]> command : otherWrites(round)) {
          count += send(shop, List.of(command));
        }
      }
      return count + send(shop, List.of(logIn()));
    }
  }

  private static List<byte[]> logIn() {
    return Words.of("SET", "session:1", "user:1", "EX", 3600);
  }

  private static List<List<byte[]>> products() {
    return numbered(
        PRODUCT_COUNT,
        n -> {
          String name = GOODS.get(n % GOODS.size());
          return Words.of("HSET", "product:" + n, "name", name, "price", 400 + 5 * n, "stock", 50);
        });
  }

  /** Sales also follow the incident, and its undo keeps them. */
  private static List<List<byte[]>> sales() {
    return numbered(SALES_PER_ROUND, n -> Words.of("HINCRBY", "product:" + n, "stock", -1));
  }

  private static List<List<byte[]>> otherWrites(int round) {
    List<List<byte[]>> commands = new ArrayList<>();
    commands.add(Words.of("SET", "greeting", GREETINGS.get(round)));
    commands.add(Words.of("HSET", "order:1", "state", STATES.get(round), "items", round + 1));
    commands.add(Words.of("INCRBY", "visits", 7 * round + 5));
    commands.addAll(
        numbered(
            NAMES.size(),
            n -> {
              String city = CITIES.get((n - 1 + round / 2) % CITIES.size());
              String name = NAMES.get(n - 1);
              return Words.of("HSET", "user:" + n, "name", name, "city", city, "visits", n * round);
            }));
    return commands;
  }

  /** Like most scripts, it has no name, and shares the shop's user and address. */
  private static int ruinPrices(ClientOptions node) throws IOException {
    try (RetryingClient script = RetryingClient.connect(List.of(node))) {
      return send(
          script, numbered(PRODUCT_COUNT, n -> Words.of("HSET", "product:" + n, "price", 0)));
    }
  }

  /** A command for each number from 1 on. */
  private static List<List<byte[]>> numbered(int count, IntFunction<List<byte[]>> command) {
    return IntStream.rangeClosed(1, count).mapToObj(command).toList();
  }

  /** Sends a pipeline, which does not wait for an fsync after each command. Returns its length. */
  private static int send(RetryingClient client, List<List<byte[]>> commands) throws IOException {
    for (Reply reply : client.callTogether(0, commands)) {
      Words.requireNoError(reply);
    }
    return commands.size();
  }
}
