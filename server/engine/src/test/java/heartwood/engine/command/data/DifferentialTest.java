package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Replies;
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
import heartwood.testsupport.commands.RandomSmallCollections;
import heartwood.testsupport.commands.RandomSortedSetCommands;
import heartwood.testsupport.commands.RandomSorts;
import heartwood.testsupport.commands.RandomStreamCommands;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * The same random commands here and on a real redis-server: every reply and the final state must be
 * the same. {@code -Dseed=…} replays a run, {@code -Dcommands=…} makes it longer, and {@code
 * -Dredis.server=…} names another server. See also {@link DifferentialRun}.
 */
class DifferentialTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int COMMANDS = Sizes.of("commands", 1_000, 12_000);

  private final RandomCommands random = new RandomCommands(SEED);

  @Test
  void randomCommandsReplyAsInRedis() {
    compare(COMMANDS, random::timeless);
  }

  @Test
  void listCommandsReplyAsInRedis() {
    compare(COMMANDS / 2, new RandomLists(SEED)::next);
  }

  @Test
  void setCommandsReplyAsInRedis() {
    compare(COMMANDS / 2, amongOthers(new RandomSetCommands(random)::next));
  }

  @Test
  void sortedSetCommandsReplyAsInRedis() {
    compare(COMMANDS / 2, amongOthers(new RandomSortedSetCommands(random)::next));
  }

  @Test
  void sortRepliesAsInRedis() {
    compare(COMMANDS / 2, new RandomSorts(SEED)::next);
  }

  @Test
  void geoCommandsReplyAsInRedis() {
    compare(COMMANDS / 2, new RandomGeoCommands(SEED)::next);
  }

  @Test
  void hyperLogLogsHaveTheBytesOfARealRedis() {
    compare(COMMANDS / 8, new RandomHyperLogLogs(SEED)::next);
  }

  @Test
  void streamCommandsReplyAsInRedis() {
    compare(COMMANDS * 2 / 3, amongOthers(new RandomStreamCommands(random)::next));
  }

  @Test
  void bitCommandsReplyAsInRedis() {
    compare(COMMANDS / 4, features -> amongOthers(new RandomBits(random, features)::next));
  }

  @Test
  void conditionalWritesReplyAsInRedis() {
    compare(
        COMMANDS / 6, features -> amongOthers(new RandomConditionalWrites(random, features)::next));
  }

  @Test
  void newerOptionsReplyAsInRedis() {
    compare(COMMANDS / 6, features -> amongOthers(new RandomNewerOptions(random, features)::next));
  }

  @Test
  void queueCommandsReplyAsInRedis() {
    compare(COMMANDS / 6, features -> new RandomQueueCommands(random, features)::next);
  }

  /** Redis 7.0 keeps the order of sets only for integers, and lists other sets by their hashes. */
  @Test
  void smallCollectionsHaveTheOrderOfRedis() {
    RandomSmallCollections commands = new RandomSmallCollections(SEED);
    int orderedCount = 0;
    try (DataServer ours = new DataServer();
        RealRedis theirs = RealRedis.start()) {
      for (int i = 0; i < COMMANDS / 20; i++) {
        byte[][] write = commands.next();
        assertThat(ours.call(write)).as(Replies.shown(write)).isEqualTo(theirs.call(write));
        String key = new String(write[1], StandardCharsets.ISO_8859_1);
        Object encoding =
            theirs.call(RandomCommands.bytes(new String[] {"OBJECT", "ENCODING", key}));
        boolean isOrdered =
            encoding.equals("\"intset\"")
                || (encoding.equals("\"listpack\"") && isPacked(ours, key));
        orderedCount += isOrdered ? 1 : 0;
        for (String read : listingsOf(key, isOrdered)) {
          byte[][] words = RandomCommands.bytes(read.replace("KEY", key).split(" ", -1));
          UnaryOperator<Object> shown =
              reply -> isOrdered ? reply : Replies.normalized(words, reply);
          assertThat(shown.apply(ours.call(words)))
              .as("-Dseed=%d, %s after command %d: %s", SEED, read, i, Replies.shown(write))
              .isEqualTo(shown.apply(theirs.call(words)));
        }
      }
    }
    assertThat(orderedCount).isGreaterThan(COMMANDS / 100);
  }

  private static List<String> listingsOf(String key, boolean isOrdered) {
    List<String> reads =
        switch (key.charAt(0)) {
          case 'h' -> List.of("HGETALL KEY", "HSCAN KEY 0");
          case 'z' -> List.of("ZRANGE KEY 0 -1 WITHSCORES", "ZSCAN KEY 0");
          default -> List.of("SMEMBERS KEY", "SSCAN KEY 0");
        };
    return isOrdered ? reads : reads.subList(0, 1);
  }

  private static boolean isPacked(DataServer server, String key) {
    server.lifecycle.begin(server.store.read(), server.context());
    return server.keyspace.find(key.getBytes(StandardCharsets.ISO_8859_1)).isPacked();
  }

  /** One command of five is of another family. */
  private Supplier<byte[][]> amongOthers(Supplier<byte[][]> family) {
    return () -> random.random.nextInt(5) == 0 ? random.timeless() : family.get();
  }

  private static void compare(int count, Supplier<byte[][]> commands) {
    compare(count, features -> commands);
  }

  /**
   * @param family makes commands that use only the features of the real server
   */
  private static void compare(int count, Function<Predicate<String>, Supplier<byte[][]>> family) {
    Deque<Supplier<String>> lately = new ArrayDeque<>();
    try (DataServer ours = new DataServer();
        RealRedis theirs = RealRedis.start()) {
      Supplier<byte[][]> commands = family.apply(theirs::has);
      KnownDifferences known = new KnownDifferences(theirs);
      for (int i = 0; i < count; i++) {
        ours.stampMillis++;
        byte[][] command = commands.get();
        String expected = known.comparable(command, theirs.call(command));
        if (known.isRefusedOnlyThere(expected)) {
          continue;
        }
        String reply = known.comparable(command, ours.call(command));
        lately.add(() -> Replies.shown(command) + " -> " + Replies.shortened(reply));
        if (lately.size() > 12) {
          lately.remove();
        }

        int number = i;
        assertThat(reply)
            .as(
                () ->
                    "-Dseed="
                        + SEED
                        + ", command "
                        + number
                        + "\n"
                        + String.join("\n", lately.stream().map(Supplier::get).toList()))
            .isEqualTo(expected);
      }
      assertThat(ours.executor.internalErrors()).isZero();
      compareStates(ours, theirs);
    }
  }

  /** Reads every key in full, with a read of each type. */
  private static void compareStates(DataServer ours, RealRedis theirs) {
    for (String database : List.of("0", "1")) {
      compareReply(ours, theirs, "SELECT", database);
      compareReply(ours, theirs, "KEYS", "*");
      for (String key : theirs.keys()) {
        compareReply(ours, theirs, "PEXPIRETIME", key);
        // Only Redis stores an estimate in the header of a HyperLogLog.
        compareReply(ours, theirs, "GETRANGE", key, key.startsWith("log") ? "16" : "0", "-1");
        compareReply(ours, theirs, "HGETALL", key);
        compareReply(ours, theirs, "LRANGE", key, "0", "-1");
        compareReply(ours, theirs, "SMEMBERS", key);
        // The last digit of a stored distance may differ.
        compareReply(
            ours, theirs, "ZRANGE", key, "0", "-1", key.equals("distances") ? "REV" : "WITHSCORES");
        compareReply(ours, theirs, "XRANGE", key, "-", "+");
        compareReply(ours, theirs, "XPENDING", key, "g1", "-", "+", "1000000");
        compareReply(ours, theirs, "XPENDING", key, "g2", "-", "+", "1000000");
      }
    }
  }

  private static void compareReply(DataServer ours, RealRedis theirs, String... words) {
    byte[][] command = RandomCommands.bytes(words);
    assertThat(Replies.normalized(command, ours.call(command)))
        .as("-Dseed=%d, at the end: %s", SEED, Replies.shown(command))
        .isEqualTo(Replies.normalized(command, theirs.call(command)));
  }
}
