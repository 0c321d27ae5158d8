package heartwood.tests.simulation;

import heartwood.engine.command.RedisText;
import heartwood.simulation.SimRandom;
import heartwood.tests.simulation.SharedRequest.Check;
import heartwood.tests.simulation.SharedRequest.Point;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Draws the requests of {@link TimerClient}s. Confined to the simulation. */
final class SharedRequests {
  /** No other client uses this database, so the model knows all of its keys. */
  static final int DATABASE = 1;

  static final String PREFIX = "shared:";
  static final String A = PREFIX + "a";
  static final String SETTING = "once-max-tokens";
  static final Pattern TOKEN_AT_THE_END = Pattern.compile("(?<!\\d)770\\d{5}$");

  private static final String B = PREFIX + "b";
  private static final String LOCK = PREFIX + "lock";
  private static final String CLAIM = PREFIX + "claim";
  private static final String STREAM = PREFIX + "stream";
  private static final String ADDED = PREFIX + "added";
  private static final String PUBLISH = "PUBLISH " + MessageChecker.CHANNEL + " ";
  private static final String PIN = "#pin";

  /** A node may count a TTL from a timestamp of this age. */
  private static final long TTL_BASE_AGE_MILLIS = 10;

  private final SimRandom random;

  /** Tokens are so large that they also serve as the lifetime of a pin and as a limit. */
  private long lastToken = 77_000_000;

  private String lastScript = "";

  SharedRequests(SimRandom random) {
    this.random = random;
  }

  /** A read that every cluster version has. */
  SharedRequest plainRead() {
    return switch (random.below(4)) {
      case 0 -> get();
      case 1 -> read("GET with a deadline", "GET " + LOCK, finds(LOCK));
      case 2 -> ttl();
      default -> getAll();
    };
  }

  /** A write that every cluster version has. */
  SharedRequest plainWrite() {
    return random.chance(0.4) ? lock() : set(random.chance(0.7) ? A : B);
  }

  /** Draws a few requests whose order matters, or only the last of them. */
  List<SharedRequest> others() {
    List<SharedRequest> all = somePipeline();
    return random.chance(0.7) ? all : all.subList(all.size() - 1, all.size());
  }

  private List<SharedRequest> somePipeline() {
    return switch (random.below(28)) {
      case 20, 21, 22, 23, 24 -> List.of(claim(someTtlMillis()));
      case 25, 26, 27 -> List.of(release());
      case 0 -> List.of(set(A), read("AT now", "AT now GET " + A, finds(A)));
      case 1 -> List.of(set(A), read("HISTORY", "HISTORY " + A + " COUNT 1", finds(A)));
      case 2 -> List.of(set(A), read("WAIT", "WAIT " + random.between(1, 4) + " 10", isCount()));
      case 3 -> List.of(set(A), readInTransaction());
      case 4 -> List.of(set(A), watch());
      case 5 -> List.of(addKey(), read("SCAN", "SCAN 0 COUNT 1000", SharedRequests::fitsScan));
      case 6 -> List.of(addKey(), read("DBSIZE", "DBSIZE", SharedRequests::fitsSize));
      case 7 -> List.of(loadScript(), evalSha(lastScript));
      case 8 -> List.of(replaceStream(), readStream("XREAD"));
      case 9 -> List.of(readStream("XREAD BLOCK 10"));
      case 10 -> List.of(get(), read("BLPOP", "BLPOP none 0.1", endsWith("*-1")));
      case 11 -> List.of(configSet(), read("CONFIG GET", "CONFIG GET " + SETTING, finds(SETTING)));
      case 12 -> List.of(get(), publish());
      case 13, 14 -> List.of(publish(), publishInTransaction());
      default ->
          List.of(set(A), pin(), read("AT #pin", "AT #pin GET " + A, SharedRequests::fitsPin));
    };
  }

  private static SharedRequest get() {
    return read("GET", "GET " + A, finds(A));
  }

  static SharedRequest ttl() {
    return read("PTTL", "PTTL " + LOCK, SharedRequests::fitsTtl);
  }

  static SharedRequest getAll() {
    return read("MGET", "MGET " + A + " " + B + " " + LOCK, SharedRequests::fitsAll);
  }

  private SharedRequest set(String key) {
    String token = newToken();
    String command = "SET " + key + " " + token + " GET";
    return write("SET", token, state -> state.with(key, token), finds(key), command);
  }

  SharedRequest lock() {
    String token = newToken();
    long ttlMillis = someTtlMillis();
    return write(
        "SET PX",
        token,
        state -> state.with(LOCK, token).withTtl(LOCK, ttlMillis),
        finds(LOCK),
        "SET " + LOCK + " " + token + " GET PX " + ttlMillis);
  }

  /** Takes a lock, unless it is held. Then it changes nothing, and may be in no entry. */
  SharedRequest claim(long ttlMillis) {
    String token = newToken();
    return write(
        "SET NX",
        token,
        state -> state.has(CLAIM) ? state : state.with(CLAIM, token).withTtl(CLAIM, ttlMillis),
        findsClaim(SharedState.NIL),
        "SET " + CLAIM + " " + token + " NX PX " + ttlMillis);
  }

  /** Frees that lock, if it is held. No lock has the token, which only names the request. */
  SharedRequest release() {
    String token = newToken();
    return write(
        "DELEX",
        token,
        state -> state.with(CLAIM, SharedState.NIL),
        findsClaim(":1"),
        "DELEX " + CLAIM + " IFNE " + token);
  }

  private static Check findsClaim(String replyIfHeld) {
    return (reply, point) -> {
      String holder = point.state().value(CLAIM);
      return last(reply).equals(replyIfHeld)
          ? !holder.equals(SharedState.NIL) && point.mayFind(CLAIM, holder)
          : point.mayFind(CLAIM, SharedState.NIL);
    };
  }

  private SharedRequest addKey() {
    return set(ADDED + lastToken + ".");
  }

  private static SharedRequest readInTransaction() {
    return new SharedRequest("EXEC", List.of("MULTI", "GET " + A, "EXEC"), null, null, finds(A));
  }

  /** The transaction changes nothing, so the model need not know whether it has aborted. */
  private SharedRequest watch() {
    String token = newToken();
    String[] commands = {"WATCH " + A, "GET " + A, "MULTI", "SREM none " + token, "EXEC"};
    return write("WATCH", token, state -> state, SharedRequests::fitsWatch, commands);
  }

  private SharedRequest configSet() {
    String token = newToken();
    String command = "CONFIG SET " + SETTING + " " + token;
    return write(
        "CONFIG SET", token, state -> state.with(SETTING, token), endsWith("+OK"), command);
  }

  private SharedRequest publish() {
    String token = newToken();
    return new SharedRequest("PUBLISH", List.of(PUBLISH + token), token, null, isCount());
  }

  private SharedRequest publishInTransaction() {
    String token = newToken();
    return write(
        "logged PUBLISH", token, state -> state, isCount(), "MULTI", PUBLISH + token, "EXEC");
  }

  private SharedRequest pin() {
    String token = newToken();
    return write(
        "TIMELINE PIN",
        token,
        state -> state.with(PIN, state.value(A)),
        (reply, point) -> reply.contains("pin"),
        "TIMELINE PIN pin now EX " + token);
  }

  private static SharedRequest readStream(String command) {
    return read(command, command + " STREAMS " + STREAM + " 0", finds(STREAM));
  }

  private SharedRequest loadScript() {
    String token = newToken();
    String script = "return(redis.call('GET',KEYS[1]))--" + token;
    lastScript = script;
    return write(
        "SCRIPT LOAD",
        token,
        state -> state.with(script, token),
        endsWith(sha(script)),
        "SCRIPT LOAD " + script);
  }

  private static SharedRequest evalSha(String script) {
    return read(
        "EVALSHA_RO",
        "EVALSHA_RO " + sha(script) + " 1 " + A,
        (reply, point) ->
            point.state().values().containsKey(script)
                ? finds(A).fits(reply, point)
                : reply.contains("-NOSCRIPT"));
  }

  private static String sha(String script) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-1").digest(RedisText.ascii(script)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private SharedRequest replaceStream() {
    String token = newToken();
    long ttlMillis = someTtlMillis();
    return write(
        "XADD",
        token,
        state -> state.with(STREAM, token).withTtl(STREAM, ttlMillis),
        endsWith(":1"),
        "MULTI",
        "XADD " + STREAM + " MAXLEN 1 * f " + token,
        "PEXPIRE " + STREAM + " " + ttlMillis,
        "EXEC");
  }

  private String newToken() {
    return Long.toString(++lastToken);
  }

  private long someTtlMillis() {
    return 10 + random.skewedUpTo(1_000);
  }

  private static SharedRequest read(String name, String command, Check check) {
    return new SharedRequest(name, List.of(command), null, null, check);
  }

  private static SharedRequest write(
      String name,
      String token,
      UnaryOperator<SharedState> effect,
      Check check,
      String... commands) {
    return new SharedRequest(name, List.of(commands), token, effect, check);
  }

  // ---- Replies ----

  /** The first written value in a reply, or {@code NIL}. */
  private static String valueOf(List<String> reply) {
    return valuesOf(reply).stream().findFirst().orElse(SharedState.NIL);
  }

  private static List<String> valuesOf(List<String> reply) {
    return reply.stream()
        .filter(word -> word.equals(SharedState.NIL) || TOKEN_AT_THE_END.matcher(word).matches())
        .toList();
  }

  static long integerOf(List<String> reply) {
    return Long.parseLong(last(reply).substring(1));
  }

  private static String last(List<String> reply) {
    return reply.get(reply.size() - 1);
  }

  private static Check finds(String key) {
    return (reply, point) -> !reply.get(0).startsWith("-") && point.mayFind(key, valueOf(reply));
  }

  private static Check endsWith(String word) {
    return (reply, point) -> last(reply).equals(word);
  }

  /** The model has no nodes or subscribers, so {@link TimerClient} checks the number. */
  private static Check isCount() {
    return (reply, point) -> last(reply).startsWith(":");
  }

  private static boolean fitsAll(List<String> reply, Point point) {
    List<String> values = valuesOf(reply);
    return values.size() == 3
        && point.mayFind(A, values.get(0))
        && point.mayFind(B, values.get(1))
        && point.mayFind(LOCK, values.get(2));
  }

  private static boolean fitsTtl(List<String> reply, Point point) {
    long ttlMillis = integerOf(reply);
    if (ttlMillis < 0) {
      return ttlMillis == -2 && point.mayFind(LOCK, SharedState.NIL);
    }
    long baseMillis = point.state().deadlineMillis(LOCK) - ttlMillis;
    return point.mayFind(LOCK, point.state().value(LOCK))
        && point.fromMillis() - TTL_BASE_AGE_MILLIS <= baseMillis
        && baseMillis <= point.toMillis();
  }

  private static boolean fitsScan(List<String> reply, Point point) {
    return reply.stream()
        .filter(word -> word.startsWith(ADDED))
        .collect(Collectors.toSet())
        .equals(point.state().keys(ADDED));
  }

  /** As in Redis, an expired key counts until it is swept. */
  private static boolean fitsSize(List<String> reply, Point point) {
    Set<String> keys = point.state().keys(PREFIX);
    long liveCount = keys.stream().filter(key -> !point.mayFind(key, SharedState.NIL)).count();
    return liveCount <= integerOf(reply) && integerOf(reply) <= keys.size();
  }

  private static boolean fitsPin(List<String> reply, Point point) {
    return point.state().values().containsKey(PIN)
        ? finds(PIN).fits(reply, point)
        : reply.get(0).equals("-ERR");
  }

  /** EXEC runs only if the key still has the value that was read, and aborts only after a write. */
  private static boolean fitsWatch(List<String> reply, Point point) {
    return last(reply).equals("*-1")
        ? !point.oldest().value(A).equals(point.state().value(A))
        : last(reply).equals(":0") && point.mayFind(A, valueOf(reply));
  }
}
