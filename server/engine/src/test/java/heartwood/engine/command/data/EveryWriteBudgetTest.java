package heartwood.engine.command.data;

import static heartwood.engine.command.data.WriteExample.words;
import static heartwood.testsupport.Texts.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.TreeSink;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.types.DataTypes;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.StoreSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every write command of the table, repeated inside one transaction and one script against a small
 * budget, either succeeds within the budget or changes nothing. A new command fails this test until
 * {@code write-examples.txt} has a line for it.
 */
class EveryWriteBudgetTest extends SteppedServer {
  private static final int REPEATS = Integer.getInteger("budget.repeats", 250);
  private static final long BUDGET_BYTES = (128L << 10) * REPEATS / 1_000;
  private static final Map<String, WriteExample> EXAMPLES = WriteExample.readAll();

  static Stream<CommandSpec> writes() {
    return DataServer.newTable().all().stream()
        .filter(spec -> spec.isWrite() || spec.has(CommandFlag.MAY_REPLICATE))
        .filter(spec -> !spec.has(CommandFlag.NO_MULTI));
  }

  static Stream<CommandSpec> writesOfScripts() {
    return writes().filter(spec -> !spec.has(CommandFlag.NOSCRIPT));
  }

  @Test
  void everyWriteCommandHasAnExample() {
    assertThat(EXAMPLES.keySet())
        .containsExactlyInAnyOrderElementsOf(writes().map(CommandSpec::name).toList());
  }

  @ParameterizedTest
  @MethodSource("writes")
  @Tag("long")
  void aTransactionStaysWithinTheBudgetOrChangesNothing(CommandSpec spec) {
    WriteExample example = prepare(spec, REPEATS);
    CommandQueue queued = new CommandQueue();
    for (int i = 0; i < REPEATS; i++) {
      queued.add(spec, Arguments.of(words(example.command(), i)));
    }

    CommandSpec exec = TransactionCommands.of(server.table).run();
    boolean isCommitted = runAndCheck(exec, TransactionRequest.of(ByteBuffer.allocate(0), queued));

    assertThat(isCommitted).isEqualTo(example.fitsBudget());
  }

  @ParameterizedTest
  @MethodSource("writesOfScripts")
  @Tag("long")
  void aScriptStaysWithinTheBudgetOrChangesNothing(CommandSpec spec) {
    WriteExample example = prepare(spec, REPEATS);
    String script =
        """
        for i = 0, %d do
          local words = {}
          for n, word in ipairs(ARGV) do words[n] = word:gsub('#', i) end
          redis.call(unpack(words))
        end"""
            .formatted(REPEATS - 1);
    List<byte[]> words = new ArrayList<>(List.of(utf8("EVAL"), utf8(script), utf8("0")));
    words.addAll(List.of(CommandLine.parse(example.command())));

    CommandSpec eval = requireNonNull(server.table.named("eval"));
    boolean isCommitted = runAndCheck(eval, Arguments.of(words.toArray(byte[][]::new)));

    assertThat(isCommitted).isEqualTo(example.fitsBudget());
  }

  /** A cursor that stayed open would stop the node. The snapshot checks that when it closes. */
  @ParameterizedTest
  @MethodSource("writes")
  @Tag("long")
  void aCapOrAKillCanStopAWriteAnywhere(CommandSpec spec) {
    Arguments args = Arguments.of(words(prepare(spec, 3).command(), 1));
    server.endEntry();
    int stop = 0;
    while (isStoppedAt(stop, spec, args)) {
      stop += 1 + stop / 16;
    }

    assertThat(runAndCheck(spec, args)).isTrue();
  }

  /** Runs a write as its trial does, and stops it at one of its reads or steps. */
  private boolean isStoppedAt(int stop, CommandSpec spec, Arguments args) {
    AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    Runnable watch =
        () -> {
          if (left.decrementAndGet() < 0) {
            throw new StoppedWriteException();
          }
        };
    try (StoreSnapshot rows = store.snapshot(watch)) {
      KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
      Keyspace keyspace = lifecycle.keyspace();
      lifecycle.load(rows, rows.past(), store::rules);
      long revision = server.revision + 1;
      lifecycle.begin(
          rows.writePrivately(revision, spec.id()),
          new CommandContext(server.context().stampMillis(), 1, revision));
      keyspace.budget().watchSteps(watch);
      left.set(stop);
      TreeSink sink = new TreeSink();
      try {
        assertThat(new CommandExecutor(lifecycle).run(spec.keyspaceCommand(), args, 0, sink))
            .isTrue();
      } catch (StoppedWriteException e) {
        return true;
      }
      assertThat(sink.take().toString()).doesNotContainPattern("^-[A-Z]");
      return false;
    }
  }

  private WriteExample prepare(CommandSpec spec, int repeats) {
    WriteExample example =
        requireNonNull(EXAMPLES.get(spec.name()), "no example of " + spec.name());
    for (String line : example.setup()) {
      for (int i = 0; i < (line.contains("#") ? repeats : 1); i++) {
        assertThat(server.call(words(line, i)).toString()).as(line).doesNotStartWith("-");
      }
    }
    server.setBudget(BUDGET_BYTES);
    return example;
  }

  /** Returns whether the command was committed. */
  private boolean runAndCheck(CommandSpec spec, Arguments args) {
    long digestBefore = store.digest();
    TreeSink sink = new TreeSink();
    WriteTxn txn = store.write(++server.revision, spec.id());
    server.executor.lifecycle().begin(txn, server.context());
    boolean isSound = server.executor.run(spec.keyspaceCommand(), args, 0, sink);
    String reply = sink.take().toString();
    if (isSound) {
      assertThat(txn.bytes()).isLessThanOrEqualTo(BUDGET_BYTES);
      assertThat(reply).doesNotContain("-ERR", "-WRONGTYPE", "-NO", "-BUSYGROUP");
      server.executor.lifecycle().commit();
    } else {
      assertThat(txn.bytes())
          .as("stops at the first row too many")
          .isLessThan(BUDGET_BYTES + 5_000);
      assertThat(reply).startsWith("-ERR").endsWith("nothing was written");
      server.executor.lifecycle().discard();
      assertThat(store.digest()).isEqualTo(digestBefore);
    }
    server.endEntry();
    assertThat(call("SET next 1")).isEqualTo("OK");
    return isSound;
  }
}
