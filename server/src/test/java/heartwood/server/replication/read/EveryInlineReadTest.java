package heartwood.server.replication.read;

import static heartwood.server.replication.read.InlineRig.words;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each read that the raft loop may attempt, on small, long and wide values. */
class EveryInlineReadTest {
  /** Their work does not grow with the number of elements. */
  private static final List<String> FLAT =
      lines(
          """
          EXISTS string hash; TOUCH string; TYPE hash; TTL string; PTTL hash; EXPIRETIME string
          PEXPIRETIME string; OBJECT ENCODING set; OBJECT FREQ none; OBJECT IDLETIME set
          OBJECT REFCOUNT set; DBSIZE; RANDOMKEY; SCAN 0; MEMORY USAGE hash
          CLUSTER COUNTKEYSINSLOT 1; CLUSTER GETKEYSINSLOT 1 10; TIMELINE NOW; TIMELINE REVISION hash
          STRLEN string; GETBIT string 9; BITFIELD_RO string GET u8 8; GETRANGE string 0 9
          HGET hash f0; HMGET hash f0 f0 f0; HEXISTS hash f0; HLEN hash; HSTRLEN hash f0
          HTTL hash FIELDS 1 f0; HPTTL hash FIELDS 1 f0; HEXPIRETIME hash FIELDS 1 f0
          HPEXPIRETIME hash FIELDS 1 f0; HSCAN hash 0
          LLEN list; LINDEX list 0; LRANGE list 0 9
          SCARD set; SISMEMBER set m1; SMISMEMBER set m1 m2; SSCAN set 0
          ZCARD zset; ZSCORE zset m1; ZMSCORE zset m1 m2; ZRANK zset m1; ZREVRANK zset m1
          ZCOUNT zset 0 9; ZLEXCOUNT zset - +; ZSCAN zset 0; ZRANGE zset 0 9
          ZINTERCARD 2 zset zset LIMIT 2; SINTERCARD 2 set set LIMIT 2
          GEOPOS geo m1; GEOHASH geo m1; GEODIST geo m1 m2
          XLEN stream; XRANGE stream - + COUNT 10; XINFO STREAM stream; XINFO GROUPS stream
          XINFO CONSUMERS stream group; XPENDING stream group
          JSON.TYPE json $; JSON.ARRLEN json $.a; JSON.OBJLEN json $; JSON.OBJKEYS json $
          JSON.STRLEN json $.a[0]
          """);

  /** Their work grows with the number of elements. */
  private static final List<String> GROWING =
      lines(
          """
          KEYS *; SCAN 0 MATCH none COUNT 100000; DUMP string; DUMP hash; DUMP list; DUMP set
          DUMP zset; DUMP stream; DUMP json; MEMORY USAGE hash SAMPLES 0
          GET string; MGET string string; GETRANGE string 0 -1; SUBSTR string 0 -1; DIGEST string
          BITCOUNT string; BITPOS ones 0; LCS text text
          HGETALL hash; HKEYS hash; HVALS hash; HSCAN hash 0 MATCH none COUNT 100000
          HRANDFIELD hash 100000 WITHVALUES
          LRANGE list 0 -1; LPOS list none; SORT_RO list ALPHA; SORT_RO set ALPHA LIMIT 0 1
          SORT_RO zset BY none* GET #
          SMEMBERS set; SUNION set set; SINTER set set; SDIFF set none; SINTERCARD 2 set set
          SINTERCARD 2 set other LIMIT 1; SSCAN set 0 COUNT 100000; SRANDMEMBER set 100000
          ZRANGE zset 0 -1 WITHSCORES; ZREVRANGE zset 0 -1; ZRANGEBYSCORE zset -inf +inf
          ZREVRANGEBYSCORE zset +inf -inf; ZRANGEBYLEX zset - +; ZREVRANGEBYLEX zset + -
          ZUNION 2 zset set; ZINTER 2 zset set; ZDIFF 2 zset none; ZINTERCARD 2 zset set
          ZSCAN zset 0 COUNT 100000; ZRANDMEMBER zset 100000
          GEOSEARCH geo FROMLONLAT 10 10 BYRADIUS 50 km ASC; GEORADIUS_RO geo 10 10 50 km
          GEORADIUSBYMEMBER_RO geo m1 50 km
          XRANGE stream - +; XREVRANGE stream + -; XREAD STREAMS stream 0
          XPENDING stream group - + 100000; XINFO STREAM stream FULL COUNT 0
          JSON.GET json; JSON.MGET json json $; JSON.RESP json; JSON.GET json $..none
          JSON.ARRINDEX json $.a 7; JSON.DEBUG MEMORY json
          """);

  private static final List<String> SMALL = concat(FLAT, GROWING, List.of("PFCOUNT hll"));

  private static final int MAX_REPLY_BYTES = 300_000;

  /** This includes the rig's copies of a reply. */
  private static final long MAX_ALLOCATED_BYTES = 3 << 20;

  private final InlineRig loop = new InlineRig();
  private final DispatchRig rig = loop.rig;
  private final ScriptedClient client = loop.client;
  private final SoftAssertions softly = new SoftAssertions();

  @Test
  void everyReadThatMayRunInlineHasAnExample() {
    CommandTable table = rig.engine.table();
    Set<String> examples =
        SMALL.stream()
            .map(read -> requireNonNull(table.lookup(Arguments.of(CommandLine.parse(read))), read))
            .map(CommandSpec::name)
            .collect(toSet());

    assertThat(table.all().stream().filter(CommandSpec::mayReadInline).map(CommandSpec::name))
        .containsExactlyInAnyOrderElementsOf(examples);
  }

  @Test
  void readsOfSmallValuesRunOnTheRaftLoop() {
    fill(3, 0, 20);

    SMALL.forEach(read -> softly.assertThat(runsInline(read)).as(read).isTrue());

    softly.assertAll();
  }

  @Test
  @Tag("long")
  void readsOfManyElementsMoveToTheApplyThread() {
    fill(5000, 0, 1 << 20);

    checkThatGrowingReadsMove("in the overlay");
    loop.checkpoint();
    checkThatGrowingReadsMove("on disk");

    softly.assertAll();
  }

  private void checkThatGrowingReadsMove(String place) {
    FLAT.forEach(this::runsInline);
    GROWING.forEach(read -> softly.assertThat(runsInline(read)).as("%s %s", read, place).isFalse());
  }

  /** Such an element fits into the budget once. */
  @Test
  @Tag("long")
  void repeatedElementsStayWithinTheBudget() {
    fill(3, 50_000, 50_000);

    concat(SMALL, multiplying(100), List.of()).forEach(this::runsInline);

    softly.assertAll();
  }

  @Test
  @Tag("long")
  void wideElementsAreNotCopiedOnTheRaftLoop() {
    int bytes = 600_000;
    fill(3, bytes, bytes);

    for (String read : concat(SMALL, multiplying(10), List.of())) {
      // A read of a JSON string allocates its whole length once, before the read moves.
      boolean readsJsonString = read.matches("JSON\\.(GET|MGET|RESP) .*|DUMP json");
      runsInline(read, readsJsonString ? 2 * bytes : bytes);
    }

    softly.assertAll();
  }

  /** The clock ends the attempt at the store's first report, then at its second, and so on. */
  @Test
  @Tag("long")
  void attemptThatIsAbandonedAtAnyRowLeavesNoTrace() {
    fill(4, 300, 9000);
    loop.checkpoint();
    client.ask("HDEL hash f3");
    client.ask("SREM set m3");
    client.ask("XDEL stream 1-3");

    for (String read : SMALL) {
      String expected = askAndCount(read, () -> client.ask(read));
      boolean[] isAnswered = {false};
      for (int looks = 2; looks < 40 && !isAnswered[0]; looks++) {
        long stepNanos = InlineReads.MAX_TASK_NANOS / looks + 1;
        String actual =
            askAndCount(
                read,
                () -> {
                  rig.onClockRead = () -> rig.monotonicNanos += stepNanos;
                  isAnswered[0] = !loop.sendInline(read).isEmpty();
                  rig.onClockRead = () -> {};
                  return String.join(" | ", loop.release());
                });
        assertThat(actual).as(read).isEqualTo(expected);
      }
    }

    loop.checkpoint();
  }

  /** The reply, and what the statistics have recorded about it. */
  private String askAndCount(String read, Supplier<String> ask) {
    rig.observer.reset();
    rig.engine.counters().reset();
    return comparable(read, ask.get())
        + rig.observer.statistics().stream().map(each -> each.name() + each.calls()).toList()
        + List.of(rig.engine.counters().hits.sum(), rig.engine.counters().misses.sum());
  }

  private boolean runsInline(String read) {
    return runsInline(read, MAX_ALLOCATED_BYTES);
  }

  /** Also checks the reply, and the memory that the attempt has allocated. */
  private boolean runsInline(String read, long maxAllocatedBytes) {
    String name = read.substring(0, Math.min(60, read.length()));
    String expected = client.ask(read);
    softly.assertThat(expected.startsWith("-") ? expected : "").as(name).isEmpty();
    endBackoff(read);

    long before = allocatedBytes();
    boolean isInline = !loop.sendInline(read).isEmpty();
    softly.assertThat(allocatedBytes() - before).as(name).isLessThan(maxAllocatedBytes);

    softly.assertThat(isInline ? expected.length() : 0).as(name).isLessThan(MAX_REPLY_BYTES);

    String actual = String.join(" | ", loop.release());
    softly
        .assertThat(comparable(read, actual).equals(comparable(read, expected)))
        .as(name)
        .isTrue();
    return isInline;
  }

  /** An earlier example of the command may have moved. A read of an empty database succeeds. */
  private void endBackoff(String read) {
    client.ask("SELECT 1");
    for (int i = 0; i < 2 && loop.sendInline(read).isEmpty(); i++) {
      loop.release();
    }
    loop.release();
    client.ask("SELECT 0");
  }

  /** Leaves out what depends on randomness or time. */
  private static String comparable(String read, String reply) {
    if (read.contains("RAND")) {
      return reply.substring(0, 1);
    }
    boolean hasTimes = read.matches("TIMELINE NOW|XINFO CONSUMERS .*|XPENDING .* - \\+ .*");
    return hasTimes ? reply.replaceAll(":\\d+", ":n") : reply;
  }

  /** These reads return one element many times, or compute much from little. */
  private static List<String> multiplying(int copies) {
    return List.of(
        "HRANDFIELD hash -100 WITHVALUES",
        "SRANDMEMBER set -100",
        "ZRANDMEMBER zset -100",
        "SORT_RO list ALPHA" + " GET #".repeat(30),
        "HMGET hash" + " f0".repeat(copies),
        "JSON.MGET" + " json".repeat(copies) + " $",
        "JSON.GET json $.a[" + "0,".repeat(copies) + "0]",
        "JSON.GET json INDENT " + "x".repeat(10_000) + " $.a[" + "1,".repeat(100) + "1]",
        "JSON.GET json $.a[?(" + "@=~\"^(x{100}){100}\"||".repeat(100) + "@==1)]",
        "PFCOUNT" + " hll".repeat(100));
  }

  /** Element 0 of each value is padded. */
  private void fill(int count, int padBytes, int stringBytes) {
    String pad = "x".repeat(padBytes);
    List.of(
            "MSET" + words(count, " key%d v"),
            "SET string " + "s".repeat(stringBytes),
            "SET text " + "t".repeat(Math.min(stringBytes, 2000)),
            "SETBIT ones " + (8L * stringBytes - 1) + " 0",
            "BITOP NOT ones ones",
            "HSET hash" + words(count, " f%d v") + " f0 v" + pad,
            "RPUSH list e" + pad + words(count, " e%d"),
            "SADD set m" + pad + words(count, " m%d"),
            "SADD other o" + pad + words(count, " o%d"),
            "ZADD zset 0 m" + pad + words(count, " 0 m%d"),
            "GEOADD geo 10 10 m" + pad + words(count, " 10.1 10.1 m%d"),
            "PFADD hll" + words(count, " e%d"),
            "JSON.SET json $ {\"a\":[\"" + pad + "\"" + words(10 * count, ",\"%d\"") + "]}",
            "XADD stream 1-0 f v" + pad)
        .forEach(write -> assertThat(client.ask(write)).doesNotStartWith("-"));
    client.run(words(count, "XADD stream 1-* f v%d\n").split("\n")).heard.clear();
    client.ask("XGROUP CREATE stream group 0");
    client.ask("XREADGROUP GROUP group c" + pad + " STREAMS stream >");
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  private static List<String> lines(String text) {
    return List.of(text.strip().split("; |\n"));
  }

  private static List<String> concat(List<String> first, List<String> second, List<String> third) {
    return Stream.of(first, second, third).flatMap(List::stream).toList();
  }
}
