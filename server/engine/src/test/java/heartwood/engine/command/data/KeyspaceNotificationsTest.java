package heartwood.engine.command.data;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.event.KeyspaceEvent;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.commands.RandomBits;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomConditionalWrites;
import heartwood.testsupport.commands.RandomGeoCommands;
import heartwood.testsupport.commands.RandomHyperLogLogs;
import heartwood.testsupport.commands.RandomLists;
import heartwood.testsupport.commands.RandomNewerOptions;
import heartwood.testsupport.commands.RandomQueueCommands;
import heartwood.testsupport.commands.RandomSetCommands;
import heartwood.testsupport.commands.RandomSortedSetCommands;
import heartwood.testsupport.commands.RandomSorts;
import heartwood.testsupport.commands.RandomStreamCommands;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What subscribers are told about keys. */
class KeyspaceNotificationsTest {
  private final DataServer server = new DataServer();
  private final List<String> events = new ArrayList<>();

  KeyspaceNotificationsTest() {
    server.keyspace.events().listener(committed -> committed.forEach(this::add));
    server.keyspace.events().want(classesOf("AEn"));
  }

  private static Set<NotificationClass> classesOf(String letters) {
    return requireNonNull(NotificationFlags.parse(letters)).classes();
  }

  private void add(KeyspaceEvent event) {
    if (event instanceof KeyspaceEvent.OfKey ofKey) {
      String key = new String(ofKey.key(), StandardCharsets.ISO_8859_1);
      events.add("__keyevent@" + ofKey.database() + "__:" + ofKey.name() + " " + key);
    }
  }

  private List<String> eventsOf(byte[]... command) {
    events.clear();
    server.call(command);
    return List.copyOf(events);
  }

  private List<String> eventsOf(String line) {
    byte[][] words =
        Arrays.stream(line.split(" "))
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new);
    return eventsOf(words).stream().map(event -> event.substring(11)).toList();
  }

  @Test
  void restoreAnnouncesANewKeyOrTheEndOfTheOldOne() {
    eventsOf("SET k v");
    String dumped = server.ask("DUMP k").toString();
    String payload = new String(CommandLine.parse(dumped)[0], StandardCharsets.ISO_8859_1);

    assertThat(eventsOf("RESTORE k 0 " + payload + " REPLACE"))
        .containsExactly("0__:new k", "0__:restore k");
    assertThat(eventsOf("RESTORE k 1 " + payload + " REPLACE ABSTTL")).containsExactly("0__:del k");
    assertThat(eventsOf("RESTORE k 1 " + payload + " ABSTTL")).isEmpty();
  }

  /** {@code -Dseed=…} replays a run. */
  @Test
  void everyCommandEmitsTheSameNotificationsAsRedis() {
    long seed = Long.getLong("seed", 1);
    RandomCommands commands = new RandomCommands(seed);
    try (RealRedis redis = RealRedis.start("--notify-keyspace-events", "AEn")) {
      List<Supplier<byte[][]>> families =
          List.of(
              commands::timeless,
              new RandomBits(commands, redis::has)::next,
              new RandomQueueCommands(commands, redis::has)::next,
              new RandomNewerOptions(commands, redis::has)::next,
              new RandomConditionalWrites(commands, redis::has)::next,
              new RandomLists(seed)::next,
              new RandomSetCommands(commands)::next,
              new RandomSortedSetCommands(commands)::next,
              // Newer servers refuse to sort empty strings as numbers.
              redis.has("WAITAOF") ? commands::timeless : new RandomSorts(seed)::next,
              new RandomGeoCommands(seed)::next,
              new RandomHyperLogLogs(seed)::next,
              new RandomStreamCommands(commands)::next);
      redis.send("HELLO", "3");
      redis.messagesOf("PSUBSCRIBE".getBytes(StandardCharsets.US_ASCII), new byte[] {'*'});
      for (int i = 0; i < Sizes.of("commands", 3_000, 12_000); i++) {
        byte[][] command = families.get(i % families.size()).get();

        List<String> ours = withoutConsumers(eventsOf(command));
        List<String> theirs = withoutConsumers(redis.messagesOf(command));

        if (nameOf(command).equals("msetex")) { // Redis and Valkey differ in the order.
          ours = ours.stream().sorted().toList();
          theirs = theirs.stream().sorted().toList();
        }

        // Redis 7.0 writes the events of these commands into the middle of their replies.
        if (!Arrays.asList("zpopmin", "zpopmax", "zmpop").contains(nameOf(command))) {
          assertThat(ours)
              .as("-Dseed=%d, command %d: %s", seed, i, Replies.shown(command))
              .isEqualTo(theirs);
        }
      }
    }
  }

  @Test
  void replacingAValueNotifiesAsInRedis8() {
    String commands =
        """
        SET k 2;SET k 2 NX;SET k 2 KEEPTTL;SETEX k 99 2;GETSET k 2;MSET k 1 k 2;INCR k;APPEND k x
        RENAME a k;RENAME k k;COPY a k REPLACE;COPY s k REPLACE;MOVE k 1;BITOP NOT k a;PFMERGE k
        SUNIONSTORE k s;SINTERSTORE k s;SDIFFSTORE k none;ZUNIONSTORE k 1 s;ZRANGESTORE k z 0 -1
        SORT s STORE k;GEORADIUS z 1 1 1 km STORE k;RESTORE k 0 PAYLOAD REPLACE
        HSETEX k PXAT 1 FIELDS 1 f 5;HSETEX k PXAT 1 FIELDS 1 other 5""";
    server.keyspace.events().want(classesOf("AEnoc"));
    eventsOf("SET a 1");
    String payload = server.ask("DUMP a").toString();
    try (RealRedis redis =
        RealRedis.start(RealServer.REDIS_8_8, "--notify-keyspace-events", "AEnoc")) {
      redis.send("HELLO", "3");
      redis.messagesOf(CommandLine.parse("PSUBSCRIBE *"));
      for (String before : List.of("DEL k", "SET k 1", "HSET k f 1", "SADD k 1", "ZADD k 1 m")) {
        for (String last : commands.split("[;\n]", -1)) {
          for (String line :
              List.of("FLUSHALL", "SET a 1", "SADD s 1", "GEOADD z 1 1 m", before, last)) {
            byte[][] command = CommandLine.parse(line.replace("PAYLOAD", payload));
            assertThat(eventsOf(command))
                .as("%s; %s", before, line)
                .isEqualTo(redis.messagesOf(command));
          }
        }
      }
    }
  }

  /** Before 7.2, Redis does not make a consumer that reads nothing. */
  private static List<String> withoutConsumers(List<String> events) {
    return events.stream().filter(each -> !each.contains("consumer")).toList();
  }

  private static String nameOf(byte[][] command) {
    return new String(command[0], StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
  }

  @Test
  void sortedSetPopsNotifyAsZpopminOrZpopmax() {
    eventsOf("ZADD z 1 a 2 b 3 c");

    assertThat(eventsOf("ZMPOP 1 z MAX")).containsExactly("0__:zpopmax z");
    assertThat(eventsOf("ZPOPMIN z 2")).containsExactly("0__:zpopmin z", "0__:del z");
    assertThat(eventsOf("ZPOPMIN z")).isEmpty();
  }

  @Test
  void creatingAndDeletingConsumersNotifies() {
    eventsOf("XGROUP CREATE s g 0 MKSTREAM");

    assertThat(eventsOf("XREADGROUP GROUP g ann STREAMS s >"))
        .containsExactly("0__:xgroup-createconsumer s");
    assertThat(eventsOf("XREADGROUP GROUP g ann STREAMS s >")).isEmpty();
    assertThat(eventsOf("XGROUP CREATECONSUMER s g bob"))
        .containsExactly("0__:xgroup-createconsumer s");
    assertThat(eventsOf("XGROUP DELCONSUMER s g ann")).containsExactly("0__:xgroup-delconsumer s");
    assertThat(eventsOf("XGROUP DELCONSUMER s g ann")).isEmpty();
  }

  @Test
  void expiringKeysAndFieldsNotify() {
    eventsOf("SET k v PX 10");
    eventsOf("HSET h f 1 g 2");
    assertThat(eventsOf("HPEXPIRE h 10 FIELDS 1 f")).containsExactly("0__:hexpire h");
    eventsOf("HSET last f 1");
    eventsOf("HPEXPIRE last 10 FIELDS 1 f");
    eventsOf("SET over v PX 10");
    server.stampMillis += 10;

    assertThat(eventsOf("HSET over f v"))
        .containsExactly("0__:expired over", "0__:new over", "0__:hset over");
    events.clear();
    server.sweepExpired(100);
    assertThat(events)
        .containsExactlyInAnyOrder(
            "__keyevent@0__:expired k",
            "__keyevent@0__:hexpired h",
            "__keyevent@0__:hexpired last",
            "__keyevent@0__:del last");
  }

  @Test
  void failedCommandEmitsNoNotification() {
    events.clear();
    server.callAndFail("SET".getBytes(StandardCharsets.US_ASCII), new byte[] {'k'}, new byte[0]);

    assertThat(events).isEmpty();
    assertThat(eventsOf("SET k v")).containsExactly("0__:new k", "0__:set k");
  }
}
