package heartwood.engine.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandTableTest {
  private static final int LOOKUPS = 10_000;

  private final CommandTable table = new CommandTable();

  CommandTableTest() {
    table.write("set", (args, keyspace, reply) -> reply.ok());
    table.read("get", (args, keyspace, reply) -> reply.nullBulk());
    table.write("mset", (args, keyspace, reply) -> reply.ok());
    table.read("object|encoding", (args, keyspace, reply) -> reply.nullBulk());
    table.connection("client|id", (args, connection, reply) -> reply.integer(1));
  }

  @Test
  void aCommandIsFoundInAnyCase() {
    assertThat(found("SeT", "k", "v")).isEqualTo("set");
    assertThat(found("get", "k")).isEqualTo("get");
    assertThat(found("CLIENT", "Id")).isEqualTo("client|id");
  }

  @Test
  void aWordThatOnlyResemblesACommandIsUnknown() {
    table.read("zrangebyscore", (args, keyspace, reply) -> reply.ok());

    assertThat(found("ZRANGEBYscore", "k", "0", "1")).isEqualTo("zrangebyscore");
    List<String> words =
        List.of("", "ge", "get\0", "\0get", "get" + "\0".repeat(256), "zrangeb", "zrangebyscorf");
    assertThat(words).allMatch(word -> table.lookup(Arguments.of(word, "k")) == null);
  }

  @Test
  void aWriteThatMayRemoveMillionsOfElementsIsNotQuick() {
    table.write("lpop", (args, keyspace, reply) -> reply.ok());

    assertThat(spec("lpop").isQuick()).isFalse();
    assertThat(spec("set").isQuick()).isTrue();
    assertThat(spec("get").isQuick()).isTrue();
  }

  @Test
  void aCommandIsFoundByItsId() {
    CommandSpec set = spec("set");

    assertThat(table.byId(set.id())).isSameAs(set);
    assertThat(table.byId(0)).isNull();
    assertThat(table.byId(65_535)).isNull();
  }

  @Test
  void internalCommandCannotTakeAnIdThatIsTaken() {
    CommandAction action = new CommandAction.Write((args, keyspace, reply) -> reply.ok());
    table.register(InternalCommand.BLOCKED_RETRY, action);

    assertThatThrownBy(() -> table.register(InternalCommand.BLOCKED_RETRY, action))
        .hasMessageEndingWith("have one id: 640");
  }

  @Test
  void describedButUnregisteredCommandIsUnknown() {
    assertThat(table.lookup(Arguments.of("hset", "k", "f", "v"))).isNull();
    assertThat(table.named("hset")).isNull();
  }

  @Test
  void aWriteThatStoresNothingIsARead() {
    table.read("sort_ro", (args, keyspace, reply) -> reply.ok());
    table.writeOrRead("sort", "sort_ro", (args, keyspace, reply) -> reply.ok());

    assertThat(found("SORT", "k", "STORE", "other")).isEqualTo("sort");
    assertThat(found("SORT", "k", "GET", "store")).isEqualTo("sort_ro");
    assertThat(found("SORT")).isEqualTo("sort"); // Errors name the command that was sent.
  }

  @Test
  void containerWithoutASubcommandFailsTheArityCheck() {
    CommandSpec container = requireNonNull(table.lookup(Arguments.of("client")));

    assertThat(container.accepts(1)).isFalse();
    assertThat(container.wrongArgumentCount())
        .isEqualTo("ERR wrong number of arguments for 'client' command");
  }

  @Test
  void unknownCommandErrorQuotesTheFirstArguments() {
    assertThat(table.unknown(Arguments.of("nope", "a", "b")))
        .isEqualTo("ERR unknown command 'nope', with args beginning with: 'a' 'b' ");
    assertThat(table.unknown(Arguments.of("nope", "x".repeat(200), "b")))
        .isEqualTo(
            "ERR unknown command 'nope', with args beginning with: '" + "x".repeat(128) + "' ");
    assertThat(table.unknown(Arguments.of("client|id")))
        .isEqualTo("ERR unknown command 'client|id', with args beginning with: ");
  }

  @Test
  void anUnknownSubcommandPointsToHelp() {
    assertThat(table.lookup(Arguments.of("client", "Nope"))).isNull();
    assertThat(table.unknown(Arguments.of("client", "Nope")))
        .isEqualTo("ERR unknown subcommand 'Nope'. Try CLIENT HELP.");
  }

  @Test
  void unknownWordsAreQuotedAsTheyWereSent() {
    assertThat(table.unknown(Arguments.of("nö", "büro", "ü".repeat(57), "c", "d")))
        .isEqualTo(
            "ERR unknown command 'nö', with args beginning with: 'büro' '"
                + "ü".repeat(57)
                + "' 'c' ");
    assertThat(table.unknown(Arguments.of("client", "büro"))).contains("'büro'");
  }

  @Test
  void arityIncludesTheNameAndMayBeAMinimum() {
    assertThat(spec("get").accepts(2)).isTrue();
    assertThat(spec("get").accepts(3)).isFalse();
    assertThat(spec("set").accepts(2)).isFalse();
    assertThat(spec("set").accepts(9)).isTrue();
    assertThat(spec("client|id").wrongArgumentCount())
        .isEqualTo("ERR wrong number of arguments for 'client|id' command");
  }

  @Test
  void keysAreFoundWhereTheSpecSays() {
    assertThat(keys("get", "k")).containsExactly("k");
    assertThat(keys("mset", "a", "1", "b", "2")).containsExactly("a", "b");
    assertThat(keys("object", "encoding", "k")).containsExactly("k");
    assertThat(spec("get").onlyKey()).isEqualTo(1);
    assertThat(spec("mset").onlyKey()).isEqualTo(-1);
  }

  @Test
  void actionAndFlagsMustAgree() {
    assertThatThrownBy(() -> table.read("hset", (args, keyspace, reply) -> reply.ok()))
        .hasMessageContaining("hset is registered as Read");
    assertThatThrownBy(() -> table.write("hget", (args, keyspace, reply) -> reply.ok()))
        .hasMessageContaining("hget is registered as Write");
    assertThatThrownBy(() -> table.connection("hset", (args, connection, reply) -> reply.ok()))
        .hasMessageContaining("hset is registered as OnConnection");
  }

  @Test
  void aNameIsRegisteredOnceAndMustBeDescribed() {
    assertThatThrownBy(() -> table.read("get", (args, keyspace, reply) -> reply.ok()))
        .hasMessageContaining("registered twice");
    assertThatThrownBy(() -> table.read("nope", (args, keyspace, reply) -> reply.ok()))
        .hasMessageContaining("no command file describes it");
  }

  @Test
  void aLookupAllocatesNothing() {
    Arguments known = Arguments.of("CLIENT", "ID");
    Arguments unknown = Arguments.of("nope", "x".repeat(1000));
    com.sun.management.ThreadMXBean threads =
        (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    lookupOften(known, unknown);

    long before = threads.getCurrentThreadAllocatedBytes();
    lookupOften(known, unknown);
    long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(allocatedBytes).isLessThan(LOOKUPS);
  }

  private void lookupOften(Arguments known, Arguments unknown) {
    for (int i = 0; i < LOOKUPS; i++) {
      if (table.lookup(known) == null || table.lookup(unknown) != null) {
        throw new AssertionError(table.lookup(known));
      }
    }
  }

  private String found(String... request) {
    return String.valueOf(table.lookup(Arguments.of(request)));
  }

  private CommandSpec spec(String name) {
    return requireNonNull(table.named(name));
  }

  private List<String> keys(String... request) {
    Arguments args = Arguments.of(request);
    return CommandLine.keysOf(args, requireNonNull(table.lookup(args))::findKeys);
  }
}
