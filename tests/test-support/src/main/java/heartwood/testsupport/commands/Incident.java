package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Random writes of a good and a bad client to keys of one type. Not thread-safe. */
public final class Incident {
  public static final long START_MILLIS = 1_700_000_001_000L;
  public static final long END_MILLIS = START_MILLIS + 1000;

  /** The command may read or write any unit of its keys. */
  public static final String ANY = "*";

  /** The unit that is the expiry of a key. */
  public static final String EXPIRY = "expiry nil";

  private static final List<String> KEYS = List.of("k0", "k1", "k2");

  /** A command with fixed times and ids, and the units that it names. */
  public record Command(String line, String... units) {
    public List<String> words() {
      return List.of(line.split(" ", -1));
    }

    public List<String> keys() {
      return line.equals("FLUSHDB")
          ? KEYS
          : words().stream().filter(word -> word.startsWith("k")).distinct().toList();
    }

    public boolean isMove() {
      return line.matches("(RENAME|LMOVE|SMOVE) .*");
    }

    /** The key that gets a value from the other keys, or null. */
    public @Nullable String target() {
      if (line.matches("[SZ]UNIONSTORE .*")) {
        return words().get(1);
      }
      return isMove() || line.startsWith("COPY") ? words().get(2) : null;
    }
  }

  /** One revision. Those before {@link #START_MILLIS} create the data. */
  public record Write(long millis, boolean isBad, boolean isScript, List<Command> commands) {
    @Override
    public String toString() {
      String lines =
          commands.stream().limit(8).map(Command::line).collect(Collectors.joining("; "));
      String who = millis < START_MILLIS ? "before" : isBad ? "bad" : "good";
      return millis + " " + who + (isScript ? " script: " : ": ") + lines;
    }
  }

  private final String type;
  private final long seed;
  private final SplittableRandom random;
  private long millis = START_MILLIS - 500;
  private int serial;

  public Incident(String type, long seed) {
    this.type = type;
    this.seed = seed;
    random = new SplittableRandom(seed * 31 + type.hashCode());
  }

  public List<Write> writes() {
    List<Write> writes = new ArrayList<>();
    boolean isWide = seed % 100 == 0;
    for (String key : isWide ? KEYS.subList(0, 1) : KEYS) {
      for (int i = random.nextInt(4); i > 0; i--) {
        writes.add(write(false, List.of(add(key))));
      }
    }
    millis = START_MILLIS;
    for (int i = 2 + random.nextInt(isWide ? 4 : 14); i > 0; i--) {
      int count = random.nextInt(4) == 0 ? 2 + random.nextInt(2) : 1;
      Stream<Command> commands = Stream.generate(() -> isWide ? change("k0") : any());
      writes.add(write(random.nextBoolean(), commands.limit(count).toList()));
    }
    return isWide ? writes.stream().map(Incident::onAThousandKeys).toList() : writes;
  }

  private Write write(boolean isBad, List<Command> commands) {
    Write write = new Write(millis, isBad, random.nextInt(6) == 0, commands);
    millis += 10;
    return write;
  }

  private static Write onAThousandKeys(Write write) {
    List<Command> commands = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      for (Command each : write.commands) {
        commands.add(new Command(each.line.replace("k0", "k" + i), each.units));
      }
    }
    return new Write(write.millis, write.isBad, write.isScript, commands);
  }

  /** A command that uses no other key. Its amounts often cancel, and its values return. */
  public Command onOneKey(String key, long atMillis) {
    millis = atMillis;
    String step = pick("1", "-1");
    boolean isOnOneUnit = seed % 3 == 1 && List.of("hash", "set", "zset").contains(type);
    if (isOnOneUnit && random.nextInt(3) > 0) {
      return switch (type) {
        case "hash" ->
            on("field", pick("HSET " + key + " a " + digit(), "HDEL " + key + " a"), "a");
        case "set" -> on("member", pick("SADD ", "SREM ") + key + " a", "a");
        default -> on("member", pick("ZADD " + key + " " + digit(), "ZREM " + key) + " a", "a");
      };
    }
    return switch (isOnOneUnit ? 1 + random.nextInt(2) : random.nextInt(12)) {
      case 0 -> whole("DEL " + key);
      case 1 -> new Command("PEXPIREAT " + key + " " + expiry(), EXPIRY);
      case 2 -> new Command("PERSIST " + key, EXPIRY);
      case 3, 4, 5, 6 ->
          switch (type) {
            case "string" -> whole("INCRBY " + key + " " + step);
            case "hash" -> on("field", "HINCRBY " + key + " a " + step, "a");
            case "zset" -> on("member", "ZINCRBY " + key + " " + step + " a", "a");
            case "json" -> on("member", "JSON.NUMINCRBY " + key + " $.a " + step, "$.a");
            default -> change(key);
          };
      default -> change(key);
    };
  }

  private Command any() {
    int first = random.nextInt(3) * random.nextInt(2);
    String key = KEYS.get(first);
    String both = key + " " + KEYS.get((first + 1 + random.nextInt(2)) % 3);
    return switch (random.nextInt(32)) {
      case 0, 1 -> whole("DEL " + key);
      case 2 -> whole("RENAME " + both);
      case 3 -> whole(pick("FLUSHDB", "COPY " + both + " REPLACE", "SET " + key + " 1"));
      case 4, 5 -> new Command("PEXPIREAT " + key + " " + expiry() + pick("", "", " GT"), EXPIRY);
      case 6 -> new Command("PERSIST " + key, EXPIRY);
      case 7, 8, 9, 10 ->
          switch (type) {
            case "list" -> whole("LMOVE " + both + " LEFT RIGHT");
            case "set" ->
                whole(pick("SMOVE " + both + " " + name(), "SUNIONSTORE " + key + " " + both));
            case "zset" -> whole("ZUNIONSTORE " + key + " 2 " + both);
            default -> add(key);
          };
      default -> change(key);
    };
  }

  private Command add(String key) {
    String name = name();
    String other = name();
    return switch (type) {
      case "string" -> whole("SET " + key + " " + value());
      case "list" -> whole("RPUSH " + key + " job" + serial++ + padding());
      case "hash" ->
          on(
              "field",
              "HSET %s %s %s %s %s".formatted(key, name, value(), other, value()),
              name,
              other);
      case "set" -> on("member", "SADD %s %s %s".formatted(key, name, other), name, other);
      case "zset" ->
          on(
              "member",
              "ZADD %s %s %s %s %s".formatted(key, digit(), name, digit(), other),
              name,
              other);
      case "stream" -> {
        String id = millis + "-" + serial++;
        yield random.nextInt(3) == 0
            ? on("group", "XGROUP CREATE " + key + " g " + pick("0", "$") + " MKSTREAM", "g")
            : on("entry", "XADD " + key + " " + id + " f " + value(), id);
      }
      default ->
          whole(
              "JSON.SET %s $ {\"a\":%s,\"l\":[],\"o\":{\"b\":1},\"s\":\"%s\"}"
                  .formatted(key, digit(), value()));
    };
  }

  private Command change(String key) {
    if (random.nextInt(type.equals("json") ? 8 : 3) == 0) {
      return add(key);
    }
    String name = name();
    String step = pick("1", "-1");
    String id = START_MILLIS - 500 + 10L * random.nextInt(3) + "-" + random.nextInt(3);
    String path = pick("$.a", "$.b", "$.o.b", "$.o.c");
    Command command =
        switch (type) {
          case "string" ->
              whole(
                  pick(
                      "INCR K",
                      "DECR K",
                      "APPEND K 0",
                      "GETDEL K",
                      "SETRANGE K 0 2",
                      "SET K " + digit() + pick(" KEEPTTL", " NX", " XX", " PXAT " + expiry())));
          case "list" ->
              whole(
                  pick(
                      "LPOP K",
                      "LPOP K",
                      "RPOP K 2",
                      "LTRIM K 0 0",
                      "LSET K 0 job" + serial++,
                      "LPUSHX K job" + serial++));
          case "hash" ->
              on(
                  "field",
                  pick(
                      "HINCRBY K " + name + " " + step,
                      "HDEL K " + name,
                      "HSETNX K " + name + " 1",
                      "HPEXPIREAT K " + expiry() + " FIELDS 1 " + name),
                  name);
          case "set" ->
              pick(
                  on("member", "SREM K " + name, name),
                  on("member", "SREM K a b", "a", "b"),
                  on("member", "SADD K " + name, name),
                  whole("SPOP K 9"));
          case "zset" ->
              random.nextInt(4) == 0
                  ? whole(pick("ZPOPMIN K", "ZREMRANGEBYSCORE K 0 1"))
                  : on(
                      "member",
                      pick(
                              "ZINCRBY K " + step,
                              "ZREM K",
                              "ZADD K " + pick("GT ", "NX ", "XX ") + digit())
                          + " "
                          + name,
                      name);
          case "stream" ->
              pick(
                  on("entry", "XDEL K " + id, id),
                  on("group", "XREADGROUP GROUP g c COUNT 1 STREAMS K >", "g"),
                  on(
                      "group",
                      pick("XACK K g " + id, "XGROUP SETID K g 0", "XGROUP DESTROY K g"),
                      "g"),
                  whole(
                      pick(
                          "XTRIM K MAXLEN 1",
                          "XTRIM K MAXLEN 0",
                          "XSETID K " + (END_MILLIS + serial++))));
          default ->
              random.nextInt(4) == 0
                  ? pick(
                      on("member", pick("JSON.ARRAPPEND K $.l 1", "JSON.ARRPOP K $.l"), "$.l", "$"),
                      whole(pick("JSON.DEL K $.o", "JSON.SET K $.o {}")))
                  : on(
                      "member",
                      pick(
                          "JSON.SET K " + path + " " + digit(),
                          "JSON.NUMINCRBY K " + path + " " + step,
                          "JSON.DEL K " + path),
                      path,
                      path.substring(0, path.lastIndexOf('.')),
                      "$");
        };
    return new Command(command.line.replaceFirst(" K\\b", " " + key), command.units);
  }

  private static Command whole(String line) {
    return new Command(line, ANY);
  }

  private static Command on(String kind, String line, String... names) {
    return new Command(
        line, Stream.of(names).map(name -> kind + " \"" + name + "\"").toArray(String[]::new));
  }

  /** In every other seed, long names and values move keys from the packed layout into rows. */
  private String padding() {
    return seed % 2 == 0 && random.nextInt(3) == 0 ? "x".repeat(seed % 100 == 0 ? 300 : 9000) : "";
  }

  private String name() {
    return pick("a", "b", "c", seed % 2 == 0 ? "d" + "x".repeat(300) : "d");
  }

  private String value() {
    return digit() + padding();
  }

  private String digit() {
    return pick("0", "1", "2");
  }

  private long expiry() {
    return random.nextInt(4) == 0 ? millis + 25 : END_MILLIS + 1 + random.nextInt(3);
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
