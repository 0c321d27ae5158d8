package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.LogLines;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private static final Caller CALLER = newCaller();

  @AutoClose private final LogLines lines = new LogLines("heartwood.audit").withInfo();

  @Test
  void destructiveAndAdministrativeCommandsAreAudited() throws Exception {
    FakeNode node = new FakeNode();
    CommandObserver observer = new CommandObserver(new SlowLog(node.config, Clock.systemUTC()));
    Runner runner =
        (error, name, words) ->
            observer.ran(
                Objects.requireNonNull(node.table.named(name)),
                Arguments.of(words),
                CALLER,
                0,
                1000,
                error,
                0);

    runner.ran(null, "timeline|purge", "TIMELINE", "PURGE", "user:1\r\nINFO forged");
    runner.ran("PURGED", "rewind", "REWIND", "k", "TO", "~1");
    runner.ran(null, "flushall", "FLUSHALL");
    runner.ran(null, "raft|remove", "RAFT", "REMOVE", "n2");
    runner.ran(null, "restore", "RESTORE", "k", "0", "secret", "REPLACE");
    runner.ran("ERR", "restore-asking", "RESTORE-ASKING", "k", "0", "secret");
    runner.ran(null, "set", "SET", "k", "v");
    runner.ran(null, "history", "HISTORY", "k");

    assertThat(lines.all())
        .isEqualTo(
            List.of(
                line("TIMELINE PURGE user:1??INFO forged", null),
                line("REWIND k TO ~1", "PURGED"),
                line("FLUSHALL", null),
                line("RAFT REMOVE n2", null),
                line("RESTORE k 0 (redacted) REPLACE", null),
                line("RESTORE-ASKING k 0 (redacted)", "ERR")));
  }

  @Test
  void everyAdministrativeCommandIsAuditedUnlessToolsPollIt() throws Exception {
    CommandTable table = new FakeNode().table;
    String polled =
        "sentinel.*|hotkeys.*|replconf|role|lastsave|.*\\|(get|list|len|status|keys)"
            + "|cluster.(count-failure-reports|replicas|slaves)|client.no-evict|import.(apply|read)"
            + "|acl.(dryrun|getuser|users)|latency.*|slowlog.reset|client.unblock"
            + "|raft.(applied|archived|explain|members|readcopy|report)";

    Stream.concat(
            table.describedNames().stream().map(table::named).filter(Objects::nonNull),
            Stream.of(InternalCommand.values()).map(table::get))
        .filter(
            each ->
                each.isIn(AclCategory.ADMIN)
                    || each.has(CommandFlag.ADMIN)
                    || each.name().matches(".*\\|(flush|kill)"))
        .forEach(
            each ->
                assertThat(each.isAudited())
                    .as(each.name())
                    .isNotEqualTo(each.name().matches(polled)));
  }

  @Test
  void polledCommandsThatCopyOrEraseLeaveOneLineForEachConnection() throws Exception {
    FakeNode node = new FakeNode();
    CommandObserver observer = new CommandObserver(new SlowLog(node.config, Clock.systemUTC()));
    BiConsumer<Caller, String> send =
        (caller, text) -> {
          Arguments args = Arguments.of(text.split(" ", -1));
          String error = text.endsWith("wrong") ? "ERR" : null;
          observer.ran(
              Objects.requireNonNull(node.table.lookup(args)), args, caller, 0, 0, error, 0);
        };

    for (int i = 1; i <= 3; i++) {
      Stream.of(
              "RAFT COPY",
              "RAFT ERASE wrong",
              "RAFT ERASE 7 DRYRUN",
              "RAFT ERASE 7",
              "RAFT READLOG o 1 9 " + i,
              "ACL LOG 5")
          .forEach(text -> send.accept(CALLER, text));
    }
    send.accept(newCaller(), "RAFT COPY");
    send.accept(CALLER, "ACL LOG RESET");

    assertThat(lines.all())
        .containsExactly(
            line("RAFT COPY", null),
            line("RAFT ERASE wrong", "ERR"),
            line("RAFT ERASE 7", null),
            line("RAFT READLOG o 1 9 1", null),
            line("RAFT COPY", null),
            line("ACL LOG RESET", null));
  }

  @Test
  void noLineHasAPasswordOrALibrary() throws Exception {
    CommandTable table = new FakeNode().table;
    Runner runner =
        (error, name, words) ->
            AuditLog.ran(
                Objects.requireNonNull(table.named(name)), Arguments.of(words), CALLER, error, 0);

    ConfigReader.SECRETS.forEach(
        name -> runner.ran(null, "config|set", "CONFIG", "SET", "timeout", "1", name, "marker"));
    runner.ran("ERR", "config|set", "CONFIG", "SET", "requirpass", "marker");
    runner.ran("ERR", "config|set", "CONFIG", "SET", "requirepass=marker", "x");
    runner.ran("ERR", "acl|setuser", "ACL", "SETUSER", "ada", ">marker");
    runner.ran(null, "function|load", "FUNCTION", "LOAD", "REPLACE", "marker");
    runner.ran(null, "function|restore", "FUNCTION", "RESTORE", "marker", "FLUSH");

    assertThat(lines.all())
        .hasSize(ConfigReader.SECRETS.size() + 5)
        .noneMatch(line -> line.contains("marker"));
  }

  private static Caller newCaller() {
    return new Caller() {
      @Override
      public String address() {
        return "127.0.0.1:1234";
      }

      @Override
      public String name() {
        return "admin";
      }
    };
  }

  private static String line(String command, @Nullable String error) {
    return "audit command=\""
        + command
        + "\" client=127.0.0.1:1234 name=\"admin\" error="
        + error
        + " user=default revision=null";
  }

  private interface Runner {
    void ran(@Nullable String error, String name, String... words);
  }
}
