package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An ignored directive takes the values that Redis takes, and never what follows them. */
class RedisValuesTest {
  private static final String SECRET = "hunter2";

  private static final String VALID =
      """
      save 900 1 300 10
      save "900 1"
      save ""
      appendonly YES
      appendfsync everysec
      dbfilename "my dump.rdb"
      maxmemory 1.5GB
      maxmemory-clients 5%
      maxmemory-policy allkeys-lrm
      masterauth "a --b"
      masteruser ""
      oom-score-adj-values 0 -200 800
      shutdown-on-sigterm nosave now
      sanitize-dump-payload clients
      cluster-slot-stats-enabled cpu mem
      latency-tracking-info-percentiles ""
      rdbcompression zstd
      repl-compression 3
      repl-compression lz4
      cluster-replica-no-failover if-empty
      cluster-bus-port-protected-mode yes
      maxmemory-scripts 5%
      replicaof no one
      loadmodule /lib/redisearch.so TIMEOUT 500
      """;

  private final Path file;

  RedisValuesTest(@TempDir Path directory) {
    file = directory.resolve("redis.conf");
  }

  private static List<String> validLines() {
    Stream<String> defaults =
        InertSettings.names().stream()
            .map(name -> name + " \"" + InertSettings.DEFAULTS.get(name) + "\"");
    return Stream.concat(VALID.lines(), defaults).toList();
  }

  @Test
  void validValuesStartWithThePasswordAfterThem() throws Exception {
    for (String line : validLines()) {
      List<String> flags = ConfigWords.split("--" + line + " --requirepass " + SECRET);
      String value = String.join(" ", flags.subList(1, flags.size() - 2));

      assertThat(
              List.of(
                  ConfigReader.read(flags),
                  asRedis(flags),
                  fromFile(line + "\nrequirepass " + SECRET),
                  fromVariable(line, value, "--requirepass", SECRET)))
          .as(line)
          .allMatch(config -> config.get(Directives.REQUIREPASS).equals(SECRET));
    }
  }

  @Test
  void aPasswordOrFileAmongTheValuesStopsTheStart() throws Exception {
    for (String line : validLines()) {
      for (String rest : List.of(" requirepass " + SECRET, " /etc/redis.conf")) {
        List<String> flags = ConfigWords.split("--" + line + rest);

        assertRefused(line, () -> ConfigReader.read(flags));
        assertRefused(line, () -> asRedis(flags));
        assertRefused(line, () -> fromFile(line + rest + "\n" + line));
        assertRefused(line, () -> new RedisConfig(file, List.of(), remark -> {}));
      }
      assertRefused(line, () -> fromVariable(line, "1 --requirepass " + SECRET));
    }
  }

  @Test
  void aFlagWhoseValueTheShellHasDroppedDoesNotTakeTheNextFlag() {
    List<String> names = new ArrayList<>(validLines().stream().map(RedisValuesTest::name).toList());
    Directives.all().forEach(directive -> names.add(directive.name()));
    names.removeIf("save"::equals); // It needs no value.
    for (String name : names) {
      assertRefused(name, () -> asRedis(List.of("--" + name, "--requirepass", SECRET)));
      assertRefused(name, () -> asRedis(List.of("--" + name, "--requirepass " + SECRET)));
    }
  }

  @Test
  void aFileInPlaceOfAValueStopsTheStart() {
    for (String flag : List.of("--save", "--hz", "--daemonize", "--maxmemory-policy")) {
      assertRefused(flag, () -> asRedis(List.of(flag, "redis.conf")));
    }
  }

  @Test
  void aFileInPlaceOfATextStopsTheStart(@TempDir Path folder) throws IOException {
    String file =
        Files.writeString(folder.resolve("redis.conf"), "requirepass " + SECRET).toString();

    for (String flag : List.of("--masterauth", "--syslog-ident", "--appendfilename")) {
      assertRefused(flag, () -> asRedis(List.of(flag, file)));
    }
  }

  private static void assertRefused(String what, ThrowingCallable start) {
    assertThatThrownBy(start, "%s", what)
        .isInstanceOf(ConfigException.class)
        .hasMessageNotContaining(SECRET);
  }

  private static String name(String line) {
    return line.split(" ", 2)[0];
  }

  private static ServerConfig asRedis(List<String> flags) throws ConfigException {
    return new RedisCommandLine(flags, Map.of(), remark -> {}).config();
  }

  private ServerConfig fromFile(String text) throws ConfigException, IOException {
    return ConfigReader.read(Files.writeString(file, text));
  }

  private static ServerConfig fromVariable(String line, String value, String... flags)
      throws ConfigException {
    String variable = "HEARTWOOD_" + name(line).toUpperCase(Locale.ROOT).replace('-', '_');
    return ConfigReader.read(List.of(flags), Map.of(variable, value), remark -> {});
  }
}
