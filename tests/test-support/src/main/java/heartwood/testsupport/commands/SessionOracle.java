package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Plays a bad deploy on sessions that slide, end and expire, and judges the undos after it. It
 * knows what ONEXPIRED promises, and none of its rules. Not thread-safe.
 *
 * <p>Time passes in steps of ten minutes, and each TTL ends halfway between two steps.
 */
@NullMarked
public final class SessionOracle {
  public static final String NIL = "nil";
  private static final int STEP_SECONDS = 600;

  /** The server under test. */
  public interface Server {
    /** Returns the reply without quotes: a word, a number, {@link #NIL}, or an array of one. */
    String call(String client, String line);

    void pass(int seconds);

    long revision();
  }

  private enum Kind {
    STRING,
    HASH,
    /** A field with its own expiry, beside a field that stays. */
    FIELD,
    ONLY_FIELD
  }

  private final Server server;
  private final SplittableRandom random;
  private final List<Session> sessions;
  private final boolean hasAuthor;
  private final boolean merges;
  private final long toRevision;
  private final long untilRevision;
  private long nowSeconds;
  private int valueCount;

  /** Plays the incident. The server must have no keys. */
  public SessionOracle(Server server, long seed, int sessionCount) {
    this.server = server;
    random = new SplittableRandom(seed);
    hasAuthor = random.nextBoolean();
    merges = random.nextInt(3) > 0;
    sessions = IntStream.range(0, sessionCount).mapToObj(Session::new).toList();
    sessions.forEach(Session::logIn);
    toRevision = server.revision();
    for (int step = 0; step < 3; step++) {
      for (Session session : sessions) {
        if (random.nextInt(3) > 0) {
          session.damage();
        }
        if (hasAuthor) {
          session.use(); // Without an author, all writes of the interval count as damage.
        }
      }
      pass();
    }
    untilRevision = server.revision();
    for (int step = random.nextInt(5); step > 0; step--) {
      sessions.forEach(Session::use);
      pass();
    }
  }

  /** The options of REWIND for this incident. */
  public String options() {
    return "TO @%d UNTIL @%d ONCONFLICT %s%s"
        .formatted(
            toRevision, untilRevision, merges ? "merge" : "keep", hasAuthor ? " CLIENT bad" : "");
  }

  private void pass() {
    server.pass(STEP_SECONDS);
    nowSeconds += STEP_SECONDS;
  }

  /**
   * Runs an undo, and returns what became of each session.
   *
   * @param onExpired keep, delete or renew
   * @param undo returns the keys that it names as not repaired
   */
  public List<String> judge(String onExpired, Supplier<Set<String>> undo) {
    List<String> values = sessions.stream().map(Session::observe).toList();
    Set<String> named = undo.get();
    return IntStream.range(0, sessions.size())
        .mapToObj(i -> sessions.get(i).judge(onExpired, values.get(i), named))
        .toList();
  }

  private final class Session {
    private final String key;
    private final Kind kind;
    private final List<String> log = new ArrayList<>();

    /** The good values whose user has logged out. */
    private final Set<String> ended = new HashSet<>();

    private String goodValue = NIL;

    /** The end of the good value's TTL, by the good writes that came before the damage. */
    private long oldExpirySeconds;

    /** The end of the TTL, if a good write has set it since the last damage; otherwise 0. */
    private long slidExpirySeconds;

    /** The end of the TTL by the newest good write, also one after the damage. */
    private long goodExpirySeconds;

    /** The latest end that a good write has set, from the last one before the damage on. */
    private long promisedSeconds;

    private boolean isDamaged;
    private boolean wasAbsent;
    private boolean isSlid;
    private boolean isRewritten;

    Session(int number) {
      kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
      key = "session:" + number;
      if (kind == Kind.FIELD) {
        write("good", "HSET " + key + " other stays");
      }
    }

    void logIn() {
      goodValue = "good" + valueCount++;
      int ttl = drawTtl();
      set("good", goodValue);
      expire("good", ttl);
      oldExpirySeconds = nowSeconds + ttl;
      goodExpirySeconds = oldExpirySeconds;
      promisedSeconds = oldExpirySeconds;
      isDamaged = false;
    }

    void damage() {
      observe();
      int choice = random.nextInt(12);
      boolean isWrite = choice > 1 || !read().equals(NIL);
      if (choice == 0) {
        delete("bad");
      } else if (choice == 1) {
        expire("bad", drawTtl());
      } else {
        set("bad", "bad" + valueCount++);
        if (choice > 5) {
          expire("bad", drawTtl());
        }
      }
      isDamaged |= isWrite;
      slidExpirySeconds = 0;
      observe();
    }

    void use() {
      boolean exists = !observe().equals(NIL);
      int choice = random.nextInt(16);
      if (choice == 0) {
        delete("good");
        ended.add(goodValue);
        isRewritten = true;
      } else if (choice == 1) {
        logIn();
        isRewritten = true;
      } else if (choice > 8 && exists) {
        int ttl = drawTtl();
        expire("good", ttl);
        isSlid |= isDamaged;
        slidExpirySeconds = nowSeconds + ttl;
        goodExpirySeconds = slidExpirySeconds;
        promisedSeconds = Math.max(isDamaged ? promisedSeconds : 0, slidExpirySeconds);
        oldExpirySeconds = isDamaged ? oldExpirySeconds : slidExpirySeconds;
      }
    }

    String observe() {
      String value = read();
      wasAbsent |= value.equals(NIL);
      return value;
    }

    String judge(String onExpired, String before, Set<String> named) {
      String value = read();
      log.add("undo with " + onExpired + ": " + before + " -> " + value);
      boolean isOver = oldExpirySeconds < nowSeconds;
      boolean isField = kind == Kind.FIELD || kind == Kind.ONLY_FIELD;
      require(!value.startsWith("bad") || named.contains(key), "a bad value is not named");
      // The guarantees except a logout that found no key, while the old value has not expired.
      require(
          !ended.contains(value) || value.equals(before) || value.equals(NIL) || !isOver || isSlid,
          "an ended session is back");
      require(
          !before.equals(NIL) || value.equals(NIL) || !isOver || isSlid || isRewritten,
          "an absent session is back");
      require(isDamaged || before.equals(NIL) || value.equals(before), "a good value is lost");
      boolean isCutShort = goodExpirySeconds < Math.min(promisedSeconds, nowSeconds);
      require(
          !isCutShort || !isOver || !value.equals(goodValue) || value.equals(before),
          "a session that was cut short is back");
      if (isDamaged && !isRewritten && !wasAbsent && !isCutShort) {
        if (onExpired.equals("renew") && (merges || !isField || !isSlid)) {
          require(value.equals(goodValue) && !named.contains(key), "not renewed");
          long ttl = Long.parseLong(call(isField ? "HTTL %s FIELDS 1 f" : "TTL %s"));
          long slidTtl = slidExpirySeconds - nowSeconds;
          require(ttl > 0, "no TTL");
          require(slidTtl <= 0 || Math.abs(ttl - slidTtl) < STEP_SECONDS / 2, "TTL is " + ttl);
          // An undo that finds the right value and TTL leaves no trace, so a later one may delete.
          isDamaged = value.equals(before);
          isRewritten = isDamaged;
          return isOver ? "renewed" : "restored";
        } else if (onExpired.equals("delete") && isOver && !isSlid) {
          require(value.equals(NIL), "not deleted");
          return "deleted";
        }
      }
      return value.startsWith("bad") ? "named" : ended.contains(goodValue) ? "ended" : "other";
    }

    private void require(boolean condition, String fault) {
      if (!condition) {
        throw new AssertionError("%s: %s after %s: %s".formatted(fault, kind, options(), log));
      }
    }

    private int drawTtl() {
      return STEP_SECONDS / 2 + STEP_SECONDS * (1 + random.nextInt(5));
    }

    private void set(String client, String value) {
      write(client, (kind == Kind.STRING ? "SET %s %s" : "HSET %s f %s").formatted(key, value));
    }

    private void expire(String client, int ttl) {
      boolean isKey = kind == Kind.STRING || kind == Kind.HASH;
      write(client, (isKey ? "EXPIRE %s %d" : "HEXPIRE %s %d FIELDS 1 f").formatted(key, ttl));
    }

    private void delete(String client) {
      write(client, kind == Kind.FIELD ? "HDEL " + key + " f" : "DEL " + key);
    }

    private String read() {
      return call(kind == Kind.STRING ? "GET %s" : "HGET %s f");
    }

    private String call(String command) {
      return server.call("good", command.replace("%s", key)).replaceAll("[\\[\\]]", "");
    }

    private void write(String client, String line) {
      server.call(client, line);
      log.add(nowSeconds + " s, " + client + ": " + line);
    }
  }
}
