package heartwood.tools.node;

import heartwood.resp.Reply;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Writes a few keys for the demo, as if over some minutes: each has a history. Stateless. */
final class SampleData {
  /** How old the oldest value is. */
  static final Duration AGE = Duration.ofMinutes(15);

  /** Commands for the user to try. */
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

  /** Writes the data; returns the number of commands. */
  static int write(RedisClient client, TimeMachine time) throws IOException, InterruptedException {
    int count = 0;
    for (int i = 0; i < TIMES.size(); i++) {
      time.goTo(TIMES.get(i));
      count += write(client, "SET", "greeting", GREETINGS.get(i));
      count += write(client, "HSET", "order:1", "state", STATES.get(i), "items", "" + (i + 1));
      count += write(client, "INCRBY", "visits", "" + (7 * i + 5));
      for (int user = 0; user < NAMES.size(); user++) {
        String city = CITIES.get((user + i / 2) % CITIES.size());
        String[] fields = {"name", NAMES.get(user), "city", city, "visits", "" + (user + 1) * i};
        count += write(client, "HSET", "user:" + (user + 1), fields);
      }
    }
    count += write(client, "SET", "session:1", "user:1", "EX", "3600");
    return count;
  }

  private static int write(RedisClient client, String command, String key, String... more)
      throws IOException {
    String[] words = new String[2 + more.length];
    words[0] = command;
    words[1] = key;
    System.arraycopy(more, 0, words, 2, more.length);
    if (client.call(words) instanceof Reply.SimpleError error) {
      throw Failure.failed(String.join(" ", words) + ": " + error.message());
    }
    return 1;
  }
}
