package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.StrictStore;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.commands.RandomBits;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomGeoCommands;
import heartwood.testsupport.commands.RandomHyperLogLogs;
import heartwood.testsupport.commands.RandomLists;
import heartwood.testsupport.commands.RandomQueueCommands;
import heartwood.testsupport.commands.RandomSetCommands;
import heartwood.testsupport.commands.RandomSmallCollections;
import heartwood.testsupport.commands.RandomSortedSetCommands;
import heartwood.testsupport.commands.RandomSorts;
import heartwood.testsupport.commands.RandomStreamCommands;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands of all families, and reads whose replies are recorded with their revision. Asked
 * of the past, the same reads give the same replies, and REWIND makes them the present ones. {@code
 * -Dcommands=…} makes it longer.
 */
class RecordedHistoryTest {
  private static final int COMMANDS = Sizes.of("commands", 10_000, 20_000) / 5;
  private static final long OVERLAY_BYTES = 1 << 20;

  /** Together these tell all of a key. A wrong type is a reply, too. */
  private static final List<String> READS =
      List.of(
          "TYPE KEY",
          "GET KEY",
          "HGETALL KEY",
          "LRANGE KEY 0 -1",
          "LINDEX KEY 3",
          "LPOS KEY 1e RANK -1",
          "SMEMBERS KEY",
          "SCARD KEY",
          "ZRANGE KEY 0 -1 WITHSCORES",
          "ZREVRANGEBYSCORE KEY 20 0 LIMIT 3 5",
          "ZSCAN KEY 0 COUNT 10000",
          "ZRANK KEY n5",
          "ZCOUNT KEY 5 +inf",
          "SORT_RO KEY ALPHA DESC LIMIT 2 5",
          "GEOSEARCH KEY FROMLONLAT -179 -85 BYRADIUS 900 KM WITHHASH",
          "GEOSEARCH KEY FROMLONLAT 13.4 52.5 BYBOX 900 900 KM ASC WITHDIST",
          "SORT_RO KEY BY nosort LIMIT 0 3",
          "BITCOUNT KEY",
          "BITPOS KEY 1",
          "DIGEST KEY",
          "BITFIELD_RO KEY GET i64 3",
          "XREAD COUNT 2 STREAMS KEY 0",
          "XPENDING KEY g1",
          "PFCOUNT KEY",
          "XINFO STREAM KEY FULL COUNT 0",
          "XREVRANGE KEY + - COUNT 3",
          "OBJECT ENCODING KEY",
          "PEXPIRETIME KEY");

  private final VersionedStore store = StrictStore.stepped(OVERLAY_BYTES);
  private final DataServer server = new DataServer(store);
  private final List<Recorded> records = new ArrayList<>();

  /** What was said of a key of database 0 at a revision. */
  private record Recorded(long revision, String key, List<String> replies) {}

  @ParameterizedTest
  @MethodSource("heartwood.testsupport.Seeds#oneOrThree")
  void historicalReadsMatchTheRepliesRecordedAtTheTime(long seed) {
    RandomCommands commands = new RandomCommands(seed);
    RandomLists lists = new RandomLists(seed);
    RandomSetCommands sets = new RandomSetCommands(commands);
    RandomSortedSetCommands sortedSets = new RandomSortedSetCommands(commands);
    RandomStreamCommands streams = new RandomStreamCommands(commands);
    RandomSorts sorts = new RandomSorts(seed);
    RandomGeoCommands places = new RandomGeoCommands(seed);
    RandomHyperLogLogs logs = new RandomHyperLogLogs(seed);
    RandomSmallCollections small = new RandomSmallCollections(seed);
    RandomBits bits = new RandomBits(commands, feature -> true);
    RandomQueueCommands queues = new RandomQueueCommands(commands, feature -> true);
    for (int i = 0; i < COMMANDS; i++) {
      server.call(
          switch (commands.random.nextInt(17)) {
            case 0 -> commands.timeless();
            case 1, 2 -> lists.next();
            case 3, 4 -> sets.next();
            case 5, 6 -> streams.next();
            case 7 -> sorts.next();
            case 8 -> places.next();
            case 9 -> logs.next();
            case 10 -> bits.next();
            case 11, 12 -> queues.next();
            case 13, 14 -> small.next();
            default -> sortedSets.next();
          });
      server.database = 0;
      server.endEntry();
      server.stampMillis++;
      switch (commands.random.nextInt(20)) {
        case 0 -> store.requestCheckpoint();
        case 1, 2, 3 -> store.maybeCheckpoint();
        case 4 -> store.maybeMerge();
        case 5, 6 -> record(sortedSets.key());
        case 7 -> record(lists.key());
        case 8, 9 -> record(commands.oneOf(streams.key(), queues.key()));
        case 10 -> record(commands.oneOf(commands.key(), bits.key(), sorts.list()));
        case 11 -> record(commands.oneOf(places.key(), logs.key()));
        case 12, 13 -> askThePast(any(commands));
        case 14 -> rewind(any(commands));
        case 15 -> record(small.key());
        default -> {}
      }
      assertThat(server.executor.internalErrors()).as("seed %d, command %d", seed, i).isZero();
    }
  }

  private void record(String key) {
    records.add(
        new Recorded(
            server.revision, key, READS.stream().map(read -> now(words(read, key))).toList()));
  }

  private Recorded any(RandomCommands commands) {
    if (records.isEmpty()) {
      record("k1");
    }
    return records.get(commands.random.nextInt(records.size()));
  }

  private void askThePast(Recorded recorded) {
    for (int i = 0; i < READS.size(); i++) {
      byte[][] words = words(READS.get(i), recorded.key);
      Object reply = server.callAt(recorded.revision, words);

      assertThat(Replies.normalized(words, reply))
          .as("%s @%d", READS.get(i), recorded.revision)
          .isEqualTo(recorded.replies.get(i));
    }
  }

  private void rewind(Recorded recorded) {
    String rewind = "REWIND KEY TO @" + recorded.revision;

    server.call(words(rewind, recorded.key));
    server.endEntry();

    for (int i = 0; i < READS.size(); i++) {
      assertThat(now(words(READS.get(i), recorded.key)))
          .as("%s after %s", READS.get(i), rewind)
          .isEqualTo(recorded.replies.get(i));
    }
    assertThat(now(words(rewind, recorded.key))).contains("unchanged");
    server.endEntry();
  }

  private String now(byte[][] words) {
    return Replies.normalized(words, server.call(words));
  }

  private static byte[][] words(String line, String key) {
    return Arrays.stream(line.split(" ", -1))
        .map(word -> (word.equals("KEY") ? key : word).getBytes(StandardCharsets.ISO_8859_1))
        .toArray(byte[][]::new);
  }
}
