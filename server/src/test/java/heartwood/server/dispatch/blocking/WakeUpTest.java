package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.event.WriteListener;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.TestLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever can serve or end a wait wakes its client. The monotonic clock stands still unless a test
 * says otherwise, so the safety net does not run.
 */
class WakeUpTest {
  private static final String GROUP = "XREADGROUP GROUP g me BLOCK 0 STREAMS k >";
  private static final String CLAIM = "XREADGROUP GROUP g me BLOCK 0 CLAIM 1000 STREAMS k >";
  private static final String DELIVERED =
      "XADD k 1 f job;XGROUP CREATE k g 0;XREADGROUP GROUP g dead STREAMS k >";

  /** K is a key, G a group and N a small number. */
  private static final List<String> WRITES =
      List.of(
          "XADD K * f v",
          "XADD K MAXLEN 1 * f v",
          "XGROUP CREATE K G $ MKSTREAM",
          "XGROUP CREATE K G 0 MKSTREAM",
          "XGROUP DESTROY K G",
          "XGROUP SETID K G 0",
          "XGROUP DELCONSUMER K G me",
          "XREADGROUP GROUP G other COUNT 1 STREAMS K >",
          "XAUTOCLAIM K G other N 0",
          "XTRIM K MAXLEN 0",
          "RPUSH K a b",
          "ZADD K N a",
          "EVAL redis.call('XADD','K','*','f','v') 0",
          "EVAL redis.call('RPUSH','K',1,2,3) 0",
          "MULTI;XADD K * f v;XREADGROUP GROUP G other COUNT 1 STREAMS K >;EXEC",
          "RENAME K K",
          "COPY K K REPLACE",
          "COPY K K DB 1 REPLACE",
          "SWAPDB 0 1",
          "DEL K",
          "PEXPIRE K N",
          "TIMELINE PIN p now",
          "REWIND K TO #p");

  private static final List<String> WAITS =
      List.of(
          "BLPOP K K 0",
          "BLMOVE K K LEFT RIGHT 0",
          "BZPOPMIN K K 0",
          "XREAD BLOCK 0 STREAMS K K 0 0",
          "XREADGROUP GROUP G me BLOCK 0 COUNT 1 STREAMS K K > >",
          "XREADGROUP GROUP G me BLOCK 0 COUNT 1 STREAMS K >",
          "XREADGROUP GROUP G me BLOCK 0 COUNT 1 CLAIM N STREAMS K >");

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient writer = rig.proxiedClient();

  private ScriptedClient send(ScriptedClient client, String commands) {
    client.run(commands.split(";", -1));
    return client;
  }

  /** Moves the log's clock, and gives the leader time for a sweep. */
  private void pass(long millis) {
    rig.clockMillis += millis;
    rig.tick(10);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT 1;RPUSH k job | BLPOP k 0 | MOVE k 0 | job",
        "SELECT 1;ZADD k 1 job | BZPOPMIN k 0 | COPY k k DB 0 | job",
        "SELECT 1;XADD k 1 f job | XREAD BLOCK 0 STREAMS k 0 | SWAPDB 1 0 | job",
        "XADD o 1 f job | XREAD BLOCK 0 STREAMS k $ | RENAME o k | job",
        "RPUSH k job;TIMELINE PIN p now;DEL k | BLPOP k 0 | REWIND k TO #p | job",
        "RPUSH k job;TIMELINE PIN p now;FLUSHDB | BLPOP k 0 | REWIND MATCH k* TO #p UNTIL now | job",
        DELIVERED + "|" + GROUP + "| XGROUP SETID k g 0 | job",
        DELIVERED + "|" + GROUP + "| RENAME k o | NOGROUP",
        DELIVERED + "|" + GROUP + "| FLUSHDB | NOGROUP",
        DELIVERED + "|" + GROUP + "| SWAPDB 0 1 | NOGROUP",
        DELIVERED + "|" + GROUP + "| MOVE k 1 | NOGROUP",
        DELIVERED + "|" + CLAIM + "| XNACK k g FAIL IDS 1 1 | job",
        DELIVERED + "|" + CLAIM + "| XCLAIM k g dead 0 1 IDLE 1000 | job",
      })
  void aWriteWakesItsClient(String given, String wait, String write, String expected) {
    send(writer, given);
    ScriptedClient worker = send(rig.proxiedClient(), wait);
    assertThat(worker.heard).isEmpty();

    send(writer, write);

    assertThat(writer.heard).noneMatch(reply -> reply.startsWith("-"));
    assertThat(worker.heard).singleElement().asString().contains(expected);
  }

  @ParameterizedTest
  @CsvSource({CLAIM + ",job", GROUP + ",NOGROUP"})
  void timeAloneWakesAClient(String wait, String expected) {
    send(writer, DELIVERED + (wait.equals(GROUP) ? ";PEXPIRE k 1000" : ""));
    ScriptedClient worker = send(rig.proxiedClient(), wait);

    pass(999);
    assertThat(worker.heard).isEmpty();
    pass(1);

    assertThat(worker.heard).singleElement().asString().contains(expected);
  }

  @Test
  void claimWaitsBesideThousandsOfPendingEntries() {
    send(writer, "EVAL for\ti=1,3000\tdo\tredis.call('XADD','k',i,'f','job')end 0");
    send(writer, "XGROUP CREATE k g 0;XREADGROUP GROUP g dead STREAMS k >");
    ScriptedClient worker = send(rig.proxiedClient(), CLAIM.replace("BLOCK", "COUNT 1 BLOCK"));

    pass(1000);

    assertThat(worker.heard).singleElement().asString().contains("1-0", "job");
  }

  @ParameterizedTest
  @CsvSource({
    "CLAIM 1000, XTRIM k MAXLEN 1",
    "COUNT 4500, XTRIM k MAXLEN 1",
    "COUNT 4500, XAUTOCLAIM k g live 0 0 COUNT 4499 JUSTID"
  })
  @Tag("long")
  void blockedClaimFindsAnIdleEntryBehindManyOthers(String option, String hiding) {
    deliverMany(option);
    send(writer, hiding);

    ScriptedClient worker = send(rig.proxiedClient(), CLAIM);

    assertThat(worker.heard).singleElement().asString().contains("4500-0");
  }

  @Test
  void claimGoesOnWaitingAfterOnlyDeletedEntries() {
    deliverMany("CLAIM 1000");
    send(writer, "XTRIM k MAXLEN 0");

    ScriptedClient worker = send(rig.proxiedClient(), CLAIM);
    send(writer, "XADD k 5000 f job");

    assertThat(worker.heard).singleElement().asString().contains("5000-0");
  }

  private void deliverMany(String option) {
    send(writer, "EVAL for\ti=1,4500\tdo\tredis.call('XADD','k',i,'f','job')end 0");
    send(writer, "XGROUP CREATE k g 0;XREADGROUP GROUP g dead " + option + " STREAMS k >");
    rig.clockMillis += 1000;
  }

  @Test
  void aNewClientOvertakesNoOlderOne() {
    List<ScriptedClient> workers =
        IntStream.range(0, 3).mapToObj(i -> send(rig.client(), "BLPOP k 0")).toList();
    rig.isApplyStuck = true;
    send(writer, "EVAL redis.call('RPUSH','k','a','b','c') 0");
    ScriptedClient late = send(rig.client(), "BLPOP k 0");
    long index = rig.log.lastIndex();

    rig.isApplyStuck = false;
    rig.settle();

    assertThat(workers.stream().flatMap(worker -> worker.heard.stream()))
        .containsExactly("*2 $1 k $1 a", "*2 $1 k $1 b", "*2 $1 k $1 c");
    assertThat(late.heard).isEmpty();
    assertThat(rig.log.lastIndex()).isEqualTo(index + 1);
  }

  @Test
  void theSafetyNetServesAndCountsAClientWhoseWakeUpWasLost() {
    TestLog.current().allowErrors("blocked clients were not woken");
    ScriptedClient worker = send(rig.client(), "BLPOP k 0");
    rig.state.listeners().onWrites(new DeafListener());
    send(writer, "EVAL redis.call('RPUSH','k','job') 0");
    assertThat(worker.heard).isEmpty();

    rig.monotonicNanos += 1_000_000_000;
    rig.tick();

    assertThat(worker.heard).containsExactly("*2 $1 k $3 job");
    assertThat(rig.engine.counters().missedWakeUps.sum()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"BLPOP k 0", "XREAD BLOCK 0 STREAMS k $", "WAIT 5 0"})
  void aClientThatLeavesIsForgottenAtOnce(String wait) {
    ScriptedClient local = send(rig.client(), wait);
    ScriptedClient forwarded = rig.client();
    forwarded.viaFollower();
    send(forwarded, wait);
    assertThat(rig.engine.waitingCount()).isEqualTo(2);

    local.disconnect();
    forwarded.disconnect();
    rig.settle();

    assertThat(rig.engine.waitingCount()).isZero();
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  static LongStream seeds() {
    return LongStream.range(0, Sizes.of("wakeup.seeds", 1, 2))
        .map(i -> Seeds.of("wakeup.seed") + i);
  }

  /** The oracle is each waiting command itself, sent again in a form that does not wait. */
  @ParameterizedTest
  @MethodSource("seeds")
  void noClientWaitsBesideAReply(long seed) {
    Random random = new Random(seed);
    Map<ScriptedClient, String> waiting = new LinkedHashMap<>();
    List<String> sent = new ArrayList<>();
    for (int step = 0; step < 1500; step++) {
      boolean waits = waiting.size() < 8 && random.nextBoolean();
      String command = fill(waits ? WAITS : WRITES, random);
      sent.add(command);
      ScriptedClient client = send(waits ? rig.proxiedClient() : writer, command);
      if (waits) {
        waiting.put(client, command);
      }
      rig.isApplyStuck = random.nextInt(3) == 0;
      if (random.nextInt(4) > 0) {
        continue;
      }
      rig.isApplyStuck = false;
      pass(random.nextInt(20));
      waiting.keySet().removeIf(each -> !each.heard.isEmpty());
      for (String wait : waiting.values()) {
        // A key of another type refuses a new client, but does not end a wait.
        assertThat(rig.ask(writer, "MULTI", wait, "EXEC"))
            .as("seed %d: %s after %s", seed, wait, sent)
            .matches(wait.contains("GROUP") ? "\\*1 \\*-1" : "\\*1 ([*$]-1|-WRONGTYPE.*)");
      }
      sent.clear();
      waiting.keySet().stream()
          .findFirst()
          .ifPresent(oldest -> maybeLeave(oldest, waiting, random));
    }
  }

  private static void maybeLeave(
      ScriptedClient client, Map<ScriptedClient, ?> waiting, Random random) {
    if (random.nextInt(3) == 0) {
      client.disconnect();
      waiting.remove(client);
    }
  }

  private static String fill(List<String> patterns, Random random) {
    return Pattern.compile("\\b[KGN]\\b")
        .matcher(patterns.get(random.nextInt(patterns.size())))
        .replaceAll(
            found ->
                switch (found.group()) {
                  case "K" -> "k" + random.nextInt(3);
                  case "G" -> "g" + random.nextInt(2);
                  default -> Integer.toString(30 * (1 + random.nextInt(3)));
                });
  }

  private static final class DeafListener implements WriteListener {
    @Override
    public boolean isWanted() {
      return false;
    }

    @Override
    public void onWrite(int database, byte[] key, byte @Nullable [] group) {}

    @Override
    public void onReplaced(int database) {}

    @Override
    public void onApplied() {}
  }
}
