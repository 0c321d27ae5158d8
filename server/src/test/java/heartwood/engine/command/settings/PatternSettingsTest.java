package heartwood.engine.command.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.acl.User;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.raft.node.Proposal;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.ConfigEntry;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How CONFIG SET reads a list of patterns, and what becomes of the lists of old entries. */
class PatternSettingsTest {
  private DispatchRig rig;
  private ScriptedClient client;

  PatternSettingsTest() {
    rig = new DispatchRig().lead();
    client = rig.proxiedClient();
  }

  @ParameterizedTest
  @CsvSource({
    " cache-keys, users::SimpleKey *",
    " cache-keys, page: *",
    " cache-keys, 'page:\t** view:*'",
    " history-exclude-pattern, secret: *",
    " history-exclude-pattern, \"secret: *\""
  })
  void loneStarIsRefusedBeforeItIsLogged(String setting, String value) {
    long lastIndex = rig.node.core().lastIndex();

    assertThat(set(setting, value)).startsWith("-ERR").contains("would match every key", "\\ *'");
    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex);
  }

  @Test
  void whiteSpaceSeparatesAndEnclosingQuotesAreDropped() {
    for (String text :
        List.of(
            "\"a:* b:*\"", "'a:*' \"b:*\"", "a:*\tb:*\r\n", "\na:*\nb:*\n", "\" 'a:* b:*' \"\r")) {
      set("cache-keys", "");
      set("history-exclude-pattern", "");

      assertThat(set("cache-keys", text) + set("history-exclude-pattern", text))
          .isEqualTo("+OK+OK");
      assertThat(cache().patterns()).as(text).containsExactly("a:*", "b:*");
      assertThat(HistorySettings.read(rig.state.store().read()).excludePatterns())
          .containsExactly("a:*", "b:*");
    }
    assertThat(set("cache-databases", "\"1\t2\"\r\n")).isEqualTo("+OK");
    assertThat(cache().databases()).containsExactly(1, 2);
  }

  @Test
  void escapedSpaceStaysInItsPattern() {
    assertThat(set("cache-keys", "users::SimpleKey\\ *")).isEqualTo("+OK");

    assertThat(covers("users::SimpleKey [1]")).isTrue();
    assertThat(covers("order:1")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\xac\\xed\\x00\\x05t??page:*", "\u00ac\u00ed\0\5t??page:*"})
  void binaryPatternMatchesItsBytes(String value) {
    logUnchecked(value);

    assertThat(covers("\u00ac\u00ed\0\5t\0\tpage:1234")).isTrue();
    assertThat(cache().patterns()).containsExactly("\\xac\\xed\\x00\\x05t??page:*");
  }

  @Test
  void newEntryCannotStoreALoneStar() {
    logUnchecked("page: *");

    assertThat(cache().isUnset()).isTrue();
  }

  @Test
  void oldEntryKeepsItsPatternsAndTheirTextSetsThemAgain() {
    logInOldRelease("\"a:*\tb\\ \\xac* c:*\"\r");
    byte[] row = cache().encode();
    assertThat(cache().rawPatterns())
        .map(each -> new String(each, ISO_8859_1))
        .containsExactly("\"a:*\tb\\", "\\xac*", "c:*\"\r");
    set("cache-keys", String.join(" ", cache().patterns()));

    assertThat(cache().encode()).isEqualTo(row);
  }

  @Test
  void storedLoneStarEvictsNothingUntilItIsCorrected() {
    logInOldRelease("page: *");
    set("cache-max-bytes", "20k");

    for (String kind : List.of("order:", "page:")) {
      client.run(
          IntStream.range(0, 100)
              .mapToObj(i -> "SET " + kind + i + " " + "v".repeat(1000))
              .toArray(String[]::new));
    }
    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":200");

    set("cache-keys", "page:*");
    assertThat(rig.state.cache().status().bytes()).isLessThanOrEqualTo(20_000);
    assertThat(rig.ask(client, "KEYS order:*")).startsWith("*100");
  }

  private String set(String setting, String value) {
    return client.runWords("CONFIG", "SET", setting, value).lastHeard();
  }

  /** Upgrades a cluster in which release 0.10.0 has logged cache-keys. */
  private void logInOldRelease(String value) {
    OldCluster old = new OldCluster(10);
    rig = old.rig;
    rig.followNext(entryOf(value).payload());
    client = old.upgrade().proxiedClient();
  }

  private void logUnchecked(String value) {
    rig.node.propose(entryOf(value));
    rig.settle();
  }

  /** An entry that sets cache-keys. Each character stands for a byte. */
  private Proposal entryOf(String value) {
    ConfigEntry entry = new ConfigEntry(User.RESCUE.number());
    entry.add(
        SharedSetting.CACHE_KEYS.commandIn(rig.engine.table()),
        Arguments.of(
            Stream.of("CONFIG", "SET", "cache-keys", value)
                .map(each -> each.getBytes(ISO_8859_1))
                .toArray(byte[][]::new)));
    return entry.seal(
        rig.state.applied().clusterVersion(), rig.engine.logClock().millis(), 0, isCommitted -> {});
  }

  private CacheSettings cache() {
    return rig.state.cache().status().settings();
  }

  private boolean covers(String key) {
    return cache().covers(0, key.getBytes(ISO_8859_1));
  }
}
