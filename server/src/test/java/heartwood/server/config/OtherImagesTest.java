package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.CommandTable;
import heartwood.server.auth.ConfiguredUsers;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OtherImagesTest {
  private final Map<String, String> environment =
      new HashMap<>(Map.of("HEARTWOOD_REDIS_ENTRYPOINT", "redis"));
  private final Path root;

  OtherImagesTest(@TempDir Path root) {
    this.root = root;
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS_PASSWORD, pw",
    "VALKEY_PASSWORD, pw",
    "REDIS_PASSWORD_FILE, pw",
    "REDIS_ARGS, --save 60 1 --requirepass pw",
    "REDIS_EXTRA_FLAGS, --requirepass pw",
    "VALKEY_EXTRA_FLAGS, --requirepass pw",
    "redis-stack.conf, requirepass pw",
    "opt/bitnami/redis/etc/redis.conf, requirepass pw",
    "opt/bitnami/redis/mounted-etc/redis.conf, requirepass pw",
    "opt/bitnami/valkey/mounted-etc/overrides.conf, requirepass pw"
  })
  void aPasswordIsObeyedOrKeepsOtherContainersOut(String source, String text) throws Exception {
    Path file = write(source, text);
    environment.put(source, source.endsWith("_FILE") ? file.toString() : text);

    assertThat(read().config().get(Directives.REQUIREPASS)).isEqualTo("pw");
    assertThat(accepts("10.0.0.1", "--appendonly", "yes")).isFalse();

    environment.remove("HEARTWOOD_REDIS_ENTRYPOINT");
    assertThat(read().config().get(Directives.REQUIREPASS)).isEmpty();
    assertThat(NetworkRules.denial(read().config())).contains(source);
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS_DISABLE_COMMANDS, FLUSHALL",
    "VALKEY_TLS_ENABLED, yes",
    "REDIS_REPLICATION_MODE, slave",
    "REDIS_NODES, a b c",
    "REDIS_AOF_ENABLED, maybe",
    "REDIS_PASSWORD_FILE, /dev/null",
    "REDIS_PASSWORD_FILE, no-such-file"
  })
  void whatCannotBeObeyedIsRefusedByName(String variable, String value) {
    environment.put(variable, value);

    assertThatThrownBy(this::read)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(variable);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void passwordFileFromWindowsHasTheSamePassword(String charset) throws Exception {
    Path file = root.resolve("password");
    Files.writeString(file, "\ufeff sésame\r\n \t\r\n", Charset.forName(charset));
    environment.put("REDIS_PASSWORD_FILE", file.toString());

    assertThat(read().config().get(Directives.REQUIREPASS)).isEqualTo(" sésame");
  }

  @Test
  void bitnamisVolumeAndVariablesHaveTheirOwnPrecedence() throws Exception {
    Path data = Files.createDirectories(root.resolve("bitnami/redis/data"));
    environment.putAll(Map.of("REDIS_PORT_NUMBER", "7000", "REDIS_RDB_POLICY", "900#1 60#5"));
    assertThat(read().directory()).isEqualTo(data);
    assertThat(read().dumpSettings().isAppendOnly()).isTrue();

    Path replaced = write("opt/bitnami/redis/etc/redis.conf", "port 7001");
    assertThat(read().config().get(Directives.PORT)).isEqualTo(7000);
    write("opt/bitnami/redis/mounted-etc/overrides.conf", "port 7002");
    assertThatThrownBy(this::read).hasMessageContaining("overrides.conf");
    Files.delete(replaced);
    assertThat(read().config().get(Directives.PORT)).isEqualTo(7002);
  }

  @ParameterizedTest
  @CsvSource({
    "true, 10.255.0.1 172.16.0.1 172.31.255.255 192.168.0.1 fd00::1 fc00::1 ::ffff:10.0.0.1",
    "false, 192.0.2.1 172.32.0.1 100.64.0.1 169.254.0.1 2001:db8::1 fe80::1 ::ffff:192.0.2.1"
  })
  void onlyTheTagAcceptsPrivateAddresses(boolean isPrivate, String addresses) throws Exception {
    for (String address : addresses.split(" ", -1)) {
      environment.put("HEARTWOOD_REDIS_ENTRYPOINT", "redis");
      assertThat(accepts(address)).as(address).isEqualTo(isPrivate);
      assertThat(accepts(address, "--protected-mode", "yes")).isFalse();
      assertThat(accepts(address, "--protected-mode", "no")).isTrue();
      environment.clear();
      assertThat(accepts(address)).isFalse();
    }
  }

  @Test
  void anEmptyPasswordAfterAMissingProgramOpensNothing() throws Exception {
    environment.put("HEARTWOOD_NOT_FOUND", root.resolve("mark").toString());
    assertThat(accepts("10.0.0.1", "--requirepass", "")).isTrue();

    write("mark", "");

    assertThat(accepts("10.0.0.1", "--requirepass", "")).isFalse();
    assertThat(accepts("10.0.0.1", write("generated.conf", "").toString())).isFalse();
    assertThatThrownBy(
            () ->
                ConfiguredUsers.read(read("--user", "app", "on", ">").config(), new CommandTable()))
        .hasMessageContaining("user app: its password is empty");
    assertThat(accepts("10.0.0.1")).isTrue();
  }

  @Test
  void aPasswordThatRedisImageIgnoresIsNamed() throws Exception {
    environment.put("REDIS_PASSWORD", "pw");
    StringBuilder remarks = new StringBuilder();

    new RedisCommandLine(List.of(), environment, root, remarks::append);

    assertThat(remarks).contains("REDIS_PASSWORD", "NOAUTH");
  }

  @Test
  void aRewriteKeepsTheFullProtectedMode() throws Exception {
    Path file = write("redis.conf", "");
    LiveConfig config = new LiveConfig(read(file.toString()).config(), file);

    config.set(Map.of("protected-mode", "yes"));
    config.rewrite();

    assertThat(accepts("10.0.0.1", file.toString())).isFalse();
  }

  @Test
  void aVariableThatNamesTheImageForComposeOpensNothing() throws Exception {
    environment.clear();
    environment.put("HEARTWOOD_IMAGE", "heartwood:1.2.3");

    assertThat(accepts("10.0.0.1")).isFalse();
  }

  private boolean accepts(String address, String... arguments) throws Exception {
    return NetworkRules.acceptsClient(
        read(arguments).config(), InetAddress.getByName(address), false);
  }

  private Path write(String name, String line) throws IOException {
    Files.createDirectories(root.resolve(name).resolveSibling(""));
    return Files.writeString(root.resolve(name), line + "\n");
  }

  private RedisCommandLine read(String... arguments) throws ConfigException {
    return new RedisCommandLine(List.of(arguments), environment, root, remark -> {});
  }
}
