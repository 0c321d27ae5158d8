package heartwood.tests.migration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code heartwood rewind}. The full size is {@code -Drewind.keys=200000 -Drewind.members=2000000
 * -Dmigration.minutes=10}.
 */
@Tag("slow")
@Tag("long")
class RewindToolTest {
  private static final int KEYS = Integer.getInteger("rewind.keys", 3000);
  private static final int MEMBERS = Integer.getInteger("rewind.members", 20_000);
  private static final int BATCH = 1000;
  private static final List<String> DATABASES = List.of("0", "1", "3");

  /** The nodes share one heap, so their overlays are small. */
  @AutoClose private final LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "32mb");

  @BeforeEach
  void awaitVersion() {
    cluster.awaitVersion();
  }

  @Test
  void flushIsUndoneWhileClientsWriteAlthoughTheLeaderIsKilled() throws Exception {
    int leader = cluster.awaitLeader();
    int follower = cluster.follower();
    try (RawConnection client = cluster.connect(follower)) {
      fill(client);
      String before = now(client);
      client.call("FLUSHALL");
      String after = now(client);
      client.call("MSET", "key:0", "later", "new", "later");

      long beginNanos = System.nanoTime();
      CompletableFuture<Void> rewound = new CompletableFuture<>();
      FutureTask<Integer> writer = new FutureTask<>(() -> writeUntil(rewound, follower));
      new Thread(writer, "writer").start();
      try {
        String options = "--all --yes --list --to " + before + " --until " + after;
        assertThat(rewindAndKillHalfway(leader, follower, options))
            .contains("to restore", "kept (in conflict with other writes)");
      } finally {
        rewound.complete(null);
      }
      int writes = writer.get();
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
      System.out.printf("The rewind took %d ms, beside %d writes.%n", millis, writes);

      assertThat(Replied.texts(client.call("MGET", "key:0", "new"))).containsOnly("later");
      assertThat(Replied.number(client.call("STRLEN", "live"))).isEqualTo(writes);
      assertThat(client.call("SCARD", "large")).isEqualTo(new Reply.IntegerReply(MEMBERS));
      client.call("DEL", "new", "live");
      client.call("SET", "key:0", "old:0");
      for (String database : DATABASES) {
        client.call("SELECT", database);
        assertThat(client.call("DBSIZE")).isEqualTo(client.call("AT", before, "DBSIZE"));
        for (int first = 0; first < KEYS / DATABASES.size(); first += BATCH) {
          assertThat(Replied.texts(client.call(batch("key:", first, "MGET"))))
              .isEqualTo(List.of(batch("old:", first)));
        }
      }
      client.call("SELECT", "0");
      for (int first = 0; first < MEMBERS; first += BATCH) {
        assertThat(Replied.elements(client.call(batch("member:", first, "SMISMEMBER", "large"))))
            .containsOnly(new Reply.IntegerReply(1));
      }
      assertThat(Replied.elements(client.call("TIMELINE", "PINS"))).isEmpty();
    }
  }

  @Test
  void twoUsersRewindTheSameIntervalSideBySide() throws IOException {
    int node = cluster.awaitLeader();
    try (RawConnection client = cluster.connect(node)) {
      for (String user : List.of("ann", "bob")) {
        client.call("ACL", "SETUSER", user, "on", ">pw", "~*", "+@all", "+@history", "-@admin");
      }
      client.call("SET", "k", "old");
      String before = now(client);
      client.call("DEL", "k");
      String options = "--db 0 --yes -a pw --to " + before + " --until " + now(client);
      CompletableFuture<Void> hasPinned = new CompletableFuture<>();
      CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
      Consumer<String> onLine =
          line -> {
            if (line.startsWith("This would change")) {
              hasPinned.complete(null);
              mayGoOn.join();
            }
          };

      try (ToolRun ann =
          ToolRun.observed(onLine, arguments(node, options + " --user ann --dry-run"))) {
        ann.await("its pin", hasPinned::isDone);
        try (ToolRun bob = rewind(node, options + " --user bob")) {
          bob.expect(0);
          assertThat(Replied.elements(client.call("TIMELINE", "PINS"))).hasSize(1);
        } finally {
          mayGoOn.complete(null);
        }
        ann.expect(0);
      }

      assertThat(Replied.texts(client.call("MGET", "k"))).containsExactly("old");
      assertThat(Replied.elements(client.call("TIMELINE", "PINS"))).isEmpty();
    }
  }

  /**
   * Kills the leader when the rewind has written half of the data, which is inside the large set. A
   * small rewind is faster than INFO is updated, so it is held after its first database.
   */
  private String rewindAndKillHalfway(int leader, int follower, String options) {
    long halfwayBytes = writtenBytes(follower) * 3 / 2;
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Void> killed = new CompletableFuture<>();
    Consumer<String> onLine =
        line -> {
          if (line.startsWith("1 restored")) {
            held.complete(null);
            killed.join();
          }
        };
    try (ToolRun run = ToolRun.observed(onLine, arguments(leader, options))) {
      try {
        run.awaitOutput("resume it with");
        run.await("half of it", () -> held.isDone() || writtenBytes(follower) >= halfwayBytes);
        cluster.kill(leader);
      } finally {
        killed.complete(null);
      }
      return run.expect(0);
    }
  }

  private long writtenBytes(int node) {
    return Long.parseLong(
        requireNonNull(cluster.info(node, "history").get("history_written_bytes")));
  }

  /** Appends to the key {@code live}, at least once. Returns the number of writes. */
  private int writeUntil(Future<?> end, int node) throws IOException {
    int writes = 0;
    try (RawConnection client = cluster.connect(node)) {
      boolean isWritten;
      do {
        // The write is idempotent, so it may be repeated after an error.
        Reply reply = client.call("SETRANGE", "live", Integer.toString(writes), "x");
        isWritten = RawConnection.errorOf(reply) == null;
        writes += isWritten ? 1 : 0;
      } while (!end.isDone() || !isWritten);
    }
    return writes;
  }

  @Test
  void previewChangesNothingAndThePrintedCommandUndoesTheRewind() throws IOException {
    int node = cluster.follower();
    try (RawConnection client = cluster.connect(node)) {
      client.call("MSET", "price:1", "good", "name", "old");
      String options = "--match price:* --to " + now(client);
      client.call("MSET", "price:1", "bad", "price:2", "bad", "name", "new");
      Reply damaged = client.call("MGET", "price:1", "price:2", "name");

      assertThat(rewind(node, options + " --dry-run").expect(0)).contains("would change 2 keys");
      assertThat(client.call("MGET", "price:1", "price:2", "name")).isEqualTo(damaged);

      String output = rewind(node, options + " --yes").expect(0);
      assertThat(client.call("GET", "price:1")).isEqualTo(client.call("ECHO", "good"));
      assertThat(client.call("EXISTS", "price:2")).isEqualTo(new Reply.IntegerReply(0));

      String undo =
          output.substring(output.lastIndexOf("--match")).lines().findFirst().orElseThrow();
      rewind(node, undo.replace("'", "") + " --yes").expect(0);
      assertThat(client.call("MGET", "price:1", "price:2", "name")).isEqualTo(damaged);

      String longName = "price:" + "9".repeat(300);
      client.call("SET", longName, "bad");
      assertThat(rewind(node, options + " --dry-run --list").expect(0).lines())
          .contains("0 deleted \"" + longName + "\"");
    }
  }

  /** Leaves database 0 selected, which also gets the large set. */
  private static void fill(RawConnection client) throws IOException {
    for (String database : DATABASES) {
      client.call("SELECT", database);
      for (int first = 0; first < KEYS / DATABASES.size(); first += BATCH) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        for (int i = first; i < first + BATCH; i++) {
          words.addAll(List.of("key:" + i, "old:" + i));
        }
        client.call(words.toArray(String[]::new));
      }
    }
    client.call("SELECT", "0");
    for (int first = 0; first < MEMBERS; first += BATCH) {
      client.call(batch("member:", first, "SADD", "large"));
    }
  }

  /** Some words, and then a batch of numbered ones. */
  private static String[] batch(String prefix, int first, String... start) {
    Stream<String> numbered = IntStream.range(first, first + BATCH).mapToObj(i -> prefix + i);
    return Stream.concat(Stream.of(start), numbered).toArray(String[]::new);
  }

  private static String now(RawConnection client) throws IOException {
    Reply revision = Replied.elements(client.call("TIMELINE", "NOW")).get(0);
    return "@" + Replied.number(revision);
  }

  private ToolRun rewind(int node, String options) {
    return new ToolRun(arguments(node, options));
  }

  private Object[] arguments(int node, String options) {
    Stream<Object> start = Stream.of("rewind", "-p", cluster.address(node).proxyPort());
    return Stream.concat(start, Stream.of(options.split(" ", -1))).toArray();
  }
}
