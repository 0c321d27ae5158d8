package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes unique tokens into keys of all types, and knows without a node what each key holds. */
final class TokenModel {
  private static final int KEYS_A_TYPE = 40;
  private static final Pattern TOKEN = Pattern.compile("t\\d+x*_");
  private static final String EXPIRES = "expires";

  private record Type(String name, String add, String read) {}

  private static final List<Type> TYPES =
      List.of(
          new Type("string", "APPEND %s %s", "GET %s"),
          new Type("hash", "HSET %s %s %2$s", "HVALS %s"),
          new Type("fields", "HSETEX %s EX 90000 FIELDS 1 %s v", "HKEYS %s"),
          new Type("list", "RPUSH %s %s", "LRANGE %s 0 -1"),
          new Type("set", "SADD %s %s", "SMEMBERS %s"),
          new Type("zset", "ZADD %s 1 %s", "ZRANGE %s 0 -1"),
          new Type("stream", "XADD %s * f %s", "XRANGE %s - +"),
          new Type("json", "JSON.MERGE %s $ {\"%s\":1}", "JSON.GET %s"));

  private final Random random;
  private final Map<String, List<String>> values = new HashMap<>();

  /** The values after each call of {@link #write}. */
  final List<Map<String, List<String>>> moments = new ArrayList<>();

  private int tokenCount = 100_000;

  TokenModel(Random random) {
    this.random = random;
  }

  Map<String, List<String>> values() {
    return values;
  }

  /** Sends one pipeline. */
  void write(LoneNode node, int count) throws IOException {
    List<String[]> commands =
        Stream.generate(this::next).limit(count).map(line -> line.split(" ", -1)).toList();
    assertThat(Replied.pipelined(node.client, commands))
        .noneMatch(reply -> reply instanceof Reply.SimpleError);
    moments.add(Map.copyOf(values));
  }

  /** The next command, which the caller must send. */
  String next() {
    Type type = TYPES.get(random.nextInt(TYPES.size()));
    int number = random.nextInt(random.nextBoolean() ? 2 : KEYS_A_TYPE);
    String key = type.name + ":" + number;
    String other = type.name + ":" + (2 + random.nextInt(KEYS_A_TYPE - 2));
    int choice =
        values.containsKey(key) && !key.equals(other) && number > 0 ? random.nextInt(25) : -1;
    if (choice == 0) {
      values.remove(key);
      return "DEL " + key;
    } else if (choice == 1) {
      values.put(other, values.remove(key));
      return "RENAME " + key + " " + other;
    } else if (choice == 2) {
      values.put(other, values.get(key));
      return "EVAL redis.call('COPY',KEYS[1],KEYS[2],'REPLACE') 2 " + key + " " + other;
    }
    String token =
        choice == 3
            ? EXPIRES
            : "t"
                + tokenCount++
                + "x".repeat(random.nextInt(random.nextInt(60) == 0 ? 6000 : 70))
                + "_";
    values.put(
        key,
        Stream.concat(values.getOrDefault(key, List.of()).stream(), Stream.of(token))
            .distinct()
            .sorted()
            .toList());
    return choice == 3 ? "EXPIRE " + key + " 90000" : type.add.formatted(key, token);
  }

  /** What a node has. An error stands in for its value. */
  static Map<String, List<String>> read(LoneNode node) throws IOException {
    List<String> keys = Replied.texts(node.run("KEYS *"));
    assertThat(Replied.number(node.run("DBSIZE"))).isEqualTo(keys.size());
    List<String[]> commands = new ArrayList<>();
    for (String key : keys) {
      Type type =
          TYPES.stream().filter(each -> key.startsWith(each.name)).findFirst().orElse(TYPES.get(0));
      commands.add(type.read.formatted(key).split(" ", -1));
      commands.add(new String[] {"EXPIRETIME", key});
    }
    Iterator<Reply> replies = Replied.pipelined(node.client, commands).iterator();
    Map<String, List<String>> found = new HashMap<>();
    for (String key : keys) {
      Stream<String> tokens = tokensOf(replies.next());
      found.put(
          key,
          Stream.concat(
                  Replied.number(replies.next()) > 0 ? Stream.of(EXPIRES) : Stream.empty(),
                  // Tokens are added in ascending order, which these types must keep.
                  key.matches("(string|list|zset|stream|json):.*") ? tokens : tokens.sorted())
              .toList());
    }
    return found;
  }

  private static Stream<String> tokensOf(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().flatMap(TokenModel::tokensOf);
    }
    return reply instanceof Reply.SimpleError error
        ? Stream.of(error.message())
        : TOKEN.matcher(Replied.text(reply)).results().map(match -> match.group());
  }
}
