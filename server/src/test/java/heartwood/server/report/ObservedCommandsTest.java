package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.testsupport.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which commands reach the statistics and the audit log, and when. Scripts here have no spaces. */
class ObservedCommandsTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.client();
  @AutoClose private final LogLines audited = new LogLines("heartwood.audit").withInfo();

  @Test
  void auditLineOfAFlushHasItsRevision() {
    send("SET k v");
    long before = rig.state.revision();

    send("FLUSHALL", "SET k later");

    assertThat(auditLines()).singleElement().asString().endsWith(" revision=" + (before + 1));
  }

  /** The alert HeartwoodErrorReplies reads that metric. */
  @Test
  void probesOfLibrariesStayOutOfTheMetricOfErrors() {
    String probe = "client maint_notifications on";

    rig.client().run(probe);
    rig.unknownClient().run(probe);

    assertThat(rig.observer.executed().errors()).isEmpty();
    assertThat(rig.observer.errorSources().top(9, true)).isEmpty();
    assertThat(rig.observer.errors()).containsOnly(entry("ERR", 1L), entry("NOAUTH", 1L));
  }

  @Test
  void statusCountsNoRoutineError() {
    send("CLIENT MAINT_NOTIFICATIONS ON", "EVALSHA " + "0".repeat(40) + " 0", "BF.ADD k v");

    assertThat(rig.observer.failureCount()).isOne();
  }

  @Test
  void alertExcludesTheRoutineErrors() throws IOException {
    String alerts = Files.readString(Path.of("../deploy/monitoring/alerts.yml"));

    String excluded =
        alerts.replaceFirst("(?s).*heartwood_errors_total\\{error!~\"(.*?)\".*", "$1");

    assertThat(excluded.split("\\|", -1)).containsExactlyInAnyOrderElementsOf(RoutineErrors.WORDS);
  }

  @Test
  void monitorShowsAHistoryReadWithItsMoment() {
    send("SET k v", "TIMELINE PIN p now");
    long revision = rig.state.revision();
    List<String> lines = new ArrayList<>();
    rig.observer.monitors().add((line, maxBytes) -> lines.add(line.split("] ", 2)[1]));

    send("AT @" + revision + " GET k", "AT #p WITHREV GET k", "GET k");

    assertThat(lines)
        .containsExactly(
            "\"at\" \"@" + revision + "\" \"GET\" \"k\"",
            "\"at\" \"#p\" \"withrev\" \"GET\" \"k\"",
            "\"GET\" \"k\"");
  }

  @Test
  void commandInsideAScriptIsAudited() {
    long before = rig.state.revision();

    send("CLIENT SETNAME me", "EVAL return(redis.call('FLUSHDB')) 0");

    assertThat(auditLines())
        .containsExactly(
            "audit command=\"FLUSHDB\" client="
                + client.atNode().address()
                + " name=\"me\" error=null user=default revision="
                + (before + 1));
  }

  @Test
  void commandsInsideAScriptAreCountedAndTheirErrorOnce() {
    send("EVAL redis.call('PING');redis.call('INCR','c');redis.call('LPUSH','c','x') 0");

    assertThat(counts()).containsOnly("eval 1 failed 1", "ping 1", "incr 1", "lpush 1 failed 1");
    assertThat(errors()).containsOnly(entry("WRONGTYPE", 1L));
  }

  @Test
  void errorThatAScriptCatchesIsCounted() {
    send("SET k v", "EVAL redis.pcall('LLEN','k');redis.pcall('LLEN','k') 0");

    assertThat(counts()).containsOnly("set 1", "eval 1", "llen 2 failed 2");
    assertThat(errors()).containsOnly(entry("WRONGTYPE", 2L));
  }

  @Test
  void everyCommandOfATransactionIsCounted() {
    send("MULTI", "SET k v", "INCR k", "PING", "UNWATCH", "EVAL redis.call('FLUSHALL') 0", "EXEC");

    assertThat(counts())
        .containsOnly(
            "multi 1",
            "set 1",
            "incr 1 failed 1",
            "ping 1",
            "unwatch 1",
            "eval 1",
            "flushall 1",
            "exec 1");
    assertThat(errors()).containsOnly(entry("ERR", 1L));
    assertThat(auditLines()).singleElement().asString().contains("FLUSHALL");
  }

  @Test
  void transactionsWithoutKeyspaceCommandsAreCounted() {
    send("MULTI", "PING", "EXEC", "MULTI", "GET k", "DISCARD");

    assertThat(counts()).containsOnly("multi 2", "ping 1", "exec 1", "discard 1");
  }

  @Test
  void transactionWhoseWatchedKeyHasChangedRunsNothing() {
    send("WATCH k", "SET k v", "MULTI", "FLUSHALL", "EXEC");

    assertThat(counts()).containsOnly("watch 1", "set 1", "multi 1", "exec 1");
    assertThat(auditLines()).isEmpty();
  }

  @Test
  void writesOfANoloopClientAreCountedOnce() {
    TrackingOptions noLoop = new TrackingOptions(TrackingOptions.Mode.READ, true, 0, List.of());
    rig.engine.trackingTable().start(client.state().tracking(), noLoop);
    send("SET k v", "INCR k", "MULTI", "DEL k", "EXEC");

    assertThat(counts()).containsOnly("set 1", "incr 1 failed 1", "multi 1", "del 1", "exec 1");
    assertThat(errors()).containsOnly(entry("ERR", 1L));
  }

  @Test
  void readThatMovesToAReaderThreadIsCountedOnce() {
    send("EVAL_RO redis.call('GET','k');for\ti=1,1e6\tdo\tend 0");

    assertThat(rig.longReads().begun()).isEqualTo(1);
    assertThat(counts()).containsOnly("eval_ro 1", "get 1");
  }

  @Test
  void scriptWithMoreCallsThanTheRecorderHoldsIsCountedInFull() {
    send("MULTI", "EVAL for\ti=1,20000\tdo\tredis.call('PING')end 0", "EXEC");

    assertThat(counts()).containsOnly("multi 1", "eval 1", "ping 20000", "exec 1");
  }

  @Test
  void commandsOfADiscardedScriptAreAuditedAsFailed() {
    send("EVAL redis.call('FLUSHDB');string.rep('x',2^30) 0");

    assertThat(counts()).containsOnly("eval 1 failed 1", "flushdb 1 failed 1");
    assertThat(errors().values()).containsExactly(1L);
    assertThat(auditLines()).singleElement().asString().matches(".*FLUSHDB.* error=[A-Z]+ .*");
  }

  @Test
  void blockingCommandIsCountedWhenItIsServed() {
    send("BLPOP q 0");
    assertThat(counts()).isEmpty();

    rig.client().run("RPUSH q job");

    assertThat(counts()).containsOnly("blpop 1", "rpush 1");
  }

  @ParameterizedTest
  @CsvSource({"BLPOP q 0, blpop", "XREAD BLOCK 0 STREAMS s $, xread", "WAIT 5 0, wait"})
  void errorThatEndsABlockedCommandIsCounted(String command, String name) {
    send(command);
    assertThat(counts()).isEmpty();

    rig.dispatcher.tryUnblock(client.atNode(), true);
    rig.settle();

    assertThat(counts()).containsOnly(name + " 1 failed 1");
    assertThat(errors()).containsOnly(entry("UNBLOCKED", 1L));
  }

  @Test
  void writeWithAnUnknownOutcomeIsAudited() {
    rig.isPeerUp = false;
    send("FLUSHALL");

    rig.follow();
    rig.giveUpOnOpenProposals();

    assertThat(auditLines()).singleElement().asString().contains("error=UNCERTAIN");
    assertThat(errors()).containsOnly(entry("UNCERTAIN", 1L));
  }

  private void send(String... commands) {
    client.run(commands);
  }

  private List<String> counts() {
    return rig.observer.executed().statistics().stream()
        .map(
            each ->
                each.name()
                    + " "
                    + each.calls()
                    + (each.failedCalls() == 0 ? "" : " failed " + each.failedCalls()))
        .toList();
  }

  private Map<String, Long> errors() {
    return rig.observer.executed().errors();
  }

  private List<String> auditLines() {
    return audited.all();
  }
}
