package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.users.PasswordHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReaderTest {
  private final Path dir;

  ConfigReaderTest(@TempDir Path dir) {
    this.dir = dir;
  }

  @Test
  void defaultIsASingleNodeOnPort6379() throws ConfigException {
    ServerConfig config = ConfigReader.read(List.of());

    assertThat(config.get(Directives.PORT)).isEqualTo(6379);
    assertThat(config.get(Directives.CLUSTER_MEMBERS)).isEmpty();
    assertThat(config.text(Directives.BIND)).isEqualTo("127.0.0.1 -::1");
  }

  @Test
  void aFileHasCommentsQuotesAndNamesInAnyCase() throws Exception {
    ServerConfig config =
        read("# a comment", "", "PORT 7001", "  requirepass \"a b\\x21\\n\"", "dir 'it\\'s here'");

    assertThat(config.get(Directives.PORT)).isEqualTo(7001);
    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("a b!\n");
    assertThat(config.get(Directives.DIR)).isEqualTo("it's here");
  }

  @Test
  void memoryHasTheUnitsOfRedis() throws Exception {
    assertThat(memory("1mb")).isEqualTo(1024 * 1024);
    assertThat(memory("2M")).isEqualTo(2_000_000);
    assertThat(memory("3000k")).isEqualTo(3_000_000);
    assertThat(memory("2000KB")).isEqualTo(2000 * 1024);
    assertThat(memory("1gB")).isEqualTo(1024 * 1024 * 1024);
    assertThat(memory("1.5gb")).isEqualTo(1536L * 1024 * 1024);
    assertThat(memory("5000000")).isEqualTo(5_000_000);
    assertThat(memory("5000000b")).isEqualTo(5_000_000);
  }

  @Test
  void repeatedDirectiveOverridesButListsAccumulate() throws Exception {
    ServerConfig config =
        read(
            "port 1",
            "port 2",
            "cluster-members 1@localhost:1:2:3:4",
            "cluster-members 2@[::1]:1:2:3:4 3@db3:5:6:7:8",
            "client-output-buffer-limit pubsub 1mb 2 3");

    assertThat(config.get(Directives.PORT)).isEqualTo(2);
    assertThat(config.get(Directives.CLUSTER_MEMBERS))
        .containsExactly(
            new MemberAddress(1, "localhost", 1, 2, 3, 4),
            new MemberAddress(2, "::1", 1, 2, 3, 4),
            new MemberAddress(3, "db3", 5, 6, 7, 8));
    assertThat(config.text(Directives.CLUSTER_MEMBERS))
        .isEqualTo("1@localhost:1:2:3:4 2@[::1]:1:2:3:4 3@db3:5:6:7:8");
    assertThat(config.text(Directives.CLIENT_OUTPUT_BUFFER_LIMIT))
        .isEqualTo("normal 0 0 0 slave 268435456 67108864 60 pubsub 1048576 2 3");
  }

  @Test
  void includeIsResolvedRelativeToTheIncludingFile() throws Exception {
    Files.writeString(dir.resolve("other.conf"), "port 7005\ntimeout 7\n");

    ServerConfig config = read("port 1", "include other.conf", "timeout 8");

    assertThat(config.get(Directives.PORT)).isEqualTo(7005);
    assertThat(config.get(Directives.TIMEOUT)).isEqualTo(8);
  }

  @Test
  void pathMayBeginWithTheDirectoryOfItsFile() throws Exception {
    Path file = dir.resolve("portable.conf");
    Files.writeString(file, "dir $CONFIG_DIR/data\nlogfile log\ncluster-id $CONFIG_DIR\n");

    ServerConfig config = ConfigReader.read(file);

    assertThat(config.get(Directives.DIR)).isEqualTo(dir.resolve("data").toString());
    assertThat(config.get(Directives.LOGFILE)).isEqualTo("log");
    assertThat(config.get(Directives.CLUSTER_ID)).isEqualTo("$CONFIG_DIR");
  }

  @Test
  void flagsOverrideTheFile() throws Exception {
    Path file = file("port 7001", "timeout 3");

    ServerConfig config =
        ConfigReader.read(List.of(file.toString(), "--port", "7002", "--bind", "::1", "127.0.0.2"));

    assertThat(config.get(Directives.PORT)).isEqualTo(7002);
    assertThat(config.get(Directives.TIMEOUT)).isEqualTo(3);
    assertThat(config.get(Directives.BIND)).containsExactly("::1", "127.0.0.2");
    assertThat(ConfigReader.read(List.of("--port=7003")).get(Directives.PORT)).isEqualTo(7003);
  }

  @Test
  void aMistakeIsNamedWithItsFileLineAndText() throws IOException {
    assertMistake("line 2: 'prot 1': unknown directive", "port 1", "prot 1");
    assertMistake("'proxy_port 1': unknown directive (did you mean proxy-port?)", "proxy_port 1");
    assertMistake("'port x': argument couldn't be parsed into an integer", "port x");
    assertMistake("'port 65536': argument must be between 0 and 65535 inclusive", "port 65536");
    assertMistake("'port 1 2': wrong number of arguments", "port 1 2");
    assertMistake("'port': wrong number of arguments", "port");
    assertMistake("argument must be 'yes' or 'no'", "peer-insecure maybe");
    assertMistake(
        "a memory value: '1tb' (expected: bytes, or a number with k", "log-max-bytes 1tb");
    assertMistake("argument must be a memory value: '1,5gb'", "log-max-bytes 1,5gb");
    assertMistake("argument must be a memory value: '1.5'", "log-max-bytes 1.5");
    assertMistake("argument(s) must be one of the following: debug, verbose", "loglevel loud");
    assertMistake("Unbalanced quotes in configuration line", "requirepass \"abc");
    assertMistake("Unbalanced quotes in configuration line", "requirepass \"abc\"d");
    assertMistake("is not a member (expected: id@host:", "cluster-members 1@host:2:3");
    assertMistake("'databases 64': there are always 16", "databases 64");
    assertMistake("include expects one file", "include a b");
    assertMistake("cannot be read", "include missing.conf");
  }

  @Test
  void aFileThatIncludesItselfIsRefused() throws IOException {
    Path file = file("include heartwood.conf");

    assertThatThrownBy(() -> ConfigReader.read(file))
        .hasMessageEndingWith("line 1: 'include heartwood.conf': " + file + " includes itself");
  }

  @Test
  void includeCyclesAreRefusedButSharedIncludesAreAllowed() throws Exception {
    Files.writeString(dir.resolve("a.inc"), "include b.inc\n");
    Files.writeString(dir.resolve("b.inc"), "include a.inc\n");
    Path circle = file("include a.inc");
    assertThatThrownBy(() -> ConfigReader.read(circle))
        .hasMessageEndingWith("b.inc, line 1: 'include a.inc': " + dir + "/a.inc includes itself");

    Files.writeString(dir.resolve("a.inc"), "include third.inc\n");
    Files.writeString(dir.resolve("b.inc"), "include third.inc\n");
    Files.writeString(dir.resolve("third.inc"), "timeout 7\n");
    assertThat(read("include a.inc", "include b.inc").get(Directives.TIMEOUT)).isEqualTo(7);
  }

  @Test
  void includePatternReadsMatchingFilesInNameOrder() throws Exception {
    Path more = Files.createDirectories(dir.resolve("conf.d"));
    Files.writeString(more.resolve("20.inc"), "timeout 20\nmaxclients 20\n");
    Files.writeString(more.resolve("10.inc"), "timeout 10\nport 10\n");
    Files.writeString(more.resolve(".hidden.inc"), "timeout 99\n");
    Files.writeString(more.resolve("30.txt"), "timeout 30\n");

    ServerConfig config = read("include conf.d/*.inc");

    assertThat(config.get(Directives.TIMEOUT)).isEqualTo(20);
    assertThat(config.get(Directives.PORT)).isEqualTo(10);
    assertThat(config.get(Directives.MAXCLIENTS)).isEqualTo(20);
    assertThat(read("include " + dir + "/con?.d/[1]0.inc").get(Directives.TIMEOUT)).isEqualTo(10);
    assertThat(remarks("include *.conf.d/x"))
        .singleElement()
        .asString()
        .endsWith("no file matches");
  }

  @Test
  void allErrorsAreReportedAtOnce() throws Exception {
    Files.writeString(dir.resolve("other.conf"), "\nprot 5\n");
    Path file = file("port x", "include other.conf", "timeout 3", "maxclients 0");

    assertThatThrownBy(() -> ConfigReader.read(List.of(file.toString(), "--loglevel", "loud")))
        .message()
        .satisfies(
            message ->
                assertThat(message.lines())
                    .satisfiesExactly(
                        first -> assertThat(first).contains("heartwood.conf, line 1: 'port x'"),
                        second -> assertThat(second).contains("other.conf, line 2: 'prot 5'"),
                        third -> assertThat(third).contains("heartwood.conf, line 4: 'maxclients"),
                        fourth -> assertThat(fourth).startsWith("--loglevel: ")));
  }

  @Test
  void aCommentMayFollowAValue() throws Exception {
    ServerConfig config =
        read(
            "bind 127.0.0.1 # only here",
            "port 7001 #mine",
            "requirepass #secret # not a comment at first");

    assertThat(config.get(Directives.BIND)).containsExactly("127.0.0.1");
    assertThat(config.get(Directives.PORT)).isEqualTo(7001);
    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("#secret");
  }

  @Test
  void escapedBytesAreDecodedAsUtf8() throws Exception {
    assertThat(read("requirepass \"gr\\xc3\\xbc\\xc3\\x9fe\"").get(Directives.REQUIREPASS))
        .isEqualTo("grüße");
    assertMistake("are not UTF-8 text", "dir \"\\xff\"");
  }

  @Test
  void passwordsMayHaveAnyBytes() throws Exception {
    byte[] hash = PasswordHash.of(new byte[] {'a', (byte) 0xff});
    ServerConfig config = read("requirepass \"a\\xff\"", "user app \">a\\xff\"");

    assertThat(PasswordHash.of(config.get(Directives.REQUIREPASS))).isEqualTo(hash);
    assertThat(config.get(Directives.USER))
        .containsExactly(List.of("app", "#" + HexFormat.of().formatHex(hash)));
  }

  @Test
  void passwordThatTheJvmCouldNotDecodeIsRefused() {
    assertThatThrownBy(() -> ConfigReader.read(List.of("--requirepass", "a\ufffd")))
        .hasMessageContaining("encoding of the locale");
  }

  @Test
  void commonEditorEncodingsAreAccepted() throws Exception {
    String text = "# grüße\r\nport 7001\r\n\r\nrequirepass grüße";
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);

    assertIsRead(utf8);
    assertIsRead(text.replace('\r', ' ').getBytes(StandardCharsets.UTF_8));
    assertIsRead(text.replace("\n", "").getBytes(StandardCharsets.UTF_8));
    assertIsRead(("\ufeff" + text).getBytes(StandardCharsets.UTF_8));
    assertIsRead(("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE));
    assertIsRead(("\ufeff" + text).getBytes(StandardCharsets.UTF_16BE));
    assertThatThrownBy(() -> readBytes(text.getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("heartwood.conf: line 4 is not UTF-8 text");
    assertThatThrownBy(() -> readBytes(text.getBytes(StandardCharsets.UTF_16LE)))
        .hasMessageContaining("line 1 contains a NUL character");
    assertThat(readBytes("# gr\u00fc\nport 5".getBytes(StandardCharsets.ISO_8859_1)))
        .as("a comment in an old encoding")
        .satisfies(config -> assertThat(config.get(Directives.PORT)).isEqualTo(5));
  }

  private void assertIsRead(byte[] bytes) throws Exception {
    ServerConfig config = readBytes(bytes);
    assertThat(config.get(Directives.PORT)).isEqualTo(7001);
    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("grüße");
  }

  private ServerConfig readBytes(byte[] bytes) throws Exception {
    return ConfigReader.read(Files.write(dir.resolve("heartwood.conf"), bytes));
  }

  @Test
  void misleadingValuesProduceAWarning() throws Exception {
    assertThat(remarks("port 1", "timeout 3", "port 2"))
        .singleElement()
        .asString()
        .endsWith("line 3: 'port 2': this line replaces line 1");
    assertThat(remarks("requirepass \u201csecret\u201d"))
        .singleElement()
        .asString()
        .contains("'requirepass …': U+201C counts as a letter");
    assertThat(remarks("requirepass a\u00a0")).singleElement().asString().contains("U+00A0");
    assertThat(remarks("port 1", "port 1", "requirepass \"a\u00a0\"")).isEmpty();
    assertMistake("unknown directive; U+00A0 counts as a letter", "port\u00a01");
  }

  @Test
  void aSecretIsNotShownInAMessage() throws Exception {
    Path file = file("requirepass hush hush");

    assertThatThrownBy(() -> ConfigReader.read(file))
        .hasMessageContaining("'requirepass …': wrong number of arguments")
        .message()
        .doesNotContain("hush");
  }

  private List<String> remarks(String... lines) throws Exception {
    List<String> remarks = new ArrayList<>();
    ConfigReader.read(List.of(file(lines).toString()), remarks::add);
    return remarks;
  }

  @Test
  void aFlagThatIsNoDirectiveIsRefused() {
    assertThatThrownBy(() -> ConfigReader.read(List.of("--prot", "1")))
        .hasMessage("--prot: unknown directive");
    assertThatThrownBy(() -> ConfigReader.read(List.of("--port", "1", "--")))
        .hasMessageContaining("expected a directive");
  }

  @Test
  void redisDirectivesAreAcceptedWhenTheyMatchActualBehaviour() throws Exception {
    ServerConfig config = read("save \"\"", "appendonly yes", "maxmemory-policy noeviction");

    assertThat(config.text(Directives.SAVE)).isEmpty();
  }

  @Test
  void everyDirectiveReadsItsOwnDefault() throws ConfigException {
    for (Directive<?> directive : Directives.all()) {
      ServerConfig config = ServerConfig.defaults().replaced(directive, directive.defaultText());

      assertThat(config.text(directive)).as(directive.name()).isEqualTo(directive.defaultText());
      assertThat(directive.help()).as(directive.name()).endsWith(".");
    }
  }

  private void assertMistake(String expected, String... lines) throws IOException {
    Path file = file(lines);
    assertThatThrownBy(() -> ConfigReader.read(file))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(expected)
        .hasMessageContaining(
            expected.equals("cannot be read") ? "missing" : "heartwood.conf, line");
  }

  private long memory(String value) throws Exception {
    return read("client-query-buffer-limit " + value).get(Directives.CLIENT_QUERY_BUFFER_LIMIT);
  }

  private ServerConfig read(String... lines) throws Exception {
    return ConfigReader.read(file(lines));
  }

  private Path file(String... lines) throws IOException {
    return Files.write(dir.resolve("heartwood.conf"), List.of(lines));
  }

  @Test
  void firstValuesTakeTheFormsOfConfigSetAndPatternsAddUp() throws Exception {
    ServerConfig config =
        read(
            "history-retention 7d",
            "history-max-bytes 10gb",
            "history-exclude-pattern a:* b:*",
            "history-exclude-pattern 'c:* a:*'",
            "max-data-bytes 1kb");

    assertThat(FirstValues.toLog(config))
        .containsOnly(
            Map.entry(SharedSetting.HISTORY_RETENTION, "168h"),
            Map.entry(SharedSetting.HISTORY_MAX_BYTES, "10737418240"),
            Map.entry(SharedSetting.HISTORY_EXCLUDE_PATTERN, "a:* b:* c:*"),
            Map.entry(SharedSetting.MAX_DATA_BYTES, "1024"));
  }

  @Test
  void maximumBelowTheFloorIsRefusedWithItsRemedy() {
    assertThatThrownBy(() -> ConfigReader.read(List.of("--cluster-version-max", "11")))
        .hasMessageContainingAll("cluster-version-max", "raise it to 12", "downgrade to 0.12.0");
  }

  @Test
  void everySharedSettingIsADirectiveThatChecksItsValue() {
    for (SharedSetting each : SharedSetting.values()) {
      String wrong = "?".repeat(2000);

      assertThatThrownBy(() -> read(each.setting() + " " + wrong))
          .hasMessageContaining("line 1")
          .hasMessageNotContainingAny("unknown directive", "ERR");
    }
  }

  @Test
  void noBreakSpaceAfterADirectiveIsNamedAndHidesNoLessOfASecret() throws Exception {
    Path file = file("user\u00a0app\u00a0on\u00a0>secret '~*'");

    for (ThrowingCallable reading :
        List.<ThrowingCallable>of(
            () -> ConfigReader.read(file), () -> ConfigReader.scan(file, remark -> {}))) {
      assertThatThrownBy(reading).hasMessageContaining("U+00A0").hasMessageNotContaining("secret");
    }
  }
}
