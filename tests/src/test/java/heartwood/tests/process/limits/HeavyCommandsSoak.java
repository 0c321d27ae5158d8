package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands that need much memory or time, at full size, through a follower of three processes. All
 * nodes must survive with equal digests. {@code -Dheaps=1024,512,256} sets the heaps in MB.
 */
@Tag("slow")
class HeavyCommandsSoak extends ClusterPerClass {
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final String[] HEAPS = System.getProperty("heaps", "256,256,256").split(",", -1);
  private static final String KB = "x".repeat(1_000);

  /** As the launcher starts a node. */
  private static final String[] JVM = {
    "-XX:-UseSerialGC",
    "-XX:+UseG1GC",
    "-XX:TieredStopAtLevel=4",
    "-XX:MaxNewSize=40m",
    "-XX:+ExitOnOutOfMemoryError"
  };

  private RawConnection client;
  private long budgetMb;

  @BeforeAll
  void start() {
    cluster = ClusterLayout.of(HEAPS.length, JVM).asProcesses().withOwnElections().start();
    cluster.killAll();
    budgetMb = Long.MAX_VALUE;
    for (int node : cluster.members()) {
      cluster.launch(node, "-Xmx" + HEAPS[node - 1] + "m");
      budgetMb = Math.min(budgetMb, Long.parseLong(HEAPS[node - 1]) / 4);
    }
    cluster.awaitAllAnswering();
    String wanted = Long.toString(budgetMb << 20);
    for (int node : cluster.members()) {
      cluster.awaitInfo(node, "raft", "raft_command_budget", wanted);
    }
  }

  @BeforeEach
  void connect() throws IOException {
    cluster.awaitLeader();
    client = RawConnection.open(cluster.address(cluster.follower()).proxyPort(), BOUND);
    cluster.awaitServing(client);
    client.call("FLUSHALL");
  }

  @AfterEach
  void allNodesLiveAndAgree() {
    client.close();
    cluster.awaitEqualStates();
  }

  // ---- Too much for any of these heaps ----

  @Test
  void aTransactionOfCopies() throws IOException {
    client.call("SET", "t", KB);

    assertThat(errorOf(exec(900_000, i -> words("COPY", "t", "u:" + i)))).isNotEmpty();
    assertThat(number("DBSIZE")).isEqualTo(1);
  }

  @Test
  void aTransactionOfExpiries() throws IOException {
    repeat(600_000, i -> words("SET", "k" + i, KB));

    assertThat(errorOf(exec(600_000, i -> words("EXPIRE", "k" + i, "9999")))).isNotEmpty();
    assertThat(number("TTL", "k0")).isEqualTo(-1);
  }

  @Test
  void aPipelineOfCopiesThatEachNearlyFillTheBudget() throws IOException {
    String megabyte = KB.repeat(1_000);
    for (long i = 0; i < budgetMb * 9 / 10; i++) {
      client.call("APPEND", "big", megabyte);
    }

    List<Reply> replies = pipelined(0, 20, i -> words("COPY", "big", "copy" + i));
    for (int i = 0; i < 4; i++) {
      assertThat(number("COPY", "big", "again" + i)).isEqualTo(1);
    }

    long copied = replies.stream().filter(reply -> !errorOf(reply).startsWith("OOM")).count();
    assertThat(number("DBSIZE")).isEqualTo(1 + copied + 4);
  }

  @Test
  void aSparseString() throws IOException {
    client.call("SETBIT", "k", "4294967295", "1");

    assertThat(errorOf(client.call("GET", "k"))).contains("too large");
    assertThat(errorOf(client.call("GETDEL", "k"))).contains("command-budget");
  }

  @Test
  void takeAndDelete() throws IOException {
    repeat(14_000, i -> words("ZADD", "z", "" + i, i + KB.repeat(10)));

    Reply reply = exec(2, i -> i == 0 ? words("ZRANGE", "z", "0", "-1") : words("DEL", "z"));

    boolean isDelivered =
        errorOf(reply).isEmpty()
            && Replied.elements(Replied.elements(reply).get(0)).size() == 14_000;
    assertThat(number("ZCARD", "z")).isEqualTo(isDelivered ? 0 : 14_000);
  }

  @Test
  void takeAndDeleteDeliversAReplyThatNearlyFillsTheBudget() throws IOException {
    int count = (int) budgetMb * 95;
    repeat(count, i -> words("RPUSH", "l", i + KB.repeat(10)));

    Reply reply = exec(2, i -> i == 0 ? words("LRANGE", "l", "0", "-1") : words("DEL", "l"));

    assertThat(errorOf(reply)).isEmpty();
    assertThat(Replied.elements(Replied.elements(reply).get(0)).size()).isEqualTo(count);
  }

  // ---- Ordinary work ----

  @Test
  void aScriptMovesDueJobsToAList() throws IOException {
    repeat(70_000, i -> words("ZADD", "due", "" + i, i + KB.substring(0, 695)));

    Reply reply =
        eval(
            """
            local jobs = redis.call('ZRANGEBYSCORE', 'due', '-inf', '+inf')
            for _, job in ipairs(jobs) do
              redis.call('RPUSH', 'ready', job)
              redis.call('ZREM', 'due', job)
            end""");

    boolean fits = budgetMb >= 256; // The jobs alone have 47 MB, in Lua and again in the list.
    assertThat(errorOf(reply).isEmpty()).as(errorOf(reply)).isEqualTo(fits);
    assertThat(number("LLEN", "ready")).isEqualTo(fits ? 70_000 : 0);
    assertThat(number("ZCARD", "due")).isEqualTo(fits ? 0 : 70_000);
  }

  @Test
  void aScriptPopsAndAdds() throws IOException {
    repeat(150_000, i -> words("RPUSH", "l", "job" + i));

    Reply reply =
        eval("for i = 1, 150000 do redis.call('ZADD', 'z', i, redis.call('LPOP', 'l')) end");

    assertThat(errorOf(reply)).isEmpty();
    assertThat(number("ZCARD", "z")).isEqualTo(150_000);
  }

  @Test
  void aScriptConcatenates() throws IOException {
    Reply reply = eval("local s = '' for i = 1, 10000 do s = s .. '0123456789' end return #s");

    assertThat(Replied.number(reply)).isEqualTo(100_000);
  }

  @Test
  void backtrackingPatternExhaustsTheStepBudget() throws IOException {
    Reply reply = eval("redis.call('INCR', 'n') return ('a'):rep(500):find(('.-'):rep(20) .. 'b')");

    assertThat(RawConnection.errorOf(reply)).startsWith("ERR script used up its budget of");
  }

  // ---- Large keys ----

  @Test
  void aLargeSetAndSortedSetAreEmptiedAndRewound() throws IOException {
    repeat(1_800, i -> addThousand("SADD", "s", i));
    repeat(1_800, i -> addThousand("ZADD", "z", i));
    client.call("SET", "small", "1");
    String before = "@" + Replied.lastRevision(client);

    assertThat(number("ZREMRANGEBYSCORE", "z", "-inf", "+inf")).isEqualTo(1_800_000);
    assertThat(number("DEL", "s", "small")).isEqualTo(2);
    String cursor = "0";
    do {
      Reply page = client.call("REWIND", "MATCH", "*", "TO", before, "CURSOR", cursor);
      cursor = Replied.text(Replied.elements(page).get(1));
    } while (!cursor.equals("0"));

    assertThat(number("SCARD", "s")).isEqualTo(1_800_000);
    assertThat(number("ZRANK", "z", "m1799999")).isEqualTo(1_799_999);
    assertThat(number("EXISTS", "small")).isEqualTo(1);
  }

  private static String[] addThousand(String command, String key, int thousand) {
    List<String> words = new ArrayList<>(List.of(command, key));
    for (int i = 1_000 * thousand; i < 1_000 * (thousand + 1); i++) {
      if (command.equals("ZADD")) {
        words.add("" + i);
      }
      words.add("m" + i);
    }
    return words.toArray(String[]::new);
  }

  @Test
  void aSetOfLargeMembersTakesAnyNumberOfSmallChanges() throws IOException {
    repeat(3_000, i -> words("SADD", "s", i + KB.repeat(100)));

    repeat(2 * 12_002, i -> words(i % 2 == 0 ? "SADD" : "SREM", "s", "small"));

    assertThat(number("SCARD", "s")).isEqualTo(3_000);
  }

  @Test
  void aSetOfHugeMembersIsWalkedInSmallPages() throws IOException {
    for (int i = 0; i < 300; i++) {
      client.call("SADD", "s", i + KB.repeat(1_000));
    }

    assertThat(number("SDIFFSTORE", "d", "s", "s")).isZero();
  }

  // ---- Tombstones, complexity and tables ----

  @Test
  void manyKeysExpireAtOnce() throws IOException {
    String at = Long.toString(System.currentTimeMillis() + 15_000);
    repeat(200_000, i -> words("SET", "k" + i, "v", "PXAT", at));

    Await.until("all keys swept", BOUND, () -> !cluster.info(1, "keyspace").containsKey("db0"));
  }

  @Test
  void aDifferenceOfManySets() throws IOException {
    repeat(10, i -> addThousand("SADD", "s", i));
    repeat(600, i -> words("SADD", "one" + i, "m" + i));
    List<String> command = new ArrayList<>(List.of("SDIFFSTORE", "d", "s"));
    IntStream.range(0, 600).forEach(i -> command.add("one" + i));

    assertThat(number(command.toArray(String[]::new))).isEqualTo(9_400);
  }

  @Test
  void scriptsFailWithManyDifferentErrors() throws IOException {
    for (int done = 0; done < 30_000; done += 100) {
      pipelined(done, 100, i -> words("EVAL", "return {err=ARGV[1]}", "0", i + KB.repeat(10)));
    }

    assertThat(cluster.info(cluster.awaitLeader(), "errorstats")).hasSizeLessThan(200);
  }

  // ---- Sending ----

  private static String[] words(String... words) {
    return words;
  }

  private long number(String... words) throws IOException {
    return Replied.number(client.call(words));
  }

  private Reply eval(String script) throws IOException {
    return client.call("EVAL", script, "0");
  }

  /** The text of an error; empty for any other reply. */
  private static String errorOf(Reply reply) {
    String error = RawConnection.errorOf(reply);
    return error == null ? "" : error;
  }

  /** Sends commands that must all succeed. */
  private void repeat(int count, IntFunction<String[]> command) throws IOException {
    int step = command.apply(0).length > 100 ? 10 : 500;
    for (int done = 0; done < count; done += step) {
      for (Reply reply : pipelined(done, Math.min(step, count - done), command)) {
        assertThat(errorOf(reply)).isEmpty();
      }
    }
  }

  private Reply exec(int count, IntFunction<String[]> command) throws IOException {
    client.call("MULTI");
    for (int done = 0; done < count; done += 1_000) {
      pipelined(done, Math.min(1_000, count - done), command);
    }
    return client.call("EXEC");
  }

  private List<Reply> pipelined(int first, int count, IntFunction<String[]> command)
      throws IOException {
    return Replied.pipelined(
        client, IntStream.range(first, first + count).mapToObj(command).toList());
  }
}
