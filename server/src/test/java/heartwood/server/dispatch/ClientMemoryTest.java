package heartwood.server.dispatch;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.tracking.TrackingOptions.Mode;
import heartwood.server.dispatch.client.ErrorReplies;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client leaves on a node after its request is counted at its real size, or is small. */
class ClientMemoryTest {
  private static final int LONG_BYTES = 100_000;
  private static final String LONG = "x".repeat(LONG_BYTES);
  private static final int MANY_COUNT = 10_000;
  private static final String MANY = keys(MANY_COUNT);

  private final DispatchRig rig = DispatchRig.withBacklog(LONG_BYTES).lead();
  private final KeptMemory blocked = rig.engine.blockedMemory();
  private final KeptMemory queued = rig.engine.transactionMemory();

  private static String keys(int count) {
    return joined(count, " ", i -> "{k}" + i);
  }

  // ---- Nothing stays ----

  @ParameterizedTest
  @ValueSource(
      strings = {
        "XREAD STREAMS LONG 0",
        "RPUSH {k}0 v; BLPOP MANY 0",
        "ACL SETUSER default -@all; XREAD BLOCK 0 STREAMS LONG 0",
        "WATCH MANY; UNWATCH",
        "MULTI; GET LONG; DISCARD",
        "WATCH MANY; MULTI; GET LONG; NOSUCH; GET LONG",
        "MULTI; GET LONG; GET; GET LONG",
        "MGET MANY"
      })
  void idleConnectionKeepsNothingOfItsRequest(String commands) {
    ScriptedClient client = rig.client().track(Mode.BROADCAST, false);

    rig.ask(client, commands.replace("LONG", LONG).replace("MANY", MANY).split("; "));

    assertThat(payloadBytesOf(client)).isLessThan(5000);
    assertThat(blocked.usedBytes() + queued.usedBytes() + rig.pendingBytes.bytes()).isZero();
  }

  @Test
  void leaderKeepsNothingOfAForwardedRequest() {
    ScriptedClient client = rig.proxiedClient().viaFollower();

    rig.ask(client, "GET " + LONG);

    assertThat(payloadBytesOf(client)).isLessThan(5000);
  }

  // ---- Transactions ----

  @Test
  void watchedKeysAndQueuedCommandsTakeLittleMoreThanTheirBytes() {
    rig.ask(rig.client(), "WATCH " + MANY);
    long ofKeys = queued.usedBytes();
    rig.ask(rig.client(), ("MULTI" + ";GET k".repeat(1000)).split(";", -1));

    assertThat(ofKeys).isBetween(25L * MANY_COUNT, 35L * MANY_COUNT);
    assertThat(queued.usedBytes() - ofKeys).isBetween(15L * 1000, 20L * 1000);
  }

  @ParameterizedTest
  @CsvSource({"0, {k}0, *-1", "0, {k}299, *-1", "1, {k}299, *-1", "1, {k}0, *0", "0, {k}300, *0"})
  void keysThatAreWatchedAgainCountOnceAndKeepTheirFirstCondition(
      int database, String written, String reply) {
    ScriptedClient client = rig.proxiedClient();
    IntStream.range(0, 300).forEach(i -> rig.ask(client, "WATCH {k}" + i + " {k}" + i / 2));
    client.state().database(1);
    rig.ask(client, "WATCH {k}299");
    client.state().database(0);
    ScriptedClient writer = rig.proxiedClient();
    writer.state().database(database);

    rig.ask(writer, "SET " + written + " v");
    rig.ask(client, "WATCH " + keys(300));

    assertThat(client.state().watchedCount()).isEqualTo(301);
    assertThat(rig.ask(client, "MULTI", "EXEC")).isEqualTo(reply);
  }

  @Test
  void fullTransactionMemoryRefusesOnlyTransactionsThatAreNotSmall() {
    fill(queued, MemoryBounds.MAX_TRANSACTIONS_BYTES);
    ScriptedClient client = rig.client();
    String full = "-" + ErrorReplies.TRANSACTIONS_FULL;

    assertThat(rig.ask(client, "WATCH " + keys(200))).isEqualTo(full);
    assertThat(rig.ask(client, "MULTI", "SET k " + LONG)).isEqualTo(full);
    assertThat(rig.ask(client, "EXEC")).startsWith("-EXECABORT");
    assertThat(rig.ask(client, "WATCH k", "MULTI", "INCR k", "EXEC")).isEqualTo("*1 :1");
    assertThat(rig.ask(client, "SET k " + LONG)).isEqualTo("+OK");
  }

  @Test
  void sharesHaveACommonLimit() {
    ScriptedClient client = rig.client();
    rig.engine.transactionMemory().add(MemoryBounds.MAX_KEPT_BYTES);

    assertThat(rig.ask(client, "BLPOP " + keys(100) + " 0")).endsWith(KeptMemory.OR_ALL);
    assertThat(
            rig.engine
                .exchange()
                .registry()
                .hasRoom(client.state().subscriptions(), ChannelKind.CHANNEL, List.of(new byte[1])))
        .isFalse();
  }

  @Test
  void subscriptionsAndPrefixesLeaveRoomForTransactions() {
    KeptMemory all = new KeptMemory(5 << 20);
    KeptMemory subscriptions = all.share(4 << 20);
    KeptMemory prefixes = all.share(1 << 20);
    subscriptions.add(4 << 20);

    assertThat(prefixes.hasRoom(1 << 20)).isFalse();
    assertThat(prefixes.hasRoom(1 << 19)).isTrue();
    prefixes.add(1 << 19);
    assertThat(new KeptMemory.Part().tryResize(1 << 19, all.share(2 << 20))).isTrue();
  }

  // ---- Blocked clients ----

  @ParameterizedTest
  @CsvSource({
    "false, answer",
    "false, disconnect",
    "false, election",
    "true, answer",
    "true, disconnect",
    "true, election",
    "true, break"
  })
  void blockedRequestCountsOnTheLeaderUntilItEnds(boolean isForwarded, String end) {
    ScriptedClient client = isForwarded ? rig.proxiedClient().viaFollower() : rig.client();
    client.run("BLPOP " + keys(1000) + " 0");
    assertThat(blocked.usedBytes()).isBetween(100L * 1000, 130L * 1000);

    switch (end) {
      case "answer" -> rig.ask(rig.client(), "RPUSH {k}7 v");
      case "disconnect" -> client.disconnect();
      case "break" -> client.breakLink();
      default -> rig.follow();
    }
    rig.tick(10);

    assertThat(blocked.usedBytes()).isZero();
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void blockedRequestCountsOnAFollowerUntilItsClientLeaves() {
    rig.follow();
    ScriptedClient client = rig.proxiedClient().send("BLPOP " + keys(1000) + " 0");
    assertThat(rig.forwarded()).hasSize(1);
    assertThat(blocked.usedBytes()).isBetween(100L * 1000, 130L * 1000);

    client.disconnect();
    rig.settle();

    assertThat(blocked.usedBytes()).isZero();
  }

  @Test
  void largeBlockedRequestDoesNotStopWrites() {
    rig.client().send("BLPOP " + LONG + " 0");

    assertThat(rig.ask(rig.client(), "SET k 1")).isEqualTo("+OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullBlockedMemoryRefusesOnlyWaitsThatAreNotSmall(boolean isForwarded) {
    fill(blocked, MemoryBounds.MAX_BLOCKED_BYTES);
    ScriptedClient client = isForwarded ? rig.proxiedClient().viaFollower() : rig.client();

    assertThat(rig.ask(client, "BLPOP " + keys(100) + " 0"))
        .isEqualTo("-" + ErrorReplies.BLOCKED_FULL);
    client.run("BLPOP a 0");
    rig.ask(rig.client(), "RPUSH a v");

    assertThat(client.heard).endsWith("*2 $1 a $1 v");
  }

  @Test
  void readerIsRefusedIfTheQueuesOfItsRepeatedKeyDoNotFit() {
    long before = MemoryBounds.MAX_BLOCKED_BYTES / 8 * 7 - 150_000;
    blocked.add(before);

    assertThat(
            rig.ask(rig.client(), "XREAD BLOCK 0 STREAMS" + " s".repeat(1000) + " 0".repeat(1000)))
        .isEqualTo("-" + ErrorReplies.BLOCKED_FULL);
    assertThat(blocked.usedBytes()).isEqualTo(before);
  }

  @Test
  void largeHoldersLeaveAnEighthToOthers() {
    KeptMemory share = new KeptMemory(8 << 20);

    assertThat(new KeptMemory.Part().tryResize((7 << 20) + 1, share)).isFalse();
    assertThat(new KeptMemory.Part().tryResize(7 << 20, share)).isTrue();
    assertThat(new KeptMemory.Part().tryResize(1 << 20, share)).isTrue();
  }

  // ---- The backlog ----

  @Test
  void forwardedWaitKeepsNoOtherCommandInTheBacklog() {
    rig.follow();
    ScriptedClient client = rig.client(PortKind.PROXY);
    client.send("SET k " + "v".repeat(LONG_BYTES / 4), "WAIT 5 0", "GET " + LONG);

    client.deliver("+OK");
    rig.settle();

    assertThat(rig.pendingBytes.bytes()).isZero();
  }

  @Test
  void largeReadOfHistoryWaitsWhileTheBacklogIsFull() {
    rig.isApplyStuck = true;
    rig.client().send("AT @1 GET " + LONG);

    ScriptedClient second = rig.client().send("AT @1 GET " + LONG);
    assertThat(second.isHeld()).isTrue();
    rig.isApplyStuck = false;
    rig.settle();
    rig.elapse(100);

    assertThat(second.heard).hasSize(1);
  }

  /** Takes all of a share, in parts that are not large. */
  private static void fill(KeptMemory share, long limitBytes) {
    while (share.usedBytes() < limitBytes) {
      long bytes = Math.min(1 << 20, limitBytes - share.usedBytes());
      assertThat(new KeptMemory.Part().tryResize(bytes, share)).isTrue();
    }
  }

  /** The bytes of all arrays and strings that only the node's end of a connection refers to. */
  private long payloadBytesOf(ScriptedClient client) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    seen.addAll(List.of(client, rig, rig.context, rig.connections, rig.dispatcher));
    addFields(rig.context, seen); // All clients of the loop share these.
    seen.add(rig.engine.table());
    seen.addAll(rig.engine.table().all());
    ArrayDeque<Object> open = new ArrayDeque<>(List.of(client.atNode()));
    long bytes = 0;
    while (!open.isEmpty()) {
      Object next = open.remove();
      if (!seen.add(next) || next instanceof Enum) {
        continue;
      }
      if (next instanceof String text) {
        bytes += text.length();
      } else if (next instanceof ByteBuffer buffer) {
        bytes += buffer.capacity();
      } else if (next.getClass().isArray()) {
        bytes += Array.getLength(next);
      } else if (next instanceof Collection<?> elements) {
        open.addAll(elements);
      } else if (next instanceof Map<?, ?> map) {
        open.addAll(List.of(map.keySet(), map.values()));
      } else {
        addFields(next, open);
      }
    }
    return bytes;
  }

  private static void addFields(Object holder, Collection<Object> open) {
    for (Class<?> type = holder.getClass();
        type.getName().startsWith("heartwood.");
        type = Objects.requireNonNull(type.getSuperclass())) {
      for (Field field : type.getDeclaredFields()) {
        field.setAccessible(true);
        try {
          Object value = Modifier.isStatic(field.getModifiers()) ? null : field.get(holder);
          if (value != null) {
            open.add(value);
          }
        } catch (IllegalAccessException e) {
          throw new LinkageError(field.toString(), e);
        }
      }
    }
  }
}
