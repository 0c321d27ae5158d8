package heartwood.tools.bench;

import static heartwood.tools.bench.RandomRequestParts.bytes;
import static heartwood.tools.bench.RandomRequestParts.numbered;
import static heartwood.tools.bench.RandomRequestParts.request;

import heartwood.tools.bench.Load.Writer;
import heartwood.tools.console.Failure;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The loads that {@code heartwood bench} knows, by their names. Stateless.
 *
 * <p>The mixes of YCSB work on records: hashes with ten fields. An index of the records is a sorted
 * set, as in YCSB's own binding for Redis. That binding scans in two steps, so here a scan reads
 * the names of up to 100 records and one of them.
 */
final class Loads {
  private static final byte[] KEY = bytes("bench:key:");
  private static final byte[] COUNTER = bytes("bench:counter:");
  private static final byte[] HASH = bytes("bench:hash:");
  private static final byte[] LIST = bytes("bench:list:");
  private static final byte[] SET = bytes("bench:set:");
  private static final byte[] MEMBER = bytes("member:");
  private static final byte[] SORTED = bytes("bench:sorted:");
  private static final byte[] STREAM = bytes("bench:stream:");
  private static final byte[] RECORD = bytes("bench:user:");
  private static final byte[] INDEX = bytes("bench:users");
  private static final byte[] FIELD = bytes("field");
  private static final byte[][] FIELDS = new byte[10][];
  private static final byte[] ZERO = bytes("0");
  private static final int FAMILY_KEYS = 64;
  private static final int MSET_KEYS = 10;
  private static final int MAX_SCAN = 100;

  private static final Map<String, Load> ALL = new LinkedHashMap<>();

  static {
    for (int i = 0; i < FIELDS.length; i++) {
      FIELDS[i] = bytes("field" + i);
    }
    Load set = add("set", (out, draw) -> request(out, bytes("SET"), key(draw), draw.value()));
    Load hset =
        add("hset", (out, draw) -> request(out, bytes("HSET"), hash(draw), FIELD, draw.value()));
    Load push =
        add("rpush", (out, draw) -> request(out, bytes("RPUSH"), some(LIST, draw), pushed(draw)));
    Load zadd = add("zadd", Loads::zadd);
    add("ping", (out, draw) -> request(out, bytes("PING")));
    add("get", set, (out, draw) -> request(out, bytes("GET"), key(draw)));
    add("incr", (out, draw) -> request(out, bytes("INCR"), numbered(COUNTER, draw.key())));
    add("mset", Loads::mset);
    add("hget", hset, (out, draw) -> request(out, bytes("HGET"), hash(draw), FIELD));
    add("lpush", (out, draw) -> request(out, bytes("LPUSH"), some(LIST, draw), draw.value()));
    add("lpop", push, (out, draw) -> pushAndPop(out, draw, "RPUSH", "LPOP"));
    add("rpop", push, (out, draw) -> pushAndPop(out, draw, "LPUSH", "RPOP"));
    add(
        "lrange",
        push,
        (out, draw) -> request(out, bytes("LRANGE"), some(LIST, draw), ZERO, bytes("99")));
    add(
        "sadd",
        (out, draw) -> request(out, bytes("SADD"), some(SET, draw), numbered(MEMBER, draw.key())));
    add(
        "zrange",
        zadd,
        (out, draw) -> request(out, bytes("ZRANGE"), some(SORTED, draw), ZERO, bytes("9")));
    add(
        "xadd",
        (out, draw) ->
            request(out, bytes("XADD"), some(STREAM, draw), bytes("*"), FIELD, draw.value()));
    ycsb("ycsb-a", 0.5, Loads::read, Loads::update);
    ycsb("ycsb-b", 0.95, Loads::read, Loads::update);
    ycsb("ycsb-c", 1, Loads::read, Loads::update);
    ycsb("ycsb-d", 0.95, Loads::readRecent, Loads::insert);
    ycsb("ycsb-e", 0.95, Loads::scan, Loads::insert);
    ycsb("ycsb-f", 0.5, Loads::read, Loads::readAndUpdate);
  }

  private Loads() {}

  private static Load add(String name, Writer requests) {
    return add(name, null, requests);
  }

  private static Load add(String name, @Nullable Load fill, Writer requests) {
    Load load = new Load(name, fill, requests);
    ALL.put(name, load);
    return load;
  }

  private static void ycsb(String name, double share, Writer common, Writer rare) {
    add(
        name,
        new Load("insert", null, Loads::insert),
        (out, draw) -> (draw.below(1000) < 1000 * share ? common : rare).write(out, draw));
  }

  /** The loads with these names, in this order. */
  static List<Load> named(List<String> names) {
    List<Load> loads = new ArrayList<>();
    for (String name : names) {
      Load load = ALL.get(name);
      if (load == null) {
        throw Failure.usage(
            "unknown load '" + name + "' (expected: " + String.join(", ", ALL.keySet()) + ")");
      }
      loads.add(load);
    }
    return loads;
  }

  private static byte[] key(RandomRequestParts draw) {
    return numbered(KEY, draw.key());
  }

  private static byte[] hash(RandomRequestParts draw) {
    return numbered(HASH, draw.key());
  }

  /** Picks one of a few keys whose collections grow. Each element size has its own keys. */
  private static byte[] some(byte[] prefix, RandomRequestParts draw) {
    return numbered(prefix, (long) FAMILY_KEYS * draw.value().length + draw.below(FAMILY_KEYS));
  }

  /**
   * Returns an element to push. It consumes a key number, because preloading counts one per
   * element.
   */
  private static byte[] pushed(RandomRequestParts draw) {
    draw.key();
    return draw.value();
  }

  /** Pairs each pop with a push, because pops alone would soon empty the lists. */
  private static int pushAndPop(ByteBuf out, RandomRequestParts draw, String push, String pop) {
    byte[] list = some(LIST, draw);
    return request(out, bytes(push), list, draw.value()) + request(out, bytes(pop), list);
  }

  private static int zadd(ByteBuf out, RandomRequestParts draw) {
    long number = draw.key();
    byte[] score = bytes(Long.toString(number));
    return request(out, bytes("ZADD"), some(SORTED, draw), score, numbered(MEMBER, number));
  }

  private static int mset(ByteBuf out, RandomRequestParts draw) {
    byte[][] words = new byte[1 + 2 * MSET_KEYS][];
    words[0] = bytes("MSET");
    for (int i = 1; i < words.length; i += 2) {
      words[i] = key(draw);
      words[i + 1] = draw.value();
    }
    return request(out, words);
  }

  private static int read(ByteBuf out, RandomRequestParts draw) {
    return request(out, bytes("HGETALL"), numbered(RECORD, draw.key()));
  }

  private static int readRecent(ByteBuf out, RandomRequestParts draw) {
    return request(out, bytes("HGETALL"), numbered(RECORD, draw.recentKey()));
  }

  private static int update(ByteBuf out, RandomRequestParts draw) {
    byte[] field = FIELDS[draw.below(FIELDS.length)];
    return request(out, bytes("HSET"), numbered(RECORD, draw.key()), field, draw.value());
  }

  private static int readAndUpdate(ByteBuf out, RandomRequestParts draw) {
    byte[] record = numbered(RECORD, draw.key());
    byte[] field = FIELDS[draw.below(FIELDS.length)];
    return request(out, bytes("HGETALL"), record)
        + request(out, bytes("HSET"), record, field, draw.value());
  }

  private static int insert(ByteBuf out, RandomRequestParts draw) {
    byte[] record = numbered(RECORD, draw.addedKey());
    byte[][] words = new byte[2 + 2 * FIELDS.length][];
    words[0] = bytes("HSET");
    words[1] = record;
    for (int i = 0; i < FIELDS.length; i++) {
      words[2 + 2 * i] = FIELDS[i];
      words[3 + 2 * i] = draw.value();
    }
    return request(out, words) + request(out, bytes("ZADD"), INDEX, ZERO, record);
  }

  private static int scan(ByteBuf out, RandomRequestParts draw) {
    byte[] record = numbered(RECORD, draw.key());
    byte[] count = bytes(Integer.toString(1 + draw.below(MAX_SCAN)));
    byte[] from = new byte[record.length + 1];
    from[0] = '[';
    System.arraycopy(record, 0, from, 1, record.length);
    return request(out, bytes("ZRANGEBYLEX"), INDEX, from, bytes("+"), bytes("LIMIT"), ZERO, count)
        + request(out, bytes("HGETALL"), record);
  }
}
