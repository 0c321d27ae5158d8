package heartwood.tests.life;

import heartwood.resp.Reply;
import heartwood.tests.cluster.Replied;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The types of keys, with their commands. A key is named like {@code hash:3}, and is in database 1
 * if its number is odd. Its elements are <i>tokens</i>, such as {@code <hash3>000042+500;}: a mark
 * of the key, a serial number, and the number of random bytes that follow in the node.
 */
enum Type {
  STRING("SET KEY VALUE KEEPTTL", "", "GET KEY"),
  JSON("JSON.SET KEY $ \"VALUE\"", "", "JSON.GET KEY"),
  HASH("HSET KEY SERIAL VALUE", "HDEL KEY SERIAL", "HVALS KEY"),
  SET("SADD KEY VALUE", "SREM KEY VALUE", "SMEMBERS KEY"),
  LIST("RPUSH KEY VALUE", "LPOP KEY", "LRANGE KEY 0 -1"),
  ZSET("ZADD KEY SERIAL VALUE", "ZPOPMIN KEY", "ZRANGE KEY 0 -1"),
  STREAM("XADD KEY * field VALUE", "XTRIM KEY MAXLEN REST", "XRANGE KEY - +");

  static final int MAX_BYTES = 100_000;
  private static final Pattern TOKEN = Pattern.compile("<\\w+>\\d{6}\\+\\d+;");
  private static final String NOISE = noise();

  final String add;

  /** Removes the oldest element. Empty if the type has only one. */
  final String remove;

  final String read;

  Type(String add, String remove, String read) {
    this.add = add;
    this.remove = remove;
    this.read = read;
  }

  static Type of(String key) {
    return valueOf(key.split(":", 2)[0].toUpperCase(Locale.ROOT));
  }

  String key(int number) {
    return name().toLowerCase(Locale.ROOT) + ":" + number;
  }

  static int databaseOf(String key) {
    return key.charAt(key.length() - 1) % 2;
  }

  static String markOf(String key) {
    return "<" + key.replace(":", "") + ">";
  }

  static String token(String key, int serial, int bytes) {
    return "%s%06d+%d;".formatted(markOf(key), serial, bytes);
  }

  static String[] command(String template, String key, String token) {
    return Stream.of(template.split(" "))
        .map(word -> word.replace("KEY", key))
        .map(word -> word.equals("SERIAL") ? "" + serialOf(token) : word)
        .map(word -> word.contains("VALUE") ? word.replace("VALUE", expand(token)) : word)
        .toArray(String[]::new);
  }

  /** The tokens in a reply. An element with a wrong byte is left out. */
  List<String> tokensIn(Reply reply) {
    Stream<String> tokens =
        leaves(reply)
            .map(text -> this == JSON ? text.replace("\"", "") : text)
            .filter(text -> TOKEN.matcher(text).lookingAt())
            .filter(text -> text.equals(expand(text.substring(0, text.indexOf(';') + 1))))
            .map(text -> text.substring(0, text.indexOf(';') + 1));
    return (this == HASH || this == SET ? tokens.sorted() : tokens).toList();
  }

  private static Stream<String> leaves(Reply reply) {
    return reply instanceof Reply.Array array
        ? array.elements().stream().flatMap(Type::leaves)
        : Stream.of(Replied.text(reply));
  }

  private static String expand(String token) {
    int from = serialOf(token) % MAX_BYTES;
    int bytes = Integer.parseInt(token, token.indexOf('+') + 1, token.length() - 1, 10);
    return token + NOISE.substring(from, from + bytes);
  }

  private static int serialOf(String token) {
    return Integer.parseInt(token, token.indexOf('>') + 1, token.indexOf('+'), 10);
  }

  /** A dump must not be able to compress it. */
  private static String noise() {
    byte[] bytes = new byte[2 * MAX_BYTES];
    new Random(1).nextBytes(bytes);
    return Base64.getUrlEncoder().encodeToString(bytes);
  }
}
