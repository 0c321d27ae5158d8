package heartwood.server.dispatch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.server.replication.apply.CommitListeners;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes the state machine reports for the node's events. */
class DestructiveWritesTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final List<String> reported = new ArrayList<>();

  @BeforeEach
  void listen() {
    rig.state
        .listeners()
        .onDestructiveWrites(
            (total, user, revision, stampMillis) ->
                reported.add(
                    "%s %s %d %s @%d"
                        .formatted(
                            total.kind(), total.databases(), total.keyCount(), user, revision)));
  }

  @Test
  void flushIsReportedWithItsUserAndTheDatabasesThatHadKeys() {
    call("ACL SETUSER ada on nopass ~* +@all");
    call("MSET a 1 b 2|SELECT 3|SET c 3");

    call("AUTH ada any|FLUSHALL");

    assertThat(reported).containsExactly("FLUSH [0, 3] 3 ada " + lastWrite());
  }

  @ParameterizedTest
  @ValueSource(strings = {"history-exclude-pattern c:*", "cache-keys c:*", "cache-databases 1"})
  void flushOfKeysWithoutHistoryIsNotReported(String setting) {
    assertThat(call("CONFIG SET " + setting)).isEqualTo("+OK");
    call("SET order 1|SELECT 1|SET c:1 1|FLUSHDB|SET c:1 1|FLUSHALL");

    assertThat(reported).containsExactly("FLUSH [0] 1 default " + lastWrite());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneOrderAmongManyExcludedKeysIsReportedOnceTheSweepHasFoundIt(boolean hasOrder) {
    CommitListeners listeners = rig.state.listeners();
    listeners.onPastFlushes(found -> found.forEach(each -> reported.add("late " + each.emptied())));
    listeners.maybeReportPastFlushes();
    call("TIMELINE SET history-exclude-pattern c:*");
    call("MSET" + IntStream.range(0, 3000).mapToObj(i -> " c:" + i + " 1").collect(joining()));
    call((hasOrder ? "SET order 1|" : "") + "FLUSHDB");

    for (int i = 0; i < 15; i++) {
      listeners.maybeReportPastFlushes();
      call("LINSERT none BEFORE a b"); // Each entry sweeps a slice.
    }

    assertThat(reported).isEqualTo(hasOrder ? List.of("late [0]") : List.of());
  }

  @Test
  void flushesInsideATransactionAreOneReport() {
    call("MULTI|SET a 1|FLUSHDB|SET b 1|EVAL redis.call('FLUSHDB') 0|EXEC");

    assertThat(reported).containsExactly("FLUSH [0] 2 default " + lastWrite());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void discardedFlushIsNotReported(boolean triesScripts) {
    rig.triesScripts = triesScripts;
    call("CONFIG SET script-max-steps 1000000|SET a 1");

    String reply = call("EVAL redis.call('FLUSHDB');while(true)do(type)(1)end 0");
    call("SET b 1");

    assertThat(reply).contains("script-max-steps");
    assertThat(call("DBSIZE")).isEqualTo(":2");
    assertThat(reported).isEmpty();
  }

  @Test
  void rewindIsReportedOnlyIfItChangesKeys() {
    call("SET a 1");
    String rewind = "REWIND MATCH * TO " + lastWrite();
    call("MSET a 2 b 2");

    call(rewind + " DRYRUN");
    call(rewind);
    String revision = lastWrite();
    call(rewind);

    assertThat(reported).containsExactly("REWIND [0] 2 default " + revision);
  }

  @Test
  void onlyTheLastPageOfAWholeDatabaseIsReportedAsAnUndo() {
    List<Undo> undone = new ArrayList<>();
    rig.state.listeners().onUndo(undone::add);
    call("SELECT 3|MSET a 1 b 2 c 3");
    long before = rig.state.revision();
    call("FLUSHALL");
    long after = rig.state.revision();
    String interval = " TO @" + before + " UNTIL @" + after;

    call("SELECT 3|REWIND a" + interval);
    call("SELECT 3|REWIND MATCH b*" + interval);
    call("SELECT 3|REWIND MATCH *" + interval + " DRYRUN");
    call("SELECT 3|REWIND MATCH *" + interval + " ONLYREWOUND");
    call("SELECT 3|REWIND MATCH *" + interval + " COUNT 1");
    assertThat(undone).isEmpty();

    call("SELECT 3|REWIND MATCH *" + interval);
    call("SELECT 3|REWIND DB" + interval);
    assertThat(undone).hasSize(2).containsOnly(new Undo(3, before, after));
  }

  @Test
  void purgeIsReported() {
    call("SELECT 2|SET a 1|SET a 2|TIMELINE PURGE a");

    assertThat(reported).containsExactly("PURGE [2] 1 default " + lastWrite());
  }

  /** Each entry ends with one revision of its own. */
  private String lastWrite() {
    return "@" + (rig.state.revision() - 1);
  }

  /** Sends commands, separated by bars, on a new connection. Returns the last reply. */
  private String call(String commands) {
    return rig.proxiedClient().run(commands.split("\\|", -1)).lastHeard();
  }
}
