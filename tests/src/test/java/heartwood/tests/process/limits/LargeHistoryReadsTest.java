package heartwood.tests.process.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every read of history gets deep, wide and long values, on a heap of 128 MB. {@code -Dtest.seed}
 * changes their sizes and the order of the reads. {@code -Dtest.values=REGEX} chooses the values by
 * their names. All of them, with a dot, take about two minutes of CPU time.
 */
@Tag("slow")
@Tag("long")
class LargeHistoryReadsTest {
  private static final Pattern VALUES =
      Pattern.compile(System.getProperty("test.values", "nested wide|deep document|long field"));

  private static final int LIMIT_MILLIS = 1500;

  /** A busy machine stretches elapsed time, but not this. It includes the node's other threads. */
  private static final Duration MAX_CPU_TIME = Duration.ofMillis(4 * LIMIT_MILLIS);

  private static final String REFUSALS =
      "(?s).*(long-read-max-ms|command-budget|too large for this node's memory|exceed 64 MB"
          + "|the command was executed, but|used up their budget).*";

  /** The interval from {from} to {until} has two versions, and one more follows it. */
  private static final List<String> READS =
      List.of(
          "AT @{until} {whole}",
          "AT @{until} FT.SEARCH index *",
          "CLIENT ASOF now",
          "HISTORY k",
          "HISTORY k FIELD f COUNT 100",
          "HISTORY k PATH $.* REV",
          "TIMELINE AUTHORS @{start} now",
          "TIMELINE AUTHORS @{from} @{until} SUMMARY",
          "TIMELINE CONFLICTS k @{from} @{until} WITHCAUSES",
          "TIMELINE CONFLICTS k @{from} @{until} ONCONFLICT MERGE",
          "TIMELINE CONFLICTS k @{from} @{until} GROUPS",
          "TIMELINE CONFLICTS k @{from} @{until} OBSTACLE",
          "TIMELINE CONFLICTS k @{from} @{until} VERDICT skipped hash 1 0 amended",
          "TIMELINE CONFLICTS k @{from} @{until} WRITES",
          "TIMELINE DIFF @{start} now",
          "TIMELINE INFO",
          "TIMELINE KEYS *",
          "TIMELINE NOW",
          "TIMELINE PINS",
          "TIMELINE RESOLVE @{from}",
          "TIMELINE PLAN k @{from} @{until} ONCONFLICT SUBTRACT COUNT 1000",
          "TIMELINE PLAN k @{start} @{until} PATH $.* FIELD *",
          "TIMELINE REVISION k",
          "TIMELINE SHOW @{until}",
          "TIMELINE SUMMARY @{from} @{until}",
          "TIMELINE SUMMARY @{start} now LIST PATH $.* FIELD *",
          "TIMELINE SUMMARY @{from} now PREVIEW ONCONFLICT MERGE",
          "TIMELINE USAGE *",
          "TIMELINE WAIT @{until}",
          "TIMELINE WATCH @{from} k",
          "TIMELINE WRITERS @{from} now WITHOPTIONS");

  private final CommandTable table = CommandTable.ofDescriptions();
  private final Random random = new Random(Long.getLong("test.seed", 1));
  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void everyReadOfHistoryIsSent() {
    assertThat(READS.stream().map(read -> specOf(read).name()))
        .containsAll(
            table.all().stream()
                .filter(spec -> spec.isIn(AclCategory.HISTORY))
                .filter(
                    spec -> !spec.isWrite() && !spec.name().matches("timeline|.*\\|help|raft\\|.*"))
                .map(CommandSpec::name)
                .toList());
  }

  @Test
  void eachReadGetsAResultOrARefusalInTimeAndTheNodeStaysUp() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.withAdminPorts(
            1,
            "-Xmx128m",
            "-XX:+ExitOnOutOfMemoryError",
            "--long-read-max-ms",
            "" + LIMIT_MILLIS)) {
      cluster.awaitLeader();
      cluster.call(1, "FT.CREATE", "index", "ON", "JSON", "SCHEMA", "$.n", "AS", "n", "NUMERIC");
      List<LargeHistory> values = LargeHistory.all(random);
      for (int i = 0; i < values.size(); i++) {
        if (VALUES.matcher(values.get(i).name()).find()) {
          // Only database 0 can have an index, so the documents share it.
          boolean isDocument = values.get(i).wholeRead().startsWith("JSON");
          readAll(cluster, isDocument ? 0 : i + 1, values.get(i));
        }
      }
      assertThat(cluster.call(1, "SET", "after", "all")).isEqualTo(new Reply.SimpleString("OK"));
    }
  }

  private void readAll(LocalCluster cluster, int database, LargeHistory value) throws Exception {
    List<String> reads = new ArrayList<>(READS);
    FeedName.PREFIXES.forEach(prefix -> reads.add("XRANGE " + prefix + "* {from} {until}"));
    Collections.shuffle(reads, random);
    long pid = Long.parseLong(Objects.requireNonNull(cluster.info(1, "server").get("process_id")));
    ProcessHandle node = ProcessHandle.of(pid).orElseThrow();
    try (RawConnection client = cluster.connect(1)) {
      client.call("SELECT", "" + database);
      long start = write(client, List.of(List.of("DEL", "k")));
      long from = write(client, value.writes().apply(1));
      write(client, value.writes().apply(2));
      long until = write(client, value.writes().apply(3));
      write(client, value.writes().apply(4));
      for (String read : reads) {
        String[] words =
            read.replace("{start}", "" + start)
                .replace("{from}", "" + from)
                .replace("{until}", "" + until)
                .replace("{whole}", value.wholeRead())
                .split(" ", -1);
        String what = value.name() + ": " + read;
        if (read.contains("FT.") && database != 0) {
          continue;
        }
        judge(node, what, () -> RawConnection.errorOf(client.call(words)));
        client.call("RESET");
        client.call("SELECT", "" + database);
        // The other ways lead to the same code, so a sample of the reads takes each.
        CommandSpec spec = specOf(read);
        boolean canBeLogged = read.matches("HISTORY.*|TIMELINE (?!WAIT|WATCH).*");
        if (canBeLogged && !spec.has(CommandFlag.NO_MULTI) && random.nextInt(3) == 0) {
          judge(node, what + " in a write", () -> errorInTransaction(client, words));
        }
        if (random.nextInt(10) == 0) {
          judge(node, what + " over HTTP", () -> errorOverHttp(cluster, database, words));
        }
      }
    }
  }

  private CommandSpec specOf(String read) {
    return Objects.requireNonNull(table.lookup(Arguments.of(read.split(" ", -1))), read);
  }

  /** Returns the last revision. */
  private static long write(RawConnection client, List<List<String>> commands) throws IOException {
    for (List<String> command : commands) {
      assertThat(RawConnection.errorOf(client.call(command.toArray(String[]::new)))).isNull();
    }
    return ((Reply.IntegerReply) Replied.elements(client.call("TIMELINE", "NOW")).get(0)).value();
  }

  private static void judge(ProcessHandle node, String what, Callable<@Nullable String> read) {
    Duration before = cpuTimeOf(node);
    String error;
    try {
      error = read.call();
    } catch (Exception e) {
      throw new AssertionError("no reply to " + what, e);
    }
    Duration used = cpuTimeOf(node).minus(before);
    System.out.printf("%5d ms  %s  %s%n", used.toMillis(), what, error == null ? "" : error);
    if (error != null) {
      assertThat(error).as(what).matches(REFUSALS);
    }
    assertThat(used).as(what).isLessThan(MAX_CPU_TIME);
  }

  private static Duration cpuTimeOf(ProcessHandle node) {
    return node.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** An error of the read itself counts as a result, because a write lacks some of its options. */
  private static @Nullable String errorInTransaction(RawConnection client, String[] words)
      throws IOException {
    client.call("MULTI");
    client.call("INCR", "writes");
    client.call(words);
    return RawConnection.errorOf(client.call("EXEC"));
  }

  /** Sends a read as the data browser does. */
  private @Nullable String errorOverHttp(LocalCluster cluster, int database, String[] words)
      throws IOException, InterruptedException {
    String form =
        Stream.of(words)
            .map(word -> "&word=" + URLEncoder.encode(word, UTF_8))
            .collect(joining("", "reply=exact&database=" + database, ""));
    URI uri = URI.create("http://127.0.0.1:" + cluster.address(1).adminPort() + "/v1/commands");
    var response =
        http.send(
            HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(form)).build(),
            BodyHandlers.discarding());
    String noReply = response.headers().firstValue("heartwood-no-reply").orElse("");
    return response.statusCode() == 200 || noReply.equals("too-large") ? null : response.toString();
  }
}
