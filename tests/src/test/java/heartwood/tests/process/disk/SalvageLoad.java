package heartwood.tests.process.disk;

import heartwood.resp.Reply;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes whose results depend on revisions, randomness and time, between those of a {@link
 * TokenModel}. No model can predict them, so it records what the undamaged node has.
 */
final class SalvageLoad {
  /** The most keys that one entry writes. */
  static final int KEYS_AN_ENTRY = 2;

  private static final Pattern KEY = Pattern.compile("[a-z]+:\\d+");
  private static final List<Integer> DATABASES = List.of(0, 1, 15);
  private static final int FIELDS = 1000;

  /** # stands for a random number below 40. */
  private static final List<String> WRITES =
      List.of(
          "SPOP tickets:0",
          "MULTI;SELECT 1;SPOP tickets:1 2;SELECT 0;EXEC",
          "EVAL redis.call('ZINCRBY',KEYS[1],math.random(),redis.call('SRANDMEMBER',KEYS[2])) 2 scores:# tickets:0",
          "EVAL redis.call('DEL',KEYS[1+redis.call('SRANDMEMBER',KEYS[3])%2]) 3 plain:# plain:# tickets:0",
          "EVAL redis.call('PEXPIRE',KEYS[1],9e7+redis.call('SRANDMEMBER',KEYS[2])) 2 plain:# tickets:0",
          "EVAL redis.call('RPUSH',KEYS[1],table.concat(redis.call('TIME'))) 1 times:0",
          "COPY hash:# copy:# DB 15 REPLACE",
          "MOVE mover:# 15",
          "HSETEX lock:# PX 2 FIELDS 1 f v");

  final TokenModel tokens;
  private final Random random;

  /** The values of each key since {@link #beginRecording}. Null: it did not exist. */
  private final Map<String, List<@Nullable List<Reply>>> versions = new HashMap<>();

  private Map<String, List<Reply>> first = Map.of();
  private Map<String, List<Reply>> last = Map.of();

  SalvageLoad(Random random) {
    this.random = random;
    tokens = new TokenModel(random);
  }

  /** Creates the keys that the tail changes, others that it leaves alone, and deleted values. */
  void prepare(LoneNode node) throws IOException {
    List<String> commands = new ArrayList<>();
    String members =
        IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    commands.addAll(List.of("SELECT 1", "SADD flushed:0 " + members, "FLUSHDB"));
    for (int database : DATABASES) {
      commands.add("SELECT " + database);
      commands.add("SADD tickets:" + database + " " + members);
      for (int i = 0; i < 40; i++) {
        commands.add("SET plain:" + i + " " + database + " EX 90000");
        commands.add("ZADD scores:" + i + " " + random.nextDouble() + " 7");
      }
    }
    commands.add("SELECT 0");
    for (int i = 0; i < 40; i++) {
      commands.add("SET mover:" + i + " " + "m".repeat(3000));
    }
    for (int field = 0; field < FIELDS; field += 10) {
      commands.add(tenFields(0, field));
      commands.add(tenFields(1, field));
    }
    WholeKeys.ask(node, commands);
  }

  /**
   * An entry that stores ten rows also removes expired keys, which takes a revision. If the hash is
   * lost, the fields fit into one row, so all later revisions shift.
   */
  private String tenFields(int hash, int from) {
    return IntStream.range(from, from + 10)
        .mapToObj(field -> " f" + field + " " + random.nextInt(100))
        .collect(Collectors.joining("", "HSET stats:" + hash, ""));
  }

  /** From now on, records each value that a key has. No salvage goes back further. */
  void beginRecording(LoneNode node) throws IOException {
    first = WholeKeys.read(node);
  }

  /** Writes that a checkpoint includes. A state that loses its last commit lacks them again. */
  void writeTokens(LoneNode node, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      step(node, tokens.next());
    }
  }

  /** The writes that a salvage replays, one an entry. */
  void writeTail(LoneNode node) throws IOException {
    for (int i = 0; i < 25; i++) {
      leaveExpiredKey(node, "lock:" + (100 + i));
      step(node, tenFields(i % 2, random.nextInt(FIELDS - 10)));
      for (int j = 0; j < 3; j++) {
        step(node, tokens.next());
        String write = WRITES.get(random.nextInt(WRITES.size()));
        step(node, Pattern.compile("#").matcher(write).replaceAll(at -> "" + random.nextInt(40)));
      }
    }
    Await.until(
        "the locks expire", LoneNode.BOUND, () -> Replied.texts(node.run("KEYS lock:*")).isEmpty());
    last = WholeKeys.read(node);
  }

  /** Reading the key would make the node remove it. */
  private static void leaveExpiredKey(LoneNode node, String key) {
    node.run("SET " + key + " 1 PX 1");
    long expiry = System.currentTimeMillis() + 1;
    Await.until("the expiry", LoneNode.BOUND, () -> System.currentTimeMillis() > expiry);
  }

  private void step(LoneNode node, String commands) throws IOException {
    node.run(commands.split(";", -1));
    List<String> keys = KEY.matcher(commands).results().map(MatchResult::group).toList();
    for (int database : commands.matches("(MULTI|COPY|MOVE).*") ? DATABASES : List.of(0)) {
      Map<String, List<Reply>> found = WholeKeys.read(node, database, keys);
      for (String key : keys) {
        String name = WholeKeys.name(database, key);
        versions.computeIfAbsent(name, unused -> new ArrayList<>()).add(found.get(name));
      }
    }
  }

  /** What the node had in the end, as {@link WholeKeys} reads it. */
  Map<String, List<Reply>> values() {
    return last;
  }

  /** Whether a key has had this value since {@link #beginRecording}. */
  boolean hasHad(String name, @Nullable List<Reply> value) {
    return Objects.equals(first.get(name), value)
        || versions.getOrDefault(name, new ArrayList<>()).contains(value);
  }
}
