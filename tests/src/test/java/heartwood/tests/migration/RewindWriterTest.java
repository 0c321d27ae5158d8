package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two services write the same hashes through followers, and {@code heartwood rewind} undoes the
 * writes of one. The full size is {@code -Drewind.seconds=60}.
 */
@Tag("slow")
@Tag("long")
class RewindWriterTest {
  private static final long BAD_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("rewind.seconds", 2));
  private static final int HASHES = 200;
  private static final List<String> DATABASES = List.of("0", "1");

  /** The nodes share one heap, so their overlays are small. */
  @AutoClose private final LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "32mb");

  /** The good writes alone, by database and key. One thread uses it at a time. */
  private final Map<String, Map<String, String>> expected = new HashMap<>();

  @Test
  void oneCommandUndoesExactlyOneWriterAlthoughTheLeaderIsKilled() throws Exception {
    cluster.awaitVersion();
    int leader = cluster.awaitLeader();
    int goodNode = leader % 3 + 1;
    int badNode = goodNode % 3 + 1;
    for (String user : List.of("billing", "stock")) {
      cluster.call(leader, "ACL", "SETUSER", user, "on", ">pw", "~*", "+@all", "-@admin");
    }
    String rights = "+@history +rewind +timeline|pin +timeline|unpin +select +raft|members ~*";
    cluster.call(leader, ("ACL SETUSER undo on >pw " + rights).split(" ", -1));
    fill(goodNode);
    Reply before = Replied.elements(cluster.call(goodNode, "TIMELINE", "NOW")).get(0);

    CompletableFuture<Void> rewound = new CompletableFuture<>();
    Future<Integer> good = start(() -> writeWell(goodNode, rewound::isDone));
    String output;
    try {
      int badWrites = writeWrongly(badNode);
      System.out.printf("Undoing %,d wrong writes.%n", badWrites);
      output = rewindAndKillHalfway(leader, "@" + Replied.number(before));
    } finally {
      rewound.complete(null);
    }

    assertThat(good.get()).isPositive();
    assertThat(output)
        .containsPattern("billing +billing-v2-a +[\\d,]+ +yes")
        .containsPattern("billing +billing-v1 +[\\d,]+ +no")
        .containsPattern("stock +\\(no name\\) +[\\d,]+ +no")
        .contains("1 merged \"item:");
    assertThat(contents(badNode)).isEqualTo(expected);
    assertThat(Replied.elements(cluster.call(badNode, "TIMELINE", "PINS"))).isEmpty();
  }

  private void fill(int node) throws IOException {
    try (RawConnection client = logIn(node, "stock", "")) {
      for (String database : DATABASES) {
        client.call("SELECT", database);
        for (int i = 0; i < HASHES; i++) {
          Replied.number(client.call("HSET", "item:" + i, "price", "" + i, "tax", "19"));
          expected.put(database + "item:" + i, new HashMap<>(Map.of("price", "" + i, "tax", "19")));
        }
      }
    }
  }

  /** The stock service, and the old release of billing, which has the same user as the new one. */
  private int writeWell(int node, BooleanSupplier isEnded) throws IOException {
    Random random = new Random(1);
    int count = 0;
    try (RawConnection stock = logIn(node, "stock", "");
        RawConnection billing = logIn(node, "billing", "billing-v1")) {
      for (; !isEnded.getAsBoolean(); count++) {
        RawConnection client = count % 4 == 0 ? billing : stock;
        String field = count % 4 == 0 ? "note" : "count";
        String database = DATABASES.get(random.nextInt(DATABASES.size()));
        String key = "item:" + random.nextInt(HASHES);
        client.call("SELECT", database);
        // The write is idempotent, so it may be repeated after an error.
        while (RawConnection.errorOf(client.call("HSET", key, field, "good " + count)) != null) {
          cluster.awaitLeader();
        }
        expected
            .computeIfAbsent(database + key, each -> new HashMap<>())
            .put(field, "good " + count);
      }
    }
    return count;
  }

  /** Overwrites, adds and deletes fields, and adds keys. The good services write notes too. */
  private int writeWrongly(int node) throws IOException {
    Random random = new Random(2);
    long beginNanos = System.nanoTime();
    int count = 0;
    try (RawConnection client = logIn(node, "billing", "billing-v2-a")) {
      for (; count < 5 * HASHES || System.nanoTime() - beginNanos < BAD_NANOS; count++) {
        client.call("SELECT", DATABASES.get(random.nextInt(DATABASES.size())));
        String key = "item:" + random.nextInt(HASHES);
        String[] command =
            switch (count % 5) {
              case 0 -> new String[] {"HINCRBY", key, "price", "100"};
              case 1 -> new String[] {"HSET", key, "note", "bad " + count};
              case 2 -> new String[] {"HSET", key, "debug", "on"};
              case 3 -> new String[] {"HDEL", key, "tax"};
              default -> new String[] {"HSET", key + ":copy", "price", "0"};
            };
        Replied.number(client.call(command));
      }
    }
    return count;
  }

  /** Kills the leader, to which the tool is connected, after the first page. */
  private String rewindAndKillHalfway(int leader, String before) {
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Void> killed = new CompletableFuture<>();
    Consumer<String> onLine =
        line -> {
          if (line.startsWith("0 merged")) {
            held.complete(null);
            killed.join();
          }
        };
    String line =
        "rewind --by billing --client billing-v2* --yes --list --user undo -a pw --to %s -p %d"
            .formatted(before, cluster.address(leader).proxyPort());
    try (ToolRun run = ToolRun.observed(onLine, (Object[]) line.split(" ", -1))) {
      try {
        run.await("its first page", held::isDone);
        cluster.kill(leader);
      } finally {
        killed.complete(null);
      }
      return run.expect(0);
    }
  }

  private Map<String, Map<String, String>> contents(int node) throws IOException {
    Map<String, Map<String, String>> contents = new HashMap<>();
    try (RawConnection client = cluster.connect(node)) {
      for (String database : DATABASES) {
        client.call("SELECT", database);
        for (String key : Replied.texts(client.call("KEYS", "*"))) {
          List<String> pairs = Replied.texts(client.call("HGETALL", key));
          Map<String, String> fields = new HashMap<>();
          for (int i = 0; i < pairs.size(); i += 2) {
            fields.put(pairs.get(i), pairs.get(i + 1));
          }
          contents.put(database + key, fields);
        }
      }
    }
    return contents;
  }

  private RawConnection logIn(int node, String user, String name) throws IOException {
    cluster.call(node, "AUTH", user, "pw"); // Waits until this node knows the user.
    RawConnection client = cluster.connect(node);
    client.call("AUTH", user, "pw");
    client.call("CLIENT", "SETNAME", name);
    return client;
  }

  private static <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task, "good-services").start();
    return task;
  }
}
