package heartwood.engine.command.data;

import static heartwood.engine.command.data.CollectionTemplates.numbered;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The commands that {@link CollectionBenchmark} runs on one type of collection, under the key k.
 *
 * <p>Each line of {@code cases} has the growth that Redis documents when only the collection grows,
 * and a command. Commands before a semicolon prepare the last one and are not timed. {@link
 * CollectionTemplates} explains the symbols.
 *
 * <p>The check runs each command on two sizes, and expects its documented complexity times log n.
 * The rows that a command reads and writes may grow 1.5 times as fast. Its CPU time may grow four
 * times as fast, because the larger collection misses the CPU's caches.
 */
enum CollectionLoad {
  HASH(
      "hash",
      """
      1 HGET k m#
      1 HMGET k m# m^
      1 HEXISTS k m#
      1 HSTRLEN k m#
      1 HLEN k
      1 HRANDFIELD k 10
      1 HSCAN k 0
      N HGETALL k
      N HKEYS k
      N HVALS k
      1 HSET k new# 1
      1 HMSET k m# 1
      1 HSETNX k new# 1
      1 HINCRBY k m# 1
      1 HINCRBYFLOAT k m# 1
      1 HDEL k m#
      1 HGETDEL k FIELDS 1 m#
      1 HSETEX k EX 9999 FIELDS 1 m# 1
      1 HGETEX k EX 9999 FIELDS 1 m#
      1 HEXPIRE k 9999 FIELDS 1 m#
      1 HPEXPIRE k 9999999 FIELDS 1 m#
      1 HEXPIREAT k 9999999999 FIELDS 1 m#
      1 HPEXPIREAT k 9999999999999 FIELDS 1 m#
      1 HEXPIRE k 9999 FIELDS 1 m#; HPERSIST k FIELDS 1 m#
      1 HTTL k FIELDS 1 m#
      1 HPTTL k FIELDS 1 m#
      1 HEXPIRETIME k FIELDS 1 m#
      1 HPEXPIRETIME k FIELDS 1 m#
      """) {
    @Override
    Stream<String> fill(int size) {
      return batches("HSET k", 0, size, "m# 1");
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "HSET k gone# 1", "HDEL k gone#");
    }
  },

  LIST(
      "list",
      """
      1 LLEN k
      N LINDEX k ?
      N LRANGE k 0 &
      1 LRANGE k -10 -1
      N LPOS k absent
      N RPUSH k last#=; LINSERT k BEFORE last#= new
      N RPUSH k last=; LREM k 1 last=
      N LREM k 0 m^=
      N LSET k ? new=
      1 LPUSH k new=
      1 RPUSH k new=
      1 LPUSHX k new=
      1 RPUSHX k new=
      1 LPOP k
      1 RPOP k
      1 BLPOP k 0
      1 BRPOP k 0
      1 LMPOP 1 k LEFT
      1 BLMPOP 0 1 k RIGHT
      1 LMOVE k k LEFT RIGHT
      1 BLMOVE k k RIGHT LEFT 0
      1 RPOPLPUSH k d
      1 BRPOPLPUSH k d 0
      1 LTRIM k 1 -1
      """) {
    @Override
    Stream<String> fill(int size) {
      return batches("RPUSH k", 0, size, "m#=");
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "LMOVE k k LEFT RIGHT");
    }
  },

  SET(
      "set",
      """
      1 SISMEMBER k m#
      1 SMISMEMBER k m# m^
      1 SCARD k
      1 SRANDMEMBER k 10
      1 SSCAN k 0
      N SMEMBERS k
      1 SINTER k one0
      1 SDIFF one0 k
      N SINTERCARD 2 k part
      N SUNION part one0
      N SDIFF part !
      1 SADD k new#
      1 SREM k m#
      1 SMOVE k moved m#
      1 SPOP k
      N SINTERSTORE d k part
      N SUNIONSTORE d part one0
      N SDIFFSTORE d part !
      N SUNIONSTORE d part; SPOP d &
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.of(
              batches("SADD k", 0, size, "m#"),
              batches("SADD part", 0, size / PART + 10, "m#"),
              smallSets())
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "SADD k gone#", "SREM k gone#");
    }
  },

  /** The lower half has the score 0, for ranges by bytes. No pop reaches the part. */
  SORTED_SET(
      "sorted-set",
      """
      1 ZSCORE k m#
      1 ZMSCORE k m# m^
      1 ZCARD k
      1 ZRANDMEMBER k 10
      1 ZSCAN k 0
      log ZRANK k m#
      log ZREVRANK k m#
      log ZCOUNT k ^ +inf
      log ZLEXCOUNT k - [m#
      log ZRANGE k ? ?
      log ZREVRANGE k ? ?
      log ZRANGEBYSCORE k ^ +inf LIMIT 0 10
      log ZREVRANGEBYSCORE k ^ -inf LIMIT 0 10
      log ZRANGEBYLEX k [m# + LIMIT 0 10
      log ZREVRANGEBYLEX k [m# - LIMIT 0 10
      N ZRANGE k 0 &
      1 ZINTER 2 k one0
      N ZINTERCARD 2 k part
      NlogN ZUNION 2 part one0
      NlogN ZDIFF 601 part !
      log ZADD k ^ new#
      log ZINCRBY k 1000 m^
      log ZREM k m#
      log ZPOPMIN k
      log ZPOPMAX k
      log BZPOPMIN k 0
      log BZPOPMAX k 0
      log ZMPOP 1 k MIN
      log BZMPOP 0 1 k MAX
      log ZREMRANGEBYRANK k ? ?
      log ZREMRANGEBYSCORE k ^ ^
      log ZREMRANGEBYLEX k [m# [m#
      N ZRANGESTORE d k 0 &
      NlogN ZINTERSTORE d 2 k part
      NlogN ZUNIONSTORE d 2 part one0
      NlogN ZDIFFSTORE d 601 part !
      N ZRANGESTORE d k 0 &; ZREMRANGEBYRANK d 0 -11
      N ZUNIONSTORE d 1 part; ZREMRANGEBYRANK d 10 <
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.of(
              batches("ZADD k", 0, size / 2, "0 m#"),
              batches("ZADD k", size / 2, size, "# m#"),
              batches("ZADD part", size / 4, size / 4 + size / PART, "# m#"),
              smallSets())
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "ZADD k -1 gone#", "ZPOPMIN k");
    }
  },

  /**
   * The lower half is pending. Ann has ten of those entries, at both ends. New groups and consumers
   * go to another stream, because XINFO lists them.
   */
  STREAM(
      "stream",
      """
      1 XLEN k
      log XRANGE k # + COUNT 10
      log XREVRANGE k + - COUNT 1
      log XREAD COUNT 10 STREAMS k #
      N XRANGE k - + COUNT &
      1 XINFO STREAM k
      1 XINFO STREAM k FULL
      1 XINFO GROUPS k
      1 XINFO CONSUMERS k g
      1 XPENDING k g
      1 XPENDING k g # + 10
      1 XPENDING k g - + 10 ann
      1 XREADGROUP GROUP g ann STREAMS k 0
      1 XREADGROUP GROUP g busy COUNT 1 STREAMS k >
      log XCLAIM k g bob 0 #
      1 XAUTOCLAIM k g bob 0 # COUNT 1
      1 XACK k g #
      1 XCLAIM k g bob 0 # FORCE; XNACK k g FAIL IDS 1 #
      1 XCLAIM k g bob 0 # FORCE; XACKDEL k g ACKED IDS 1 #
      1 XDELEX k ACKED IDS 1 #
      1 XCFGSET spare IDMP-MAXSIZE 100
      1 XADD k * f v
      1 XDEL k ^
      1 XSETID k @
      1 XTRIM k MINID $
      1 XGROUP CREATECONSUMER spare g c%
      1 XGROUP SETID k other #
      1 XCLAIM k g c# 0 #; XGROUP DELCONSUMER k g c#
      1 XGROUP CREATE spare new% 0
      1 XGROUP CREATE k new% 0; XGROUP DESTROY k new%
      N XGROUP CREATE k h 0; XREADGROUP GROUP h c COUNT & STREAMS k >; XGROUP DESTROY k h
      """) {
    @Override
    Stream<String> fill(int size) {
      String read = "XREADGROUP GROUP g %s COUNT %d STREAMS k >";
      return Stream.of(
              each(size, "XADD k # f v"),
              Stream.of("XGROUP CREATE k g 0", "XGROUP CREATE k other $"),
              Stream.of("XGROUP CREATE spare g 0 MKSTREAM"),
              Stream.of(read.formatted("ann", 1)),
              each(size / 2 / BATCH, read.formatted("busy", BATCH)),
              Stream.of(read.formatted("ann", 9)))
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      String id = "9999999999999-#"; // after all ids so far
      return each(
          count,
          "XADD k " + id + " f v",
          "XCLAIM k g ann 0 " + id + " FORCE JUSTID",
          "XACK k g " + id,
          "XDEL k " + id);
    }
  },

  /** A grid with a thousand columns, so a search finds as many members at each size. */
  GEO(
      "geo",
      """
      1 GEOPOS k m#
      1 GEOHASH k m#
      1 GEODIST k m# m^
      log GEOSEARCH k FROMMEMBER m# BYRADIUS 200 m
      log GEORADIUS k 10.5 0.005 200 m STORE d
      log GEORADIUS_RO k 10.5 0.005 200 m
      log GEORADIUSBYMEMBER k m# 200 m STORE d
      log GEORADIUSBYMEMBER_RO k m# 200 m
      log GEOSEARCHSTORE d k FROMMEMBER m# BYBOX 400 400 m
      log GEOADD k 20 0.# new#
      """) {
    @Override
    Stream<String> fill(int size) {
      return IntStream.range(0, size / BATCH)
          .mapToObj(
              batch ->
                  IntStream.range(batch * BATCH, (batch + 1) * BATCH)
                      .mapToObj(i -> " " + position(i) + numbered(" m#", i))
                      .collect(Collectors.joining("", "GEOADD k", "")));
    }

    private String position(int member) {
      int row = member / 1000;
      return (10 + member % 1000 / 1000.0) + " " + row / 1000.0;
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "GEOADD k 10.5 0.005 gone#", "ZREM k gone#");
    }
  },

  /** A twentieth as many consumers as entries. Each has read one, and only ten have it pending. */
  OLD_CONSUMERS(
      "old-consumers",
      """
      1 XINFO STREAM k
      1 XINFO GROUPS k
      N XINFO CONSUMERS k g
      N XPENDING k g
      1 XPENDING k g - + 10
      1 XREADGROUP GROUP g busy COUNT 1 STREAMS k >
      1 XAUTOCLAIM k g bob 0 0 COUNT 1
      1 XCLAIM k g bob 0 ^ FORCE; XACK k g ^
      1 XGROUP CREATECONSUMER k g new%; XGROUP DELCONSUMER k g new%
      1 XADD k * f v
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.of(
              streamWithGroup(size),
              each(10, "XREADGROUP GROUP g c# COUNT 1 STREAMS k >"),
              each(size / PART, "XREADGROUP GROUP g c# COUNT 1 NOACK STREAMS k >"))
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "XGROUP CREATECONSUMER k g gone#", "XGROUP DELCONSUMER k g gone#");
    }
  },

  /** All entries are pending, and none has been idle for long. */
  LONG_PENDING_LIST(
      "long-pending-list",
      """
      1 XINFO GROUPS k
      1 XPENDING k g
      log XPENDING k g # + 10 busy
      N XPENDING k g IDLE 99999999 - + 10
      log XREADGROUP GROUP g busy COUNT 10 STREAMS k #
      1 XREADGROUP GROUP g bob COUNT 1 CLAIM 99999999 STREAMS k >
      1 XAUTOCLAIM k g bob 99999999 # COUNT 10
      1 XAUTOCLAIM k g bob 0 # COUNT 10 JUSTID
      1 XACK k g ^
      1 XDELEX k DELREF IDS 1 ^
      1 MEMORY USAGE k
      N XAUTOCLAIM k g gone 0 # COUNT & JUSTID; XGROUP DELCONSUMER k g gone
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.concat(
          streamWithGroup(size),
          each(size / BATCH, "XREADGROUP GROUP g busy COUNT " + BATCH + " STREAMS k >"));
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "XACK k g #");
    }
  },

  /** One entry in a hundred was deleted. The key "part" is a twentieth as long. */
  STREAM_WITH_GAPS(
      "stream-with-gaps",
      """
      log XRANGE k # + COUNT 10
      1 XINFO STREAM k
      1 XINFO GROUPS k
      1 XREADGROUP GROUP g busy COUNT 1 STREAMS k >
      1 XTRIM k MAXLEN ~ 99999999
      1 XTRIM k MINID $
      1 XDEL k ^
      N COPY part d REPLACE; XTRIM d MAXLEN <
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.of(
              streamWithGroup(size),
              each(size / PART, "XADD part # f v"),
              IntStream.range(0, size / BATCH)
                  .mapToObj(i -> i * BATCH + 1)
                  .flatMap(i -> Stream.of(numbered("XDEL k #", i), numbered("XDEL part #", i))))
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "XADD k 20000000-# f v", "XDEL k 20000000-#");
    }
  },

  /** The lower half of the keys, and of the fields of k, expires at once and is swept. */
  MASS_EXPIRY(
      "mass-expiry",
      """
      1 GET m#
      1 TTL m^
      1 DBSIZE
      1 RANDOMKEY
      1 SCAN 0
      1 HGET k m#
      1 HLEN k
      1 HRANDFIELD k
      1 HSCAN k 0
      N HKEYS k
      1 SET m^ v EX 9999
      1 EXPIRE m^ 9999
      1 HEXPIRE k 9999 FIELDS 1 m^
      """) {
    @Override
    Stream<String> fill(int size) {
      String fields = "HSETEX k %s FIELDS " + BATCH;
      return Stream.of(
              each(size / 2, "SET m# v PX 1"),
              batches(fields.formatted("PX 1"), 0, size / 2, "m# 1"),
              IntStream.range(size / 2, size).mapToObj(i -> numbered("SET m# v EX 9999", i)),
              batches(fields.formatted("EX 9999"), size / 2, size, "m# 1"))
          .flatMap(lines -> lines);
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "SET gone# v PX 1", "HSETEX k PX 1 FIELDS 1 gone# 1");
    }
  },

  /** Twenty bits in 50 bytes for each element, and a dense HyperLogLog. */
  SPARSE_BITMAP(
      "sparse-bitmap",
      """
      1 GETBIT k #
      1 BITFIELD_RO k GET u8 #
      N BITCOUNT k
      N BITPOS k 1 1
      N BITOP OR d k k
      1 PFCOUNT visitors
      1 PFADD visitors new%
      1 SETBIT k # 1
      1 BITFIELD k INCRBY u8 # 1
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.concat(
          IntStream.rangeClosed(1, 20).mapToObj(i -> "SETBIT k " + 20L * i * size + " 1"),
          batches("PFADD visitors", 0, size, "m#"));
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "SETBIT k # 1", "SETBIT k # 0");
    }
  },

  /**
   * All keys but one in a hundred have the same hash tag. Unlike in Redis, RANDOMKEY then reads
   * each hash slot that has keys, as docs/reference/commands.md says. So it may grow with the other
   * keys.
   */
  ONE_HASH_TAG(
      "one-hash-tag",
      """
      1 GET {t}m#
      1 MGET {t}m# {t}m^
      N RANDOMKEY
      1 SCAN 0
      1 SCAN 0 MATCH {t}*
      N KEYS {t}*000
      1 SET {t}new% v
      1 SET {t}new% v; RENAME {t}new% {t}m#
      1 DEL {t}m#
      """) {
    @Override
    Stream<String> fill(int size) {
      return Stream.concat(batches("MSET", 0, size, "{t}m# v"), each(size / BATCH, "SET m# v"));
    }

    @Override
    Stream<String> churn(int count) {
      return each(count, "SET {t}gone# v", "DEL {t}gone#");
    }
  };

  /** The key "part" has one in this many elements, and as many come and go in the churn. */
  static final int PART = 20;

  static final int SMALL_SETS = 600;

  private static final int BATCH = 100;

  /** How the cost of a command grows with the size of the collection. */
  enum Growth {
    CONSTANT("1", 0, 0),
    LOGARITHMIC("log", 0, 1),
    LINEAR("N", 1, 0),
    LINEARITHMIC("NlogN", 1, 1);

    final String symbol;
    private final int power;
    private final int logPower;

    Growth(String symbol, int power, int logPower) {
      this.symbol = symbol;
      this.power = power;
      this.logPower = logPower;
    }

    static Growth of(String symbol) {
      return Stream.of(values()).filter(each -> each.symbol.equals(symbol)).findAny().orElseThrow();
    }

    boolean isCheap() {
      return power == 0;
    }

    /** The ratio of the costs at two sizes, with one more factor of log n. */
    double ratioTimesLog(int small, int large) {
      return Math.pow((double) large / small, power)
          * Math.pow(Math.log(large) / Math.log(small), logPower + 1);
    }
  }

  /** A command that is timed, and those that prepare it. */
  record Case(Growth growth, List<String> preparation, String command) {
    static Case parse(String line) {
      String[] parts = line.split(" ", 2);
      List<String> commands = List.of(parts[1].split("; ", -1));
      int last = commands.size() - 1;
      return new Case(Growth.of(parts[0]), commands.subList(0, last), commands.get(last));
    }
  }

  /** The group of the command table, or a name for aged data. */
  final String group;

  private final String cases;

  CollectionLoad(String group, String cases) {
    this.group = group;
    this.cases = cases;
  }

  /** The cases whose timed command has a match of a regular expression. */
  List<Case> cases(String regex) {
    Predicate<String> isWanted = Pattern.compile(regex).asPredicate();
    return cases.lines().map(Case::parse).filter(each -> isWanted.test(each.command())).toList();
  }

  /** The commands that build a collection. The size is a multiple of 200. */
  abstract Stream<String> fill(int size);

  /** Commands after which this many elements have come and gone. */
  abstract Stream<String> churn(int count);

  private static Stream<String> each(int count, String... templates) {
    return IntStream.range(0, count)
        .boxed()
        .flatMap(i -> Stream.of(templates).map(each -> numbered(each, i)));
  }

  private static Stream<String> batches(String command, int from, int to, String template) {
    return IntStream.iterate(from, first -> first < to, first -> first + BATCH)
        .mapToObj(
            first ->
                IntStream.range(first, Math.min(to, first + BATCH))
                    .mapToObj(i -> numbered(template, i))
                    .collect(Collectors.joining(" ", command + " ", "")));
  }

  private static Stream<String> streamWithGroup(int size) {
    return Stream.concat(each(size, "XADD k # f v"), Stream.of("XGROUP CREATE k g 0"));
  }

  private static Stream<String> smallSets() {
    return IntStream.range(0, SMALL_SETS).mapToObj(i -> numbered("SADD one" + i + " m#", i));
  }
}
