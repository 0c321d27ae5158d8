package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A connection to Redis or to Heartwood that fails at an error. Confined to one thread. */
final class Client implements AutoCloseable {
  /** Runs at full size raise it with {@code -Dmigration.minutes}. */
  static final Duration BOUND = Duration.ofMinutes(Long.getLong("migration.minutes", 2));

  final int port;
  private final RawConnection connection;

  Client(int port) throws IOException {
    this.port = port;
    connection = RawConnection.open(port, BOUND);
  }

  /** Runs commands whose words are separated by spaces. */
  void run(String... lines) {
    for (String line : lines) {
      call(line.split(" ", -1));
    }
  }

  Reply call(String... words) {
    Reply reply = tryCall(words);
    assertThat(RawConnection.errorOf(reply)).as(words[0]).isNull();
    return reply;
  }

  Reply tryCall(String... words) {
    return connection.ask(words);
  }

  void callAll(List<String[]> commands) throws IOException {
    assertThat(Replied.pipelined(connection, commands))
        .allMatch(reply -> RawConnection.errorOf(reply) == null);
  }

  String info(String section) {
    return Replied.text(call("INFO", section));
  }

  boolean hasFieldExpiry() {
    return RawConnection.errorOf(tryCall("HPEXPIRETIME", "no such key", "FIELDS", "1", "f"))
        == null;
  }

  /**
   * All keys with their expiries and values, read with ordinary commands. Hashes and sets of up to
   * ten elements keep their order, except sets of words, which have none in Redis 7.0.
   */
  Map<String, String> keys() {
    Map<String, String> contents = new TreeMap<>();
    for (int database = 15; database >= 0; database--) {
      call("SELECT", "" + database);
      for (String key : Replied.texts(call("KEYS", "*"))) {
        contents.put(database + "/" + key, call("PEXPIRETIME", key) + " " + value(key));
      }
    }
    return contents;
  }

  /** The {@link #keys} and the function libraries. */
  Map<String, String> contents() {
    Map<String, String> contents = keys();
    for (Reply library : Replied.elements(call("FUNCTION", "LIST", "WITHCODE"))) {
      List<Reply> parts = Replied.elements(library);
      contents.put("library " + Replied.text(parts.get(1)), parts.get(parts.size() - 1).toString());
    }
    return contents;
  }

  private Object value(String key) {
    return switch (((Reply.SimpleString) call("TYPE", key)).text()) {
      // Only Redis keeps the last count in the value of a HyperLogLog.
      case "string" -> key.equals("visitors") ? call("PFCOUNT", key) : string(key);
      case "list" -> call("LRANGE", key, "0", "-1");
      case "set" -> members(key);
      case "hash" -> fields(key);
      case "zset" -> scores(key);
      case "ReJSON-RL" -> Replied.text(call("JSON.GET", key));
      default -> stream(key);
    };
  }

  /** The text of a reply escapes each byte, which takes seconds for a large string. */
  private Object string(String key) {
    Reply reply = call("GET", key);
    boolean isLarge = reply instanceof Reply.BulkString && Words.bytes(reply).length > 1 << 20;
    return isLarge ? HexFormat.of().formatHex(Words.bytes(reply)) : reply;
  }

  private List<String> members(String key) {
    List<String> members = Replied.texts(call("SMEMBERS", key));
    boolean hasOrder = members.size() <= 10 && members.stream().allMatch(m -> m.matches("-?\\d+"));
    return hasOrder ? members : members.stream().sorted().toList();
  }

  private List<String> fields(String key) {
    List<String> pairs = Replied.texts(call("HGETALL", key));
    boolean isSmall = pairs.size() <= 20 && pairs.stream().allMatch(each -> each.length() <= 64);
    boolean readsExpiries = pairs.size() <= 200 && hasFieldExpiry();
    List<String> fields = new ArrayList<>();
    boolean hasExpiries = false;
    for (int i = 0; i < pairs.size(); i += 2) {
      long expiry = readsExpiries ? fieldExpiry(key, pairs.get(i)) : -1;
      hasExpiries |= expiry > 0;
      fields.add(pairs.get(i) + "=" + pairs.get(i + 1) + " until " + expiry);
    }
    // Redis orders a hash by the expiries of its fields.
    return isSmall && !hasExpiries ? fields : fields.stream().sorted().toList();
  }

  private long fieldExpiry(String key, String field) {
    return Replied.number(Replied.elements(call("HPEXPIRETIME", key, "FIELDS", "1", field)).get(0));
  }

  private List<String> scores(String key) {
    List<String> pairs = Replied.texts(call("ZRANGE", key, "0", "-1", "WITHSCORES"));
    List<String> members = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      double score = Double.parseDouble(pairs.get(i + 1).replace("inf", "Infinity"));
      members.add(pairs.get(i) + "=" + (score + 0.0));
    }
    return members;
  }

  private List<Object> stream(String key) {
    List<Object> parts = new ArrayList<>(List.of(call("XRANGE", key, "-", "+")));
    Reply info = call("XINFO", "STREAM", key);
    for (String name : List.of("last-generated-id", "max-deleted-entry-id", "entries-added")) {
      parts.add(field(info, name));
    }
    for (Reply group : Replied.elements(call("XINFO", "GROUPS", key))) {
      String name = Replied.text(field(group, "name"));
      parts.addAll(List.of(name, field(group, "last-delivered-id"), field(group, "consumers")));
      for (Reply entry : Replied.elements(call("XPENDING", key, name, "-", "+", "1000000"))) {
        List<Reply> facts = Replied.elements(entry);
        parts.add(List.of(facts.get(0), facts.get(1), facts.get(3)));
      }
    }
    return parts;
  }

  private static Reply field(Reply pairs, String name) {
    List<Reply> elements = Replied.elements(pairs);
    return elements.get(elements.indexOf(Reply.BulkString.utf8(name)) + 1);
  }

  /** Writes keys of every type, with what a copy easily loses. */
  void writeEveryType() {
    run(
        "SET string hello",
        "SET number 12 PXAT 4000000000001",
        "SET empty ",
        "SETRANGE long 2500000 end",
        "PEXPIREAT long 4000000000002",
        "PFADD visitors a b c",
        "RPUSH list c a b 7",
        "SADD integers 30 4 100 7",
        "SADD words x y z",
        "HSET user name a email b age c city d",
        "PEXPIREAT user 4000000000003",
        "ZADD scores 1.5 a -inf b inf c 1e-300 d",
        "XADD events 1-1 f v",
        "XADD events 2-1 g w h x",
        "XADD events 3-1 f v",
        "XGROUP CREATE events workers 0",
        "XGROUP CREATECONSUMER events workers idle",
        "XREADGROUP GROUP workers ann COUNT 2 STREAMS events >",
        "XCLAIM events workers bob 0 2-1",
        "XDEL events 1-1",
        "XGROUP CREATE no-entries g 5-5 MKSTREAM",
        "SELECT 9",
        "SET elsewhere 1",
        "SELECT 0");
    call(
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
  }

  /** Writes a key of each type that needs several batches, and has too many bytes for one DUMP. */
  void writeLargeKeys() {
    String script =
        """
        local pad = string.rep('x', 900)
        for i = 1, 1500 do
          redis.call('RPUSH', 'large:list', i .. pad)
          redis.call('SADD', 'large:set', i .. pad)
          redis.call('HSET', 'large:hash', i, i .. pad)
          redis.call('ZADD', 'large:zset', i / 7, i .. pad)
          redis.call('XADD', 'large:stream', i .. '-0', 'f', pad)
        end""";
    call("EVAL", script, "0");
    run(
        "PEXPIREAT large:hash 4000000000004",
        "XGROUP CREATE large:stream g 0",
        "XREADGROUP GROUP g ann COUNT 700 STREAMS large:stream >",
        "XREADGROUP GROUP g bob COUNT 5 STREAMS large:stream >");
  }

  @Override
  public void close() {
    connection.close();
  }
}
