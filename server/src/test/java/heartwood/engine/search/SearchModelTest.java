package heartwood.engine.search;

import static heartwood.testsupport.Texts.joined;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.data.SteppedServer;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.CharBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each answer of FT.SEARCH must equal a plain scan over what HGETALL and JSON.GET read, now and at
 * past moments. {@code -Dsearch.seed} and {@code -Dsearch.seeds} choose other runs.
 */
@Tag("long")
@Tag("slow")
class SearchModelTest {
  private static final int STEPS = 300;
  private static final String NOW = "";

  /** The attribute under which FT.ALTER adds the number n again. */
  private static final String ADDED = "added";

  private static final List<String> INDEXES = List.of("hashes", "documents");

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private final Random random = new Random(1);
  private final RandomRecords records = new RandomRecords(random);
  private final List<String> moments = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();

  /** The situations in which a search had matches. */
  private final Set<String> seen = new TreeSet<>();

  static LongStream seeds() {
    long first = Long.getLong("search.seed", 1);
    return LongStream.range(first, first + Long.getLong("search.seeds", 1));
  }

  @BeforeEach
  void configure() {
    rig.readsAtFollower = true;
    rig.momentWaitMillis = 1000;
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void randomHistory(long seed) {
    random.setSeed(seed);
    RandomRecords.KEYS.forEach(key -> write(records.whole(key, random.nextBoolean())));
    addOtherKeys(100_000);
    createIndexes();
    INDEXES.forEach(index -> compare(index, NOW));
    for (int i = 0; i < STEPS; i++) {
      moments.add(
          i < 10 || random.nextBoolean()
              ? "@" + revision()
              : Instant.ofEpochMilli(rig.clockMillis - 1).toString());
      step();
      rig.advance(random.nextInt(30));
      compare(records.pick(INDEXES), NOW);
      compare(records.pick(INDEXES), moment());
    }
    assertThat(seen).contains("present", "past", "follower", "transaction", "backfill", "cursor");
  }

  /**
   * Runs each example on indexed keys of both types, and after its own preparation. Another test
   * checks that the examples have every write command.
   */
  @Test
  void everyWriteCommand() throws IOException {
    try (InputStream in = SteppedServer.class.getResourceAsStream("write-examples.txt")) {
      String given = "";
      for (String line : new String(requireNonNull(in).readAllBytes(), UTF_8).lines().toList()) {
        if (line.startsWith("given")) {
          given = line.substring("given".length());
        } else if (!line.isBlank() && !line.startsWith("//")) {
          String example = line.replaceFirst("^fits ", "");
          runExample("hashes", example);
          runExample("documents", example);
          runExample(
              given.contains("JSON") ? "documents" : "hashes", "DEL k#" + given + "; " + example);
        }
      }
    }
    assertThat(seen).contains("present", "past");
  }

  private void runExample(String index, String commands) {
    write("FLUSHALL");
    createIndexes();
    Stream.of("k1", "k2", "j1")
        .forEach(key -> write(records.whole(key, index.equals("documents"))));
    String before = "@" + revision();
    ScriptedClient writer = rig.proxiedClient();
    for (String command : commands.replace("#", "1").split("; ", -1)) {
      trace.add(command);
      writer.sendBytes(CommandLine.parse(command));
      rig.settle();
    }
    assertThat(writer.heard).as(commands).hasSameSizeAs(commands.split("; ", -1));
    createIndexes();
    compare(index, NOW);
    compare(index, before);
  }

  private void step() {
    String index = records.pick(INDEXES);
    switch (random.nextInt(50)) {
      case 0, 1, 2, 3, 4 -> transaction(index);
      case 5, 6, 7, 8 -> changeLeader(index);
      case 9, 10 -> write(rewind());
      case 11 ->
          write(
              "TIMELINE PURGE " + records.key() + records.pick(List.of("", " BEFORE " + moment())));
      case 12 -> write(records.pick(List.of("SELECT 0", "SELECT 1", "SWAPDB 0 1")));
      case 13 -> flushAndMaybeUndo();
      case 14 -> write("FT.DROPINDEX " + index + (random.nextInt(4) == 0 ? " DD" : ""));
      case 15, 20 -> alter(index);
      case 21, 22, 23 -> readCursor(index);
      case 24 -> write("TIMELINE SET history-max-versions-per-key " + 3 * random.nextInt(2));
      case 16 -> addOtherKeys(1 + random.nextInt(random.nextBoolean() ? 50 : 2000));
      case 17 -> rig.state.store().checkpoint();
      case 18, 19 -> sweepAndBackfill();
      default -> write(records.write());
    }
    createIndexes();
  }

  private void alter(String index) {
    String field =
        hasAdded(index)
            ? "$.absent" + revision() + " TAG"
            : (index.equals("hashes") ? "n" : "$.n") + " AS " + ADDED + " NUMERIC INDEXMISSING";
    write("FT.ALTER " + index + " SCHEMA ADD " + field);
  }

  /** Does not use FT.INFO, which would make the node notice an expiry. */
  private boolean hasAdded(String index) {
    return send(words("FT.EXPLAIN " + index + " ismissing(@" + ADDED + ")")).startsWith("$");
  }

  private RandomSearch newSearch(String index) {
    return new RandomSearch(random, random.nextBoolean() && hasAdded(index) ? ADDED : "n");
  }

  /** Writes between the pages must not change them. */
  private void readCursor(String index) {
    RandomSearch search = newSearch(index);
    List<?> page = list(ask(NOW, search.cursorCommand(index)));
    List<List<String>> expected = search.cursorRows(scan(index, NOW));
    List<Object> rows = new ArrayList<>();
    while (true) {
      list(page.get(0)).stream().skip(1).forEach(rows::add);
      if (page.get(1).equals("0")) {
        break;
      }
      write(records.write());
      page = list(ask(NOW, "FT.CURSOR READ " + index + " " + page.get(1)));
    }
    assertThat(rows).as(this::lastSteps).containsExactlyInAnyOrderElementsOf(expected);
    if (!rows.isEmpty()) {
      seen.add("cursor");
    }
  }

  private boolean isTrimmed(String index, String moment) {
    return !moment.equals(NOW)
        && RandomRecords.KEYS.stream()
            .filter(key -> key.matches(index.equals("hashes") ? "[kj].*" : "k.*"))
            .anyMatch(key -> isCompacted(ask(moment, "EXISTS " + key)));
  }

  private static boolean isCompacted(Object reply) {
    return reply.toString().startsWith("-COMPACTED");
  }

  private void createIndexes() {
    List<?> names = list(ask(NOW, "FT._LIST"));
    for (String index : INDEXES) {
      if (!names.contains(index)) {
        write(
            "FT.CREATE "
                + index
                + (index.equals("hashes") ? PlainRecord.ON_HASH : PlainRecord.ON_JSON));
      }
    }
  }

  /** They make a backfill stop halfway. When they expire, the sweeps fall behind. */
  private void addOtherKeys(int ttlMillis) {
    String pairs = joined(1200, "", i -> " o" + i + " v");
    write("MSETEX 1200" + pairs + " PX " + ttlMillis);
  }

  private void sweepAndBackfill() {
    trace.add("tick");
    rig.advance(100);
    rig.tick();
  }

  private void flushAndMaybeUndo() {
    long before = revision();
    write(records.pick(List.of("FLUSHDB", "FLUSHALL")));
    if (random.nextInt(4) > 0) {
      write("REWIND DB TO @" + before + " CONFIRM " + revision() + " COUNT 10000");
    }
  }

  private String rewind() {
    String to = " TO " + moment();
    return switch (random.nextInt(4)) {
      case 0 -> "REWIND MATCH k*" + to + " COUNT 10000";
      case 1 -> "REWIND " + records.key() + to + " AS " + records.key();
      case 2 -> "REWIND " + records.key() + to + " UNTIL " + moment() + " ONCONFLICT MERGE";
      default -> "REWIND " + records.key() + to;
    };
  }

  private void transaction(String index) {
    RandomSearch search = newSearch(index);
    write("MULTI");
    for (int i = 0; i < 4; i++) {
      write(records.write());
    }
    write("EVAL return'MARK' 0"); // Marks where the search's reply begins.
    write(search.command(index));
    String replies = write("EXEC");
    check(search, decode(replies.split("MARK ", -1)[1]), scan(index, NOW), "transaction", index);
  }

  /** A write of the old leader is lost, or is interrupted after its first entry. */
  private void changeLeader(String index) {
    boolean isLost = random.nextBoolean();
    List<String> last = random.nextBoolean() ? records.write() : words(rewind());
    trace.add("another node leads, after " + (isLost ? "the loss of " : "") + last);
    long next = rig.node.core().lastIndex() + 1;
    rig.isPeerUp = !isLost;
    rig.proxiedClient().sendWords(last.toArray(String[]::new));
    rig.applyOnce();
    rig.followCommitOf(isLost ? next : rig.node.core().lastIndex() + 1);
    rig.isApplyStuck = false;
    rig.settle();
    compare(index, NOW);
    rig.lead();
  }

  /** Searches first, because the scan would make the node notice an expiry. */
  private void compare(String index, String moment) {
    List<RandomSearch> searches = Stream.generate(() -> newSearch(index)).limit(4).toList();
    List<Object> replies =
        searches.stream().map(search -> ask(moment, search.command(index))).toList();
    if (isTrimmed(index, moment)) {
      assertThat(replies).as(this::lastSteps).allMatch(SearchModelTest::isCompacted);
      return;
    }
    List<?> info = list(ask(NOW, "FT.INFO " + index));
    Map<String, PlainRecord> scanned = scan(index, moment);
    String situation =
        !moment.equals(NOW)
            ? "past"
            : !rig.node.isLeader()
                ? "follower"
                : info.get(info.indexOf("indexing") + 1).equals("1") ? "backfill" : "present";
    for (int i = 0; i < searches.size(); i++) {
      check(searches.get(i), replies.get(i), scanned, situation, index + moment);
    }
    if (moment.equals(NOW)) {
      assertThat(info.get(info.indexOf("num_docs") + 1))
          .as(this::lastSteps)
          .isEqualTo("" + scanned.size());
    }
  }

  private void check(
      RandomSearch search,
      Object reply,
      Map<String, PlainRecord> scanned,
      String situation,
      String index) {
    try {
      if (search.check(list(reply), scanned) > 0) {
        seen.add(situation);
      }
    } catch (AssertionError e) {
      throw new AssertionError(
          lastSteps() + situation + " " + search.command(index) + e.getMessage(), e);
    }
  }

  private Map<String, PlainRecord> scan(String index, String moment) {
    Map<String, PlainRecord> found = new TreeMap<>();
    for (String key : RandomRecords.KEYS) {
      Object reply = ask(moment, (index.equals("hashes") ? "HGETALL " : "JSON.GET ") + key);
      if (reply instanceof String error && error.startsWith("-")) {
        assertThat(error).containsAnyOf("WRONGTYPE", "wrong Redis type", "PURGED", "COMPACTED");
      } else if (reply instanceof String json && key.startsWith("k")) {
        found.put(key, PlainRecord.ofJson(json));
      } else if (reply instanceof List<?> pairs && !pairs.isEmpty() && !key.startsWith("x")) {
        found.put(key, PlainRecord.ofHash(pairs));
      }
    }
    found.values().removeIf(record -> !record.isValid());
    return found;
  }

  /** Mostly a recent one, for which a search corrects the index instead of reading all keys. */
  private String moment() {
    int reach = random.nextInt(3) == 0 ? moments.size() : Math.min(8, moments.size());
    return moments.get(moments.size() - 1 - random.nextInt(reach));
  }

  private long revision() {
    return rig.state.applied().present().revision();
  }

  private String lastSteps() {
    return trace.stream()
        .skip(Math.max(0, trace.size() - 20))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private String write(String line) {
    return write(words(line));
  }

  private String write(List<String> words) {
    String reply = send(words);
    trace.add("@%d %.200s → %.80s".formatted(revision(), String.join(" ", words), reply));
    assertThat(reply)
        .as(this::lastSteps)
        .doesNotContain("internal error", "syntax error", "unknown command");
    return reply;
  }

  private Object ask(String moment, String line) {
    return ask(moment, words(line));
  }

  private Object ask(String moment, List<String> command) {
    List<String> words = new ArrayList<>(moment.equals(NOW) ? List.of() : List.of("AT", moment));
    words.addAll(command);
    return decode(send(words));
  }

  private String send(List<String> words) {
    client.heard.clear();
    client.runWords(words.toArray(String[]::new));
    if (client.heard.isEmpty() && !rig.node.isLeader()) {
      rig.answerReadIndex(rig.node.core().lastIndex(), rig.node.core().lastIndex());
    }
    assertThat(client.heard).as(() -> lastSteps() + words).hasSize(1);
    return client.heard.get(0);
  }

  /** The rig has replaced the line ends by spaces. Nil becomes an empty list. */
  private static Object decode(String reply) {
    return reply.startsWith("-") ? reply : decodeNext(CharBuffer.wrap(reply + "  "));
  }

  private static Object decodeNext(CharBuffer in) {
    char type = in.get();
    StringBuilder line = new StringBuilder();
    for (char next = in.get(); next != ' '; next = in.get()) {
      line.append(next);
    }
    if (type != '$' && type != '*') {
      return line.toString();
    }
    int size = Integer.parseInt(line.toString());
    if (type == '*' || size < 0) {
      return IntStream.range(0, size).mapToObj(i -> decodeNext(in)).toList();
    }
    char[] bulk = new char[size + 1];
    in.get(bulk);
    return new String(bulk, 0, size);
  }

  private static List<?> list(Object reply) {
    assertThat(reply).isInstanceOf(List.class);
    return (List<?>) reply;
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }
}
