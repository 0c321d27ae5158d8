package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Clients that wait for entries of streams, alone and in groups. */
class BlockedReadersTest {
  private static final String A1 = "*1 *2 $1 s *1 *2 $3 1-0 *2 $1 f $1 a";
  private static final String B2 = "*1 *2 $1 s *1 *2 $3 2-0 *2 $1 f $1 b";

  private final DispatchRig rig = new DispatchRig().lead().upgrade();
  private final ScriptedClient reader = rig.client();
  private final ScriptedClient second = rig.client();
  private final ScriptedClient third = rig.client();
  private final ScriptedClient other = rig.client();

  private void send(ScriptedClient client, String... commands) {
    client.send(commands);
    rig.settle();
  }

  private void pass(long millis) {
    rig.monotonicNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    rig.tick();
  }

  @Test
  void availableEntriesAreReadWithoutBlocking() {
    send(other, "XADD s 1 f a", "SET x x");

    send(reader, "XREAD BLOCK 0 STREAMS s 0", "XREAD BLOCK 0 STREAMS x 0", "XREAD STREAMS s 1");

    assertThat(reader.heard)
        .containsExactly(
            A1, "-WRONGTYPE Operation against a key holding the wrong kind of value", "*-1");
  }

  @Test
  void allBlockedReadersGetTheSameEntry() {
    send(reader, "XREAD BLOCK 0 STREAMS s $", "PING");
    send(second, "XREAD BLOCK 0 STREAMS s 0");
    send(third, "XREAD BLOCK 0 STREAMS s 1");

    send(other, "XADD s 1 f a");
    assertThat(third.heard).isEmpty();
    send(other, "XADD s 2 f b");

    assertThat(reader.heard).containsExactly(A1, "+PONG");
    assertThat(second.heard).containsExactly(A1);
    assertThat(third.heard).containsExactly(B2);
    assertThat(rig.engine.waitingCount()).isZero();
  }

  @Test
  void dollarIdIsResolvedWhenBlockingBegins() {
    send(other, "XADD s 1 f a");
    send(reader, "XREAD BLOCK 0 STREAMS s $");

    send(other, "XADD t 1 f a", "SET t x");
    assertThat(reader.heard).isEmpty();
    send(other, "MULTI", "XADD s 2 f b", "XADD s 3 f c", "EXEC");

    assertThat(reader.heard)
        .containsExactly("*1 *2 $1 s *2 *2 $3 2-0 *2 $1 f $1 b *2 $3 3-0 *2 $1 f $1 c");
  }

  @Test
  void blockedReadLogsNothingAndTimesOut() {
    long index = rig.log.lastIndex();

    send(reader, "XREAD BLOCK 33 STREAMS s $");
    pass(32);
    assertThat(reader.heard).isEmpty();
    assertThat(rig.engine.waitingCount()).isEqualTo(1);
    pass(1);

    assertThat(reader.heard).containsExactly("*-1");
    assertThat(rig.log.lastIndex()).isEqualTo(index);
  }

  @Test
  void clientUnblockEndsReading() {
    send(reader, "XREAD BLOCK 0 STREAMS s $");
    assertThat(rig.dispatcher.tryUnblock(reader.atNode(), true)).isTrue();
    rig.settle();

    assertThat(rig.dispatcher.tryUnblock(reader.atNode(), true)).isFalse();
    assertThat(reader.heard).containsExactly("-UNBLOCKED client unblocked via CLIENT UNBLOCK");
  }

  @Test
  void blockedReaderKeepsItsStartIdAcrossALeaderChange() {
    ScriptedClient proxied = rig.proxiedClient();
    send(other, "XADD s 1 f a");
    send(proxied, "XREAD BLOCK 2000 STREAMS s $");
    pass(500);

    rig.follow();

    assertThat(rig.forwardedRequests()).containsExactly("XREAD BLOCK 1500 STREAMS s 1-0");
  }

  @Test
  void eachGroupGetsAnEntryOnce() {
    send(other, "XGROUP CREATE s g $ MKSTREAM", "XGROUP CREATE s h $");
    send(reader, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
    send(second, "XREADGROUP GROUP g bob BLOCK 0 STREAMS s >");
    send(third, "XREADGROUP GROUP h eve BLOCK 0 STREAMS s >");

    send(other, "XADD s 1 f a", "XPENDING s g");
    assertThat(second.heard).isEmpty();
    send(other, "XADD s 2 f b");

    assertThat(reader.heard).containsExactly(A1);
    assertThat(second.heard).containsExactly(B2);
    assertThat(third.heard).containsExactly(A1);
    assertThat(other.heard)
        .containsExactly("+OK", "+OK", "$3 1-0", "*4 :1 $3 1-0 $3 1-0 *1 *2 $3 ann $1 1", "$3 2-0");
  }

  @Test
  void pendingEntriesAreReadWithoutWaiting() {
    send(other, "XGROUP CREATE s g $ MKSTREAM");

    send(
        reader, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s 0", "XREADGROUP GROUP g ann STREAMS s >");

    assertThat(reader.heard).containsExactly("*1 *2 $1 s *0", "*-1");
  }

  @Test
  void blockedReaderGetsAnErrorWhenItsGroupIsDestroyed() {
    send(other, "XGROUP CREATE s g $ MKSTREAM");
    send(reader, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
    send(second, "XREADGROUP GROUP g bob BLOCK 0 STREAMS s >");
    send(third, "XREAD BLOCK 0 STREAMS s $");

    send(other, "XGROUP DESTROY s g");

    String noGroup =
        "-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option";
    assertThat(reader.heard).containsExactly(noGroup);
    assertThat(second.heard).containsExactly(noGroup);
    send(other, "XGROUP CREATE s g $");
    send(reader, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
    send(other, "SET s x");
    assertThat(reader.heard)
        .endsWith("-WRONGTYPE Operation against a key holding the wrong kind of value");
    send(other, "DEL s", "XGROUP CREATE s g $ MKSTREAM");
    send(reader, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
    send(other, "FLUSHALL");
    pass(1000);
    assertThat(reader.heard).endsWith(noGroup);
    assertThat(third.heard).isEmpty();
  }

  @Test
  void entryInFlightWhenBlockingBeginsIsDelivered() {
    rig.isDiskStuck = true;
    send(other, "XADD s 1 f a");
    send(reader, "XREAD BLOCK 0 STREAMS s 0");
    assertThat(reader.heard).isEmpty();

    rig.isDiskStuck = false;
    rig.settle();

    assertThat(reader.heard).containsExactly(A1);
  }

  @Test
  void afterReadonlyAReaderIsNotRedirected() {
    rig.follow();
    reader.state().readonly(true);

    send(reader, "XREAD BLOCK 0 STREAMS s $");

    assertThat(rig.forwardedRequests()).containsExactly("XREAD BLOCK 0 STREAMS s $");
  }

  @Test
  void expiredStreamIsNotReturned() {
    send(other, "XADD s 1 f a", "PEXPIRE s 100");
    rig.clockMillis += 101;

    send(reader, "XREAD BLOCK 0 STREAMS s 0");
    assertThat(reader.heard).isEmpty();
    send(other, "XADD s 2 f b");

    assertThat(reader.heard).containsExactly(B2);
  }

  @Test
  void expiredStreamIsNotReturnedBesideALiveOne() {
    rig.allowsCrossSlot = true;
    send(other, "XADD s 1 f a", "XADD t 1 f a", "PEXPIRE t 100");
    rig.clockMillis += 101;

    send(reader, "XREAD BLOCK 0 STREAMS s t 0 0");

    assertThat(reader.heard).containsExactly(A1);
  }

  @Test
  void dollarIsNotTheLastIdOfAnExpiredStream() {
    send(other, "XADD s 5 f a", "PEXPIRE s 100");
    rig.clockMillis += 101;

    send(reader, "XREAD BLOCK 0 STREAMS s $");
    send(other, "XADD s 1 f a");

    assertThat(reader.heard).containsExactly(A1);
  }
}
