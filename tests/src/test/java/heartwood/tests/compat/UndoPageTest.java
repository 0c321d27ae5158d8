package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Await;
import heartwood.tools.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the recipes of docs/history/undo-recipes.md in a shell, such as that for a flushed shop
 * under traffic. Only their port and their revisions are changed.
 */
@Tag("slow")
@Tag("long")
class UndoPageTest {
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final int CENTS = 5;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);
  private final int port = cluster.address(1).proxyPort();
  private final Path directory;
  private final AtomicInteger orderCount = new AtomicInteger();

  /** The orders that the group has delivered. Confined to the shop's thread while that runs. */
  private final List<String> shipped = new ArrayList<>();

  private volatile boolean isOpen = true;

  UndoPageTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void shopRecoversFromAFlushUnderTraffic() throws Exception {
    NodeScript.requireInstalled();
    RedisTool.require("redis-cli");
    cluster.awaitVersion();
    call("SET unflushed yes");
    call("HSET ledger cents 0 currency EUR");
    call("XGROUP CREATE orders shipping 0 MKSTREAM");
    Future<String> mail = start(() -> NodeScript.run("shop.js", port));
    Future<?> shop = start(this::takeOrders);
    await(mail, () -> cluster.integer(1, "LLEN", "bull:mail:active") == 1);
    awaitMoreOrders(shop);

    call("FLUSHALL");
    long flush = lastRevisionOf("unflushed");
    awaitMoreOrders(shop);
    await(mail, () -> call("GET bull:mail:id").equals(call("ECHO 30")));
    String output = runRecipe(flush);
    awaitMoreOrders(shop);
    isOpen = false;
    shop.get();
    call("SET closed yes");

    assertThat(mail.get()).contains("jobs ran once");
    assertThat(output)
        .containsSubsequence("Changed ", "overwritten selected values in 1 key", "\"visitor\"")
        .containsSubsequence("Result:", "to check           0 keys", "job 1 was active")
        .containsOnlyOnce("job 2 is now 2-" + (flush - 1));
    assertThat(conflicts()).containsOnlyKeys("visitor");
    List<String> orders = IntStream.range(0, orderCount.get()).mapToObj(i -> "" + i).toList();
    assertThat(shipped).containsExactlyInAnyOrderElementsOf(orders);
    assertThat(Replied.texts(call("SMEMBERS charged"))).containsExactlyInAnyOrderElementsOf(orders);
    assertThat(Replied.texts(call("HMGET ledger cents currency")))
        .containsExactly("" + CENTS * orders.size(), "EUR");
    for (String order : orders) {
      assertThat(Replied.text(call("HGET session:" + order + " order"))).isEqualTo(order);
      assertThat(Replied.number(call("TTL session:" + order))).isPositive();
    }
  }

  @Test
  void keysOfAPatternAreDeletedAndRestored() throws IOException {
    cluster.awaitVersion();
    call("EVAL for\ti=1,1100\tdo\tredis.call('SET','session:'..i,'old')end 0");
    call("EVAL redis.call('MSET','session:\\255\\0\\n\\32\"%s','old','other','old') 0");
    List<String> steps =
        DocPages.codeBlocks(
                DocPages.section("history/undo-recipes.md", "## Delete the keys of a pattern"),
                "sh")
            .stream()
            .map(step -> step.replace("6379", "" + port))
            .toList();

    assertThat(shell("", steps.get(0)).split("\\s+", -1))
        .containsSubsequence("1101", "500", "500", "101");
    assertThat(Replied.texts(call("KEYS *"))).containsExactly("other");

    call("SET session:1 new");
    shell("y\n", steps.get(1));
    assertThat(Replied.number(call("DBSIZE"))).isEqualTo(1102);
    assertThat(Replied.texts(call("MGET session:1 session:2"))).containsExactly("new", "old");
  }

  @Test
  void terminalIsAskedHowToTreatConflicts() {
    cluster.awaitVersion();
    call("HSET ledger cents 900 currency EUR");
    call("FLUSHALL");
    long flush = lastRevisionOf("ledger");
    call("HINCRBY ledger cents 5");

    String output =
        shell(
            "both\nm\ny\n",
            "\"$JAVA_HOME/bin/java\" -Dheartwood.terminals=in -cp \"$HEARTWOOD_CLASSPATH\" "
                + Main.class.getName()
                + " rewind --db 0 -p %d --to @%d --until @%d".formatted(port, flush - 1, flush)
                + "; test $? = 4");

    assertThat(output)
        .containsSubsequence(
            "No key can be changed",
            "incremented, 1 key",
            "keep, merge, subtract, restore or quit [subtract]: keep, merge, subtract, restore or quit [subtract]: ",
            "to merge",
            "Change 1 key?",
            "--on-conflict merge",
            "field \"cents\" was \"900\", became absent, and is now \"5\"");
    assertThat(Replied.texts(call("HMGET ledger cents currency"))).containsExactly("5", "EUR");
  }

  @Test
  void enterChoosesTheRecommendation() {
    cluster.awaitVersion();
    call("HSET product stock 1000");
    call("HSET product stock 0");
    long bad = lastRevisionOf("product");
    call("HINCRBY product stock -3");

    String output =
        shell(
            "\ny\n",
            "\"$JAVA_HOME/bin/java\" -Dheartwood.terminals=in -cp \"$HEARTWOOD_CLASSPATH\" "
                + Main.class.getName()
                + " rewind --db 0 -p %d --command hset --to @%d".formatted(port, bad - 1));

    assertThat(output).contains("or quit [subtract]: ");
    assertThat(Replied.text(call("HGET product stock"))).isEqualTo("997");
  }

  @Test
  void terminalIsAskedAgainIfTheRunFallsShort() {
    RedisTool.require("redis-cli");
    cluster.awaitVersion();
    call("HSET table a 1 heartbeat 0");
    long before = lastRevisionOf("table");
    call("HDEL table a");

    String output =
        shell(
            "",
            """
    mkfifo out && { sed -u '/to restore/q' >&2; redis-cli -p %d HSET table heartbeat 1 >&2;
      printf 'y\\nm\\ny\\n'; cat >&2; } <out |
    "$JAVA_HOME/bin/java" -Dheartwood.terminals=in -cp "$HEARTWOOD_CLASSPATH" %s \\
      rewind --db 0 -p %d --to @%d --fail-on-conflict >out
    """
                .formatted(port, Main.class.getName(), port, before));

    assertThat(output)
        .containsSubsequence("Changed 0 keys", "kept, 1 key", "How should", "Changed 1 key");
    assertThat(Replied.texts(call("HMGET table a heartbeat"))).containsExactly("1", "1");
  }

  /** Shipping lags behind by ten orders, so the flush takes entries that it has not read yet. */
  private Void takeOrders() throws IOException {
    try (RawConnection client = cluster.connect(1)) {
      for (int order = 0; isOpen; order = orderCount.incrementAndGet()) {
        transact(
            client,
            "HSET session:" + order + " order " + order,
            "EXPIRE session:" + order + " 3600",
            "SET visitor " + order,
            "HINCRBY ledger cents " + CENTS,
            "SADD charged " + order,
            "XADD orders * order " + order);
        if (order >= 10) {
          ship(client, 1);
        }
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos()); // Limits the rate.
      }
      ship(client, orderCount.get());
    }
    return null;
  }

  private void ship(RawConnection client, int count) throws IOException {
    Reply reply =
        client.call(words("XREADGROUP GROUP shipping one COUNT " + count + " STREAMS orders >"));
    if (String.valueOf(RawConnection.errorOf(reply)).startsWith("NOGROUP")) {
      return;
    }
    for (Reply entry : Replied.elements(element(element(reply, 0), 1))) {
      shipped.add(Replied.text(element(element(entry, 1), 1)));
      client.call("XACK", "orders", "shipping", Replied.text(element(entry, 0)));
    }
  }

  /** Runs the script twice, because the page allows that. */
  private String runRecipe(long flush) throws IOException {
    String page =
        DocPages.section("history/undo-recipes.md", "## A flush under traffic, with a job queue");
    Files.copy(
        DocPages.root().resolve("docs/examples/requeue.js"), directory.resolve("requeue.js"));
    StringBuilder output = new StringBuilder();
    for (String line : DocPages.codeBlocks(page, "sh")) {
      String step =
          line.replace("48213", "BEFORE")
              .replace("48214", "FLUSH")
              .replaceAll("\\b6379\\b", "" + port)
              .replace("BEFORE", "" + (flush - 1))
              .replace("FLUSH", "" + flush);

      output.append(shell("y\n", step.contains("requeue.js") ? step + " && " + step : step));
    }
    return output.toString();
  }

  private String shell(String input, String command) {
    return UserShell.run(directory, input, command);
  }

  private Map<String, JsonNode> conflicts() throws IOException {
    Map<String, JsonNode> byKey = new HashMap<>();
    for (String line : Files.readAllLines(directory.resolve("conflicts.jsonl"))) {
      JsonNode conflict = new JsonMapper().readTree(line);
      assertThat(byKey.put(conflict.path("key").asText(), conflict)).as(line).isNull();
    }
    return byKey;
  }

  private long lastRevisionOf(String key) {
    return Replied.number(element(element(call("HISTORY " + key + " NOVALUES COUNT 1"), 0), 0));
  }

  private void awaitMoreOrders(Future<?> shop) throws Exception {
    int wanted = orderCount.get() + 20;
    await(shop, () -> orderCount.get() >= wanted);
  }

  private static void await(Future<?> task, BooleanSupplier condition) throws Exception {
    Await.until("the shop goes on", BOUND, () -> task.isDone() || condition.getAsBoolean());
    if (task.isDone()) {
      throw new AssertionError("ended early: " + task.get());
    }
  }

  private Reply call(String line) {
    return cluster.call(1, words(line));
  }

  private static void transact(RawConnection client, String... lines) throws IOException {
    client.call("MULTI");
    for (String line : lines) {
      client.call(words(line));
    }
    assertThat(Replied.elements(client.call("EXEC")))
        .noneMatch(Reply.SimpleError.class::isInstance);
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }

  private static Reply element(Reply array, int position) {
    return Replied.elements(array).get(position);
  }

  private static <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task, "shop").start();
    return task;
  }
}
