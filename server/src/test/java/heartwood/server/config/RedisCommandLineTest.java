package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisCommandLineTest {
  private final List<String> remarks = new ArrayList<>();

  @Test
  void hasTheDefaultsOfRedisAndStaysProtected() throws ConfigException {
    RedisCommandLine redis = read();

    assertThat(redis.config().get(Directives.PORT)).isEqualTo(6379);
    assertThat(redis.config().text(Directives.BIND)).isEqualTo("* -::*");
    assertThat(redis.config().get(Directives.CLUSTER_ENABLED)).isFalse();
    assertThat(redis.config().get(Directives.PROTECTED_MODE)).isTrue();
    assertThat(redis.dumpSettings().rdbFile()).isEqualTo(Path.of("dump.rdb").toAbsolutePath());
    assertThat(redis.dumpSettings().isAppendOnly()).isFalse();
    assertThat(remarks).isEmpty();
  }

  @Test
  void readsFlagsByTheRulesOfRedis() throws ConfigException {
    ServerConfig config =
        read("--save", "--port 6380", "--requirepass", "--a b", "--bind", "127.0.0.1 ::1", "--save")
            .config();

    assertThat(config.get(Directives.PORT)).isEqualTo(6380);
    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("--a b");
    assertThat(config.get(Directives.BIND)).containsExactly("127.0.0.1", "::1");
  }

  @Test
  void aPasswordThatTheShellHasDroppedStopsTheStart() {
    assertThatThrownBy(() -> read("--requirepass")).hasMessageContaining("wrong number");
    assertThatThrownBy(() -> read("--requirepass", "--protected-mode", "no"))
        .hasMessageContaining("wrong number");
  }

  @Test
  void flagsOverrideTheFileAndPathsBeginAtDir(@TempDir Path directory)
      throws ConfigException, IOException {
    Path file = directory.resolve("redis.conf");
    Files.write(
        file, List.of("dir " + directory, "appendonly no", "appendfilename a", "aclfile users"));

    RedisCommandLine redis = read(file.toString(), "--appendonly", "YES");

    assertThat(redis.dumpSettings().isAppendOnly()).isTrue();
    assertThat(redis.dumpSettings().manifest())
        .isEqualTo(directory.resolve("appendonlydir/a.manifest"));
    assertThat(redis.config().get(Directives.ACLFILE)).isEqualTo(directory + "/users");
  }

  @Test
  void anIncludedPasswordIsFoundBelowDirOrStopsTheStart(@TempDir Path directory)
      throws ConfigException, IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    Path file = directory.resolve("redis.conf");
    Files.write(file, List.of("dir " + data, "protected-mode no", "include auth/*.conf"));
    assertThatThrownBy(() -> read(file.toString())).hasMessageContaining("folder is missing");

    Path folder = Files.createDirectory(data.resolve("auth"));
    Files.writeString(folder.resolve("a.conf"), "requirepass secret");

    assertThat(read(file.toString()).config().get(Directives.REQUIREPASS)).isEqualTo("secret");
  }

  @Test
  void anEvictionPolicyIsAcceptedWithAWarning() throws ConfigException {
    RedisCommandLine redis = read("--maxmemory", "256mb", "--maxmemory-policy", "allkeys-lru");

    assertThat(redis.evictionWarning()).contains("nothing is evicted", "cache-max-bytes 256mb");
    assertThat(FirstValues.given(redis.config())).isEmpty();
  }

  @Test
  void savePointsAddUpAndOutliveARewrite(@TempDir Path directory) throws Exception {
    Path file = Files.write(directory.resolve("redis.conf"), List.of("save 9 1", "save 3 10"));
    assertThat(read().config().get(Directives.SAVE)).isEqualTo("3600 1 300 100 60 10000");
    assertThat(read(file.toString(), "--save", "").config().get(Directives.SAVE)).isEmpty();
    assertThat(read("--dbfilename", "").config().get(Directives.SAVE)).isEmpty();
    LiveConfig live = new LiveConfig(read(file.toString(), "--save", "1 99").config(), file);
    assertThat(live.get(Directives.SAVE)).isEqualTo("9 1 3 10 1 99");

    for (String points : List.of("5 6 7 8", "")) {
      live.set(Map.of("save", points, "appendonly", "yes", "dbfilename", "a.rdb"));
      live.rewrite();

      ServerConfig next = read(file.toString()).config();
      assertThat(DumpSettings.LIVE.stream().map(next::text)).containsOnly(points, "yes", "a.rdb");
    }
    Map.of("save", "1", "appendonly", "1", "dbfilename", "PASSWORD")
        .forEach(
            (name, value) ->
                assertThatThrownBy(() -> live.set(Map.of(name, value)))
                    .isInstanceOf(ConfigChangeException.class));
  }

  @Test
  void portZeroOpensNoPort() throws ConfigException {
    assertThat(read("--port", "0", "--unixsocket", "s").config().get(Directives.BIND)).isEmpty();
    assertThatThrownBy(() -> read("--port", "0")).hasMessageContaining("not listen anywhere");
  }

  @Test
  void mistakesThatWouldHideDataStopTheStart(@TempDir Path directory) {
    assertThatThrownBy(() -> read("--appendonly", "true")).hasMessageContaining("'yes' or 'no'");
    assertThatThrownBy(() -> read("--dir", directory + "/unmounted"))
        .hasMessageContaining("No such file");
  }

  private RedisCommandLine read(String... arguments) throws ConfigException {
    return new RedisCommandLine(List.of(arguments), Map.of(), remarks::add);
  }
}
