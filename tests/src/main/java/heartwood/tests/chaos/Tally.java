package heartwood.tests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.script.Sha1;
import heartwood.resp.Reply;
import heartwood.tests.chaos.Probe.Result;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.history.OperationKind;
import heartwood.tools.client.Words;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One counter that many commands can read. A script increments it, and stores the sum as a value, a
 * TTL, a stream's last ID, a key's name and a number of keys. The history has all of these reads as
 * reads of one object, so the linearizability checker verifies them. Thread-safe.
 */
final class Tally {
  static final int MAX_STALENESS_MILLIS = 500;

  private static final String KEY = "{tally}";
  private static final String GET = "GET " + KEY;
  private static final long TTL_STEP_SECONDS = 1_000_000;

  /** Increments the counter. The script has no spaces, so it is one word of a {@link Probe}. */
  private static final String SCRIPT =
      """
      local\tn=redis.call('INCR',KEYS[1])
      redis.call('SET','{tally}ttl','','EX',n..'000000')
      redis.call('XADD','{tally}stream','MAXLEN',1,n,'n',n)
      redis.call('SELECT',1)
      redis.call('SET',n,'')
      redis.call('SELECT',2)
      redis.call('DEL',n-1)
      redis.call('SET',n,'')
      return(n)""";

  private static final String EVAL = "EVAL " + SCRIPT + " 1 " + KEY;
  private static final String EVALSHA =
      "EVALSHA "
          + HexFormat.of().formatHex(Sha1.of(SCRIPT.getBytes(UTF_8), 0, SCRIPT.length()))
          + " 1 "
          + KEY;

  /** The highest value that was acknowledged before each time. */
  private static final class Floor {
    private final NavigableMap<Long, Long> values = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    synchronized void raise(long nanos, long value) {
      values.put(nanos, Math.max(value, at(nanos)));
    }

    synchronized long at(long nanos) {
      return Objects.requireNonNull(values.lowerEntry(nanos)).getValue();
    }
  }

  private final Recorder recorder;
  private final Floor counted = new Floor();
  private final Floor pinned = new Floor();

  Tally(Recorder recorder) {
    this.recorder = recorder;
  }

  /** Reads of one command each. */
  List<Probe> reads() {
    return List.of(
        read(
            "TTL",
            "TTL {tally}ttl",
            ttl -> (Words.number(ttl) + TTL_STEP_SECONDS / 2) / TTL_STEP_SECONDS),
        read("XREAD", "XREAD STREAMS {tally}stream 0", reply -> number(reply, 0, 1, 0, 1, 1)),
        read("HISTORY", "HISTORY " + KEY + " COUNT 1", reply -> number(reply, 0, 4)),
        read("EVAL_RO", "EVAL_RO return(redis.call('GET',KEYS[1])) 1 " + KEY, Tally::number));
  }

  /** For a connection that has sent READONLY. */
  Probe staleRead() {
    return atLeast("bounded staleness", GET, counted, MAX_STALENESS_MILLIS);
  }

  /** Writes, pins, and reads that need several commands. They need a proxy port. */
  List<Probe> others() {
    recorder.expect("EVALSHA", "WATCH", "INFO");
    return List.of(
        new Probe(KEY, List.of(EVALSHA), this::onEvalSha),
        new Probe(KEY, List.of("INFO raft", EVAL, "INFO raft keyspace"), this::onInfo),
        new Probe(KEY, List.of("WATCH " + KEY, GET, "MULTI", EVAL, "EXEC"), this::onWatched),
        new Probe("pin", List.of("TIMELINE PIN tally now"), this::onPin),
        read("DBSIZE", List.of("SELECT 1", "DBSIZE", "SELECT 0"), 1, Words::number),
        read(
            "SCAN",
            List.of("SELECT 2", "SCAN 0 COUNT 1000000", "SELECT 0"),
            1,
            reply -> number(reply, 1, 0)),
        read("read-only EXEC", List.of("MULTI", GET, "EXEC"), 2, reply -> number(reply, 0)),
        atLeast("AT #pin", "AT #tally " + GET, pinned, 0));
  }

  private Probe read(String name, String command, ToLongFunction<Reply> sum) {
    return read(name, List.of(command), 0, sum);
  }

  private Probe read(String name, List<String> commands, int position, ToLongFunction<Reply> sum) {
    recorder.expect(name);
    return new Probe(
        KEY,
        commands,
        result -> {
          if (result.isOk()) {
            Reply value = new Reply.IntegerReply(sum.applyAsLong(result.reply(position)));
            record(OperationKind.COUNT, name, value, result);
            recorder.count(name);
          }
        });
  }

  /** The command must return at least what the floor was, a given time before. */
  private Probe atLeast(String name, String command, Floor floor, int ageMillis) {
    recorder.expect(name);
    return new Probe(
        name,
        List.of(command),
        result -> {
          if (result.isOk()) {
            long least = floor.at(result.invokeNanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
            long sum = number(result.last());
            recorder.check(name, sum >= least, result + " (expected: at least " + least + ")");
          }
        });
  }

  private void onPin(Result result) {
    if (result.isOk()) {
      pinned.raise(result.completeNanos(), counted.at(result.invokeNanos()));
    }
  }

  private void onEvalSha(Result result) {
    onIncrement(result.last(), result);
    String error = RawConnection.errorOf(result.last());
    if (error == null || error.startsWith("NOSCRIPT")) {
      recorder.check("EVALSHA", error == null || counted.at(result.invokeNanos()) == 0, result);
    }
  }

  /** A leader's figures must include the write before them. A follower's may lag. */
  private void onInfo(Result result) {
    onIncrement(result.reply(1), result);
    if (result.isOk() && result.isOfOneLeader()) {
      String keys =
          Words.infoFields(result.last()).getOrDefault("db1", "keys=0").split("[=,]", -1)[1];
      recorder.check("INFO", Long.parseLong(keys) >= Words.number(result.reply(1)), result);
    }
  }

  /** If the transaction ran, no other increment came after the read. */
  private void onWatched(Result result) {
    if (result.last() instanceof Reply.Array ran) {
      Reply sum = ran.elements().get(0);
      onIncrement(sum, result);
      if (result.isOk() && sum instanceof Reply.IntegerReply) {
        recorder.check("WATCH", Words.number(sum) == number(result.reply(1)) + 1, result);
      }
    } else if (result.last() instanceof Reply.SimpleError) {
      onIncrement(result.last(), result);
    }
  }

  private void onIncrement(Reply reply, Result result) {
    record(OperationKind.INCR, null, reply, result);
    if (reply instanceof Reply.IntegerReply sum) {
      counted.raise(result.completeNanos(), sum.value());
    }
  }

  private void record(OperationKind kind, @Nullable String name, Reply reply, Result result) {
    recorder.add(
        new Request(KEY, kind, name, List.of())
            .told(result.client(), reply, result.invokeNanos(), result.completeNanos()));
  }

  /** The number at these positions of nested arrays; 0 if there is none. */
  private static long number(Reply reply, int... path) {
    Reply part = reply;
    for (int position : path) {
      boolean isEmpty = part instanceof Reply.Null || Words.list(part).isEmpty();
      part = isEmpty ? Reply.Null.PLAIN : Words.list(part).get(position);
    }
    return part instanceof Reply.Null ? 0 : Long.parseLong(Words.text(part));
  }
}
