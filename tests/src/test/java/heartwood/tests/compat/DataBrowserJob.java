package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The tests of one job of the data browser. Each test begins without keys. Related jobs are nested
 * in one test class, and share its {@link DataBrowserRig}, so they run one after another. {@code
 * -Dtest='DataBrowserWritingTest$Edits'} runs one job.
 */
@Execution(ExecutionMode.SAME_THREAD)
abstract class DataBrowserJob {
  static final String CONFLICTS = "#conflicts summary code";
  static final String DIFF = ".diff > * > *";

  private static final int BATCH = 1000;

  final Browser browser;
  final DataPage page;
  LocalCluster cluster;
  Jedis client;

  /** The leader when the test began. It serves the page; the client uses another node. */
  int home;

  private final DataBrowserRig rig;
  private boolean isHomeKilled;

  DataBrowserJob(DataBrowserRig rig) {
    this.rig = rig;
    browser = rig.browser;
    page = rig.page;
    cluster = rig.cluster();
  }

  @BeforeEach
  void beginEmpty() {
    home = cluster.awaitLeader();
    cluster.call(other(), "FLUSHALL");
    client = connect();
  }

  Jedis connect() {
    return new Jedis("127.0.0.1", cluster.address(other()).proxyPort(), (int) BOUND.toMillis());
  }

  void replaceCluster() {
    replaceCluster(ClusterVersion.LATEST);
  }

  /** Runs a test on a cluster that is held at version 12. The next test gets a new one. */
  void atVersion12(Runnable test) {
    replaceCluster(12);
    try {
      test.run();
      assertThat(browser.errors()).isEmpty();
    } finally {
      replaceCluster();
    }
  }

  private void replaceCluster(int version) {
    browser.load("about:blank");
    client.close();
    rig.replaceCluster(version);
    cluster = rig.cluster();
    beginEmpty();
  }

  @AfterEach
  void pageHadNoErrors() {
    client.close();
    if (isHomeKilled) {
      isHomeKilled = false;
      cluster.start(home);
      cluster.call(home, "DBSIZE");
    }
    browser.evaluate("sessionStorage.clear()");
    assertThat(browser.errors()).isEmpty();
  }

  void closeDialog() {
    page.click("#restore-close");
    Await.until("the pin is removed", BOUND, () -> pins().isEmpty());
  }

  int other() {
    return home % 3 + 1;
  }

  void killHome() {
    isHomeKilled = true;
    cluster.kill(home);
  }

  void load(String fragment) {
    page.load(cluster.address(home).adminPort(), fragment);
  }

  String now() {
    return "@" + list("TIMELINE NOW").get(0);
  }

  long lastRevisionOf(String key) {
    return (Long) ((List<?>) list("HISTORY " + key + " NOVALUES COUNT 1").get(0)).get(0);
  }

  boolean isOverQuota() {
    try {
      run("SET probe v");
      return false;
    } catch (JedisDataException e) {
      assertThat(e).hasMessageStartingWith("OOM");
      return true;
    }
  }

  List<?> pins() {
    return list("TIMELINE PINS");
  }

  void run(String... lines) {
    Stream.of(lines).forEach(this::reply);
  }

  List<?> list(String line) {
    return (List<?>) reply(line);
  }

  Object reply(String line) {
    return send(List.of(line.split(" ", -1)));
  }

  /** Sends a command with the words for a number of items, in batches. */
  void fill(int count, IntFunction<Stream<String>> wordsOfItem, String... command) {
    for (int first = 0; first < count; first += BATCH) {
      Stream<String> items =
          IntStream.range(first, Math.min(count, first + BATCH))
              .boxed()
              .flatMap(wordsOfItem::apply);
      send(Stream.concat(Stream.of(command), items).toList());
    }
  }

  private Object send(List<String> words) {
    return client.sendCommand(
        () -> words.get(0).getBytes(UTF_8), words.stream().skip(1).toArray(String[]::new));
  }
}
