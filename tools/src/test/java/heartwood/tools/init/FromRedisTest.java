package heartwood.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.acl.Rules;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.tools.backup.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code heartwood init --from-redis} takes over, and what it leaves out. */
@Tag("slow")
@Tag("long")
class FromRedisTest {
  private static final String HASH = "#" + Rules.hashOf("pw".getBytes(UTF_8));
  private static final String ALL = "~* &* +@all -@history -export -import -raft";

  private final Path directory;
  private final Path node;

  FromRedisTest(@TempDir Path directory) {
    this.directory = directory;
    node = directory.resolve("out/db1");
  }

  @Test
  void settingsAreTakenOverAndTheRestIsListedWithReasons() throws IOException {
    write("conf.d/more.conf", "timeout 300\nclient-output-buffer-limit \"pubsub 1mb 0 0\"");

    String printed =
        init(
            """
            include conf.d/*.conf
            notify-keyspace-events Ex
            dir /var/lib/redis
            hz 10
            loglevel nothing
            maxmemory 1gb
            maxmemory-policy allkeys-lru
            masterauth secret
            rdma-port 1
            """);

    ServerConfig config = NodeFolder.config(node);
    assertThat(config.get(Directives.TIMEOUT)).isEqualTo(300);
    assertThat(config.text(Directives.NOTIFY_KEYSPACE_EVENTS)).isEqualTo("xE");
    assertThat(config.text(Directives.CLIENT_OUTPUT_BUFFER_LIMIT)).endsWith("pubsub 1048576 0 0");
    assertThat(config.get(Directives.DIR)).isEqualTo(node.resolve("data").toString());
    assertThat(printed)
        .contains("dir: the nodes have their own", "hz: no effect", "loglevel: argument")
        .contains("maxmemory-policy: nothing is evicted", "rdma-port: unknown here")
        .doesNotContain("secret");
  }

  @Test
  void noSelectorReachesHistoryOrARenamedCommand() throws IOException {
    String printed =
        init(
            """
            rename-command FLUSHALL ""
            rename-command KEYS secret
            rename-command DEBUG ""
            user app on >pw ~a:* +client (~b:* +@admin)
            """);

    assertThat(users())
        .contains(
            "user app on "
                + HASH
                + " ~a:* resetchannels -@all +client -@history -flushall -keys (~b:* resetchannels"
                + " -@all +@admin -@history -export -import -raft -flushall -keys)");
    assertThat(printed).contains("may not run: flushall, keys").doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "dir data, data/conf.d/a.conf",
    "dir missing, conf.d/a.conf",
    "include nested/first.conf, conf.d/a.conf"
  })
  void relativeIncludeIsFoundWhereRedisFindsIt(String line, String included) throws IOException {
    write(included, "rename-command FLUSHALL \"\"");
    write("nested/first.conf", "include conf.d/*.conf");

    init(line + (line.startsWith("dir") ? "\ninclude conf.d/*.conf" : ""));

    assertThat(users()).contains("user default off " + ALL + " -flushall");
  }

  @Test
  void includeOfAFolderThatWasNotCopiedIsRefused() throws IOException {
    assertThat(ToolRun.failing(arguments("port 6379\ninclude /no/such/conf.d/*.conf")))
        .contains("the folder is missing");
  }

  @ParameterizedTest
  @CsvSource({
    "port 6379, off",
    "requirepass pw, on HASH",
    "requirepass pw|user default on nopass ~* &* +@all, on HASH",
    "requirepass other|user default on >pw ~* &* +@all, on HASH",
    "requirepass pw|user default off ~* &* +@all, off",
    "user default on nopass ~* &* +@all, off"
  })
  void defaultUserIsOnOnlyWithThePasswordThatItHad(String lines, String state) throws IOException {
    init(lines.replace('|', '\n'));

    assertThat(users()).contains("user default " + state.replace("HASH", HASH) + " " + ALL);
  }

  @Test
  void usersThatCannotBeKeptAsTheyAreAreNamed() throws IOException {
    write(
        "data/users.acl",
        """
        user admin on >pw ~* &* +@all
        user redis-admin off
        user open on nopass ~* &* +@all
        user tenant on >pw ~* +@all db=1
        user rescue on >pw
        user default on >pw ~* +@all resetdbs
        """);

    String printed = init("dir data\naclfile users.acl");

    assertThat(users())
        .hasSize(6)
        .contains("user default off", "user open off " + ALL)
        .contains("user redis-redis-admin on " + HASH + " " + ALL)
        .noneMatch(line -> line.startsWith("user admin") && line.contains(HASH));
    assertThat(printed)
        .contains("admin is now redis-redis-admin", "open had no password")
        .contains("tenant is left out", "rescue is left out", "default is left out");
  }

  @Test
  void usersKeepTheChannelsThatRedisGaveThemByDefault() throws IOException {
    init("acl-pubsub-default allchannels\nuser a reset (+get) (resetchannels +set)");

    assertThat(users())
        .contains(
            "user a off &* -@all -@history (&* -@all +get -@history)"
                + " (resetchannels -@all +set -@history)");
  }

  @Test
  void clientsNeedACertificateIfRedisDemandedOne() throws IOException {
    String printed = init("port 0\ntls-port 6379");

    assertThat(NodeFolder.config(node).get(TlsDirectives.AUTH_CLIENTS)).isEqualTo("yes");
    assertThat(printed).contains("certs --out " + directory.resolve("out") + " --client app");
    assertThat(directory.resolve("out/archiver/archive.key")).exists();
    assertThat(directory.resolve("out/client.key")).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "aclfile missing.acl, missing.acl is not there",
    "aclfile redis.conf, line 1: expected: user NAME",
    "include missing.conf, missing.conf",
    "user a on|user a off, the user a is defined twice",
    "requirepass \"open, Unbalanced quotes",
    "port 1|user\u00a0a on, U+00A0",
    "user a\u00a0on, U+00A0",
    "user a on\u00a0>pw, U+00A0",
    "hello world, has no directive of Redis"
  })
  void fileThatMayHideRestrictionsIsRefused(String lines, String message) throws IOException {
    assertThat(ToolRun.failing(arguments(lines.replace('|', '\n')))).contains(message);
    assertThat(directory.resolve("out")).doesNotExist();
  }

  private String init(String redisConf) throws IOException {
    return ToolRun.succeeding(arguments(redisConf));
  }

  private Object[] arguments(String redisConf) throws IOException {
    Path file = write("redis.conf", redisConf);
    return new Object[] {"init", "--out", directory.resolve("out"), "--from-redis", file, "db1"};
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private List<String> users() throws IOException {
    return Files.readAllLines(node.resolve("users.acl"));
  }
}
