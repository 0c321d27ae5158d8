package heartwood.engine.types.list;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.StrictStore;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Sizes;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomLists;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands on lists in a versioned store. Each reply of the past must be the one that was
 * given at that revision. {@code -Dcommands=…} makes it longer.
 */
class ListHistoryTest {
  private static final int COMMANDS = Sizes.of("commands", 750, 1_500);
  private static final long OVERLAY_BYTES = 1 << 20;
  private static final int KEPT_REVISIONS = 300;

  private final VersionedStore store = StrictStore.stepped(OVERLAY_BYTES);
  private final DataServer server = new DataServer(store);

  /** What each list held after a revision. */
  private final TreeMap<Long, Map<String, Object>> recorded = new TreeMap<>();

  @ParameterizedTest
  @MethodSource("heartwood.testsupport.Seeds#oneOrThree")
  void historicalReadsReturnEachVersionOfAList(long seed) {
    RandomLists commands = new RandomLists(seed);
    for (int i = 0; i < COMMANDS; i++) {
      byte[][] command = commands.next();
      server.call(command);
      record(Arrays.asList(words(command)));
      if (commands.random.nextInt(3) == 0) {
        endEntry(commands);
      }
      long drawn = commands.random.nextLong(recorded.firstKey(), server.revision + 1);
      long revision = recorded.floorKey(drawn);
      String key = commands.key();
      switch (commands.random.nextInt(40)) {
        case 0, 1, 2, 3, 4 -> checkMoment(revision, key);
        case 5 -> rewind(revision, key);
        default -> {}
      }
      assertThat(server.executor.internalErrors()).as("seed %d, command %d", seed, i).isZero();
    }
  }

  private void endEntry(RandomLists commands) {
    server.endEntry();
    record(List.of());
    server.stampMillis++;
    switch (commands.random.nextInt(10)) {
      case 0 -> store.checkpoint();
      case 1 -> store.maybeMerge();
      case 2 -> server.reload();
      default -> {}
    }
    while (recorded.size() > KEPT_REVISIONS) {
      recorded.pollFirstEntry();
    }
    store.raiseHorizon(recorded.firstKey());
  }

  /** Records the lists after a command, which may have changed those that it names. */
  private void record(List<String> command) {
    Map<String, Object> lists = new HashMap<>();
    if (!recorded.isEmpty()) {
      lists.putAll(recorded.lastEntry().getValue());
    }
    for (String key : RandomLists.KEYS) {
      if (command.contains(key)) {
        lists.put(key, call("LRANGE", key, "0", "-1"));
      } else {
        lists.putIfAbsent(key, List.of());
      }
    }
    recorded.put(server.revision, lists);
  }

  private List<?> listAt(long revision, String key) {
    return (List<?>) requireNonNull(requireNonNull(recorded.get(revision)).get(key));
  }

  private void checkMoment(long revision, String key) {
    List<?> was = listAt(revision, key);

    assertThat(server.callAt(revision, words("LRANGE", key, "0", "-1"))).isEqualTo(was);
    assertThat(server.callAt(revision, words("LLEN", key))).isEqualTo("" + was.size());
    for (int index = 0; index < was.size(); index += 1 + was.size() / 7) {
      assertThat(server.callAt(revision, words("LINDEX", key, "" + index)))
          .isEqualTo(was.get(index));
    }
  }

  private void rewind(long revision, String key) {
    Object was = listAt(revision, key);
    Object is = call("LRANGE", key, "0", "-1");

    String reply = call("REWIND", key, "TO", "@" + revision).toString();

    assertThat(reply.contains("unchanged")).as(reply).isEqualTo(is.equals(was));
    assertThat(call("LRANGE", key, "0", "-1")).isEqualTo(was);
    record(List.of(key));
  }

  private Object call(String... words) {
    return server.call(words(words));
  }

  private static String[] words(byte[][] command) {
    return CommandLine.words(command).toArray(String[]::new);
  }

  private static byte[][] words(String... words) {
    return RandomCommands.bytes(words);
  }
}
