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
import java.util.function.Function;
import java.util.function.IntFunction;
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
  private static final byte[] SMALL_HASH = bytes("bench:h:");
  private static final byte[] SMALL_SORTED = bytes("bench:z:");
  private static final byte[] LARGE_HASH = bytes("bench:large-hash");
  private static final byte[] LARGE_SORTED = bytes("bench:large-zset");
  private static final byte[] SESSION = bytes("bench:session:");
  private static final byte[] HASH_SESSION = bytes("bench:hash-session:");
  private static final byte[] RECENT = bytes("bench:recent");
  private static final byte[] EVENTS = bytes("bench:events");
  private static final byte[] THOUSAND = bytes("1000");
  private static final byte[] DAY_SECONDS = bytes("86400");
  private static final byte[] FIELD = bytes("field");
  private static final byte[][] FIELDS = new byte[10][];
  private static final byte[] ZERO = bytes("0");
  private static final int FAMILY_KEYS = 64;
  private static final int MSET_KEYS = 10;
  private static final int MAX_SCAN = 100;
  private static final int MAX_SCORE = 1_000_000_000;

  private static final Load RECORDS = filling(Loads::insert);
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
    add("overwrite", set, set.requests());
    historical("get-at", set, "GET", KEY);
    addCollectionLoads();
    sessions("session-set", 1, Loads::setSession);
    sessions("session-hash", 2, Loads::putSession);
    ALL.put("jobs", new JobQueue().load());
    add("mixed", filling(Loads::fillMixed), Loads::mixed);
    add("shared", set, Loads::shared);
    ycsb("ycsb-a", 0.5, Loads::read, Loads::update);
    ycsb("ycsb-b", 0.95, Loads::read, Loads::update);
    ycsb("ycsb-c", 1, Loads::read, Loads::update);
    ycsb("ycsb-d", 0.95, Loads::readRecent, Loads::insert);
    ycsb("ycsb-e", 0.95, Loads::scan, Loads::insert);
    ycsb("ycsb-f", 0.5, Loads::read, Loads::readAndUpdate);
  }

  private Loads() {}

  /** Loads on many collections of ten elements, and on one large collection. */
  private static void addCollectionLoads() {
    Load hashes = filling((out, draw) -> putHash(out, draw, numbered(SMALL_HASH, draw.key())));
    add(
        "create-hash",
        hashes,
        (out, draw) -> putHash(out, draw, numbered(SMALL_HASH, draw.newKey())));
    add(
        "hgetall",
        hashes,
        (out, draw) -> request(out, bytes("HGETALL"), numbered(SMALL_HASH, draw.key())));
    historical("hgetall-at", hashes, "HGETALL", SMALL_HASH);
    add(
        "update-hash",
        hashes,
        (out, draw) -> setField(out, draw, numbered(SMALL_HASH, draw.key())));

    Load sortedSets = filling((out, draw) -> putSortedSet(out, draw, draw.key()));
    add("create-zset", sortedSets, (out, draw) -> putSortedSet(out, draw, draw.newKey()));
    add(
        "update-zset",
        sortedSets,
        (out, draw) ->
            setScore(out, draw, numbered(SMALL_SORTED, draw.key()), draw.below(FIELDS.length)));

    Writer largeHash =
        (out, draw) ->
            request(out, bytes("HSET"), LARGE_HASH, numbered(FIELD, draw.key()), draw.value());
    add("update-large-hash", filling(largeHash), largeHash);
    Writer largeSorted = (out, draw) -> setScore(out, draw, LARGE_SORTED, draw.key());
    add("update-large-zset", filling(largeSorted), largeSorted);
  }

  /** Writes a session with a number and a time to live, and returns the number of requests. */
  private interface Session {
    int write(ByteBuf out, RandomRequestParts draw, long number, byte[] ttlSeconds);
  }

  /**
   * Each turn adds a session, so as many expire as are written, at any rate. The preloaded sessions
   * outlive the run: they give the state its size.
   */
  private static void sessions(String name, int requestsEach, Session session) {
    Load fill = filling((out, draw) -> session.write(out, draw, draw.key(), DAY_SECONDS));
    Writer requests = (out, draw) -> session.write(out, draw, draw.newKey(), draw.ttlSeconds());
    ALL.put(name, new Load(name, fill, requests, null, List.of(), 1.0 / requestsEach));
  }

  private static int setSession(ByteBuf out, RandomRequestParts draw, long number, byte[] ttl) {
    return request(out, bytes("SET"), numbered(SESSION, number), draw.value(), bytes("EX"), ttl);
  }

  private static int putSession(ByteBuf out, RandomRequestParts draw, long number, byte[] ttl) {
    byte[] key = numbered(HASH_SESSION, number);
    return request(out, bytes("HSET"), key, FIELD, draw.value())
        + request(out, bytes("EXPIRE"), key, ttl);
  }

  private static int fillMixed(ByteBuf out, RandomRequestParts draw) {
    long number = draw.key();
    return request(out, bytes("SET"), numbered(KEY, number), draw.value())
        + request(out, bytes("HSET"), numbered(HASH, number), FIELD, draw.value())
        + setScore(out, draw, LARGE_SORTED, number);
  }

  /**
   * Reads and writes five types. Sessions expire and the rest is trimmed, so the data is bounded.
   */
  private static int mixed(ByteBuf out, RandomRequestParts draw) {
    return switch (draw.below(12)) {
      case 0, 1 -> request(out, bytes("SET"), key(draw), draw.value());
      case 2 -> setSession(out, draw, draw.newKey(), draw.ttlSeconds());
      case 3 -> request(out, bytes("HSET"), hash(draw), FIELD, draw.value());
      case 4 -> setScore(out, draw, LARGE_SORTED, draw.key());
      case 5 -> request(out, bytes("LPUSH"), RECENT, draw.value());
      case 6 -> request(out, bytes("LTRIM"), RECENT, ZERO, THOUSAND);
      case 7 ->
          request(
              out,
              bytes("XADD"),
              EVENTS,
              bytes("MAXLEN"),
              THOUSAND,
              bytes("*"),
              FIELD,
              draw.value());
      case 8 -> request(out, bytes("HGETALL"), hash(draw));
      case 9 -> request(out, bytes("ZRANGE"), LARGE_SORTED, ZERO, bytes("9"));
      default -> request(out, bytes("GET"), key(draw));
    };
  }

  /** What the tasks of an application send when they share a connection. */
  private static int shared(ByteBuf out, RandomRequestParts draw) {
    return switch (draw.below(8)) {
      case 0, 1 -> countWithExpiry(out, numbered(COUNTER, draw.key()));
      case 2 -> request(out, bytes("SET"), key(draw), draw.value());
      case 3 -> request(out, bytes("TTL"), numbered(COUNTER, draw.key()));
      case 4 -> request(out, bytes("PING"));
      default -> request(out, bytes("GET"), key(draw));
    };
  }

  private static int countWithExpiry(ByteBuf out, byte[] counter) {
    return request(out, bytes("MULTI"))
        + request(out, bytes("INCR"), counter)
        + request(out, bytes("EXPIRE"), counter, DAY_SECONDS)
        + request(out, bytes("EXEC"));
  }

  private static Load filling(Writer requests) {
    return new Load("fill", null, requests);
  }

  private static void historical(String name, Load fill, String command, byte[] prefix) {
    Function<String, Writer> at =
        text -> {
          byte[] moment = bytes(text);
          return (out, draw) ->
              request(out, bytes("AT"), moment, bytes(command), numbered(prefix, draw.key()));
        };
    ALL.put(
        name,
        new Load(name, fill, at.apply("now"), revision -> at.apply("@" + revision), List.of(), 0));
  }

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
        RECORDS,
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

  static byte[] key(RandomRequestParts draw) {
    return numbered(KEY, draw.key());
  }

  private static byte[] hash(RandomRequestParts draw) {
    return numbered(HASH, draw.key());
  }

  /** Picks one of a few keys whose collections grow. Each element size has its own keys. */
  private static byte[] some(byte[] prefix, RandomRequestParts draw) {
    return numbered(prefix, (long) FAMILY_KEYS * draw.valueBytes() + draw.below(FAMILY_KEYS));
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
    return setField(out, draw, numbered(RECORD, draw.key()));
  }

  private static int readAndUpdate(ByteBuf out, RandomRequestParts draw) {
    byte[] record = numbered(RECORD, draw.key());
    return request(out, bytes("HGETALL"), record) + setField(out, draw, record);
  }

  private static int insert(ByteBuf out, RandomRequestParts draw) {
    byte[] record = numbered(RECORD, draw.addedKey());
    return putHash(out, draw, record) + request(out, bytes("ZADD"), INDEX, ZERO, record);
  }

  private static int putHash(ByteBuf out, RandomRequestParts draw, byte[] key) {
    return withTenPairs(out, "HSET", key, i -> FIELDS[i], i -> draw.value());
  }

  private static int putSortedSet(ByteBuf out, RandomRequestParts draw, long number) {
    byte[] key = numbered(SMALL_SORTED, number);
    return withTenPairs(out, "ZADD", key, i -> score(draw), i -> numbered(MEMBER, i));
  }

  private static int withTenPairs(
      ByteBuf out,
      String command,
      byte[] key,
      IntFunction<byte[]> first,
      IntFunction<byte[]> second) {
    byte[][] words = new byte[2 + 2 * FIELDS.length][];
    words[0] = bytes(command);
    words[1] = key;
    for (int i = 0; i < FIELDS.length; i++) {
      words[2 + 2 * i] = first.apply(i);
      words[3 + 2 * i] = second.apply(i);
    }
    return request(out, words);
  }

  private static int setField(ByteBuf out, RandomRequestParts draw, byte[] key) {
    return request(out, bytes("HSET"), key, FIELDS[draw.below(FIELDS.length)], draw.value());
  }

  private static int setScore(ByteBuf out, RandomRequestParts draw, byte[] key, long member) {
    return request(out, bytes("ZADD"), key, score(draw), numbered(MEMBER, member));
  }

  private static byte[] score(RandomRequestParts draw) {
    return bytes(Integer.toString(draw.below(MAX_SCORE)));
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
