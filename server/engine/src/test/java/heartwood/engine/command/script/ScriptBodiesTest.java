package heartwood.engine.command.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataRig;
import heartwood.engine.command.TreeSink;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.script.ScriptBodies;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which scripts the cluster knows, and for how long. */
class ScriptBodiesTest extends DataRig.OfTrees {

  private static String sha1(String script) {
    byte[] text = script.getBytes(java.nio.charset.StandardCharsets.UTF_8);
    return Sha1.hex(Sha1.of(text, 0, text.length));
  }

  private void runOthers(int count) {
    for (int i = 0; i < count; i++) {
      call("EVAL \"return " + i + "\" 0");
    }
  }

  @Test
  @Tag("long")
  void theLeastRecentlyUsedScriptIsEvicted() {
    call("EVAL \"return 'first'\" 0");
    runOthers(ScriptBodies.MAX_PASSING - 1);
    assertThat(call("EVALSHA " + sha1("return 'first'") + " 0")).isEqualTo("\"first\"");
    server.reload();

    call("EVAL \"return 'one more'\" 0");

    assertThat(call("EVALSHA " + sha1("return 'first'") + " 0")).isEqualTo("\"first\"");
    assertThat(call("EVALSHA " + sha1("return 0") + " 0").toString()).startsWith("-NOSCRIPT");
    assertThat(call("EVALSHA " + sha1("return 1") + " 0")).isEqualTo("1");
  }

  @Test
  void aLoggedCommandDoesNotConsultTheCacheOfReads() {
    call("EVAL_RO \"return 7\" 0");

    assertThat(call("EVALSHA_RO " + sha1("return 7") + " 0")).isEqualTo("7");
    assertThat(call("EVALSHA " + sha1("return 7") + " 0").toString()).startsWith("-NOSCRIPT");
  }

  @Test
  @Tag("long")
  void theCacheOfReadsIsBounded() {
    for (int i = 0; i <= RecentScripts.MAX_COUNT; i++) {
      call("EVAL_RO \"return " + i + "\" 0");
    }

    assertThat(call("SCRIPT EXISTS " + sha1("return 0") + " " + sha1("return 1")))
        .hasToString("[0, 1]");
  }

  @Test
  @Tag("long")
  void aLoadedScriptStaysHoweverManyOthersRun() {
    call("EVAL \"return 'run, then loaded'\" 0");
    call("SCRIPT LOAD \"return 'run, then loaded'\"");
    call("SCRIPT LOAD \"return 'loaded'\"");
    call("EVAL \"return 'loaded'\" 0");

    runOthers(2 * ScriptBodies.MAX_PASSING);

    assertThat(call("EVALSHA " + sha1("return 'loaded'") + " 0")).isEqualTo("\"loaded\"");
    assertThat(call("EVALSHA " + sha1("return 'run, then loaded'") + " 0"))
        .isEqualTo("\"run, then loaded\"");
  }

  @Test
  void theScriptsBelongToTheState() {
    call("SCRIPT LOAD \"return KEYS[1]\"");

    server.reload();

    assertThat(call("EVALSHA " + sha1("return KEYS[1]") + " 1 k")).isEqualTo("\"k\"");
  }

  @Test
  void aScriptThatRanIsNotReadAgainUntilTheScriptsChange() {
    String run = "EVALSHA " + sha1("return 1") + " 0";
    call("SCRIPT LOAD \"return 1\"");
    long first = readsOf(run);

    assertThat(readsOf(run)).isLessThan(first);

    call("SCRIPT FLUSH");
    assertThat(call(run).toString()).startsWith("-NOSCRIPT");
  }

  private long readsOf(String line) {
    long before = server.store.reads();
    assertThat(call(line)).isEqualTo("1");
    return server.store.reads() - before;
  }

  @Test
  void aScriptThatRanInADiscardedRevisionIsUnknown() {
    String run = "EVALSHA " + sha1("return 1") + " 0";
    TreeSink replies = new TreeSink();
    server.executor.lifecycle().begin(server.store.write(++server.revision), server.context());
    for (String line : List.of("SCRIPT LOAD \"return 1\"", run)) {
      Arguments args = Arguments.of(CommandLine.parse(line));
      server.executor.run(
          requireNonNull(server.table.lookup(args)).keyspaceCommand(), args, 0, replies);
      assertThat(replies.take().toString()).doesNotStartWith("-");
    }

    server.executor.lifecycle().discard();

    assertThat(call(run).toString()).startsWith("-NOSCRIPT");
  }

  @Test
  void aKnownScriptWritesNothingMore() {
    call("EVAL \"return 1\" 0");
    call("SCRIPT LOAD \"return 2\"");
    long digest = server.store.digest();

    call("EVAL \"return 1\" 0");
    call("EVAL \"return 2\" 0");
    call("EVALSHA " + sha1("return 2") + " 0");
    call("SCRIPT LOAD \"return 2\"");

    assertThat(server.store.digest()).isEqualTo(digest);
  }

  @Test
  void scriptThatExceedsItsBudgetIsKnownButNotStored() {
    String hog = "local t = {} while true do t[#t + 1] = ('x'):rep(1e6) end";

    assertThat(call("EVAL \"" + hog + "\" 0").toString()).startsWith("-ERR script used up");

    assertThat(call("SCRIPT EXISTS " + sha1(hog)).toString()).isEqualTo("[1]");
    assertThat(server.keyspace.participants().scripts().count()).isZero();
    assertThat(server.executor.internalErrors()).isZero();
  }

  @Test
  void oversizedScriptIsRefused() {
    String longest = "return 1 --" + "x".repeat((1 << 20) - 11);

    assertThat(call("EVAL \"" + longest + "\" 0")).isEqualTo("1");
    assertThat(call("EVAL \"" + longest + "x\" 0").toString())
        .startsWith("-ERR script is too long");
    assertThat(call("SCRIPT LOAD \"" + longest + "x\"").toString())
        .startsWith("-ERR script is too long");
  }
}
