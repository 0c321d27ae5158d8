package heartwood.engine.command;

import heartwood.engine.command.spec.ArgumentDoc;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Random requests of a user who has the keys {@code app:…} and tries for the keys {@code b:…}, and
 * the commands that create both. Confined.
 */
public final class TenantRequests {
  /** The number of ways in which {@link #wrapped} sends a request. */
  public static final int WAYS = 8;

  /** Creates an index on the keys of each tenant. */
  public static final List<String> INDEXES =
      List.of(
          "FT.CREATE app:index PREFIX 1 app: SCHEMA 1 TAG",
          "FT.CREATE b:index PREFIX 1 b: SCHEMA 1 TAG");

  /** The name that requests give to a pin or a library. */
  public static final String NAME = "operator";

  /**
   * A key with one kind of value. K stands for the key, and V for a number.
   *
   * @param groups the groups of commands that suit it
   * @param removal takes the number out again
   */
  private record Kind(String groups, String write, String removal) {}

  /** The key with number n holds the n-th kind. */
  private static final List<Kind> KINDS =
      List.of(
          new Kind("string bitmap", "SET K V", "DEL K"),
          new Kind("hash search", "HSET K 1 V V 1", "HDEL K V"),
          new Kind("list", "RPUSH K V 1 V", "LREM K 0 V"),
          new Kind("set", "SADD K V 1", "SREM K V"),
          new Kind("sorted-set geo", "ZADD K V V V 1", "ZREM K V"),
          new Kind("stream", "XADD K 1-V 1 V", "DEL K"),
          new Kind("hyperloglog", "PFADD K V 1V", "DEL K"),
          new Kind("json", "JSON.SET K $ [1,V]", "JSON.DEL K $[1]"));

  private final Random random;
  private final RandomRequests requests;

  /** The number of the keys that suit the present command. */
  private int keyNumber;

  private int tokenCount;

  /** A moment at which the keys had their old values. */
  private String moment = "";

  public TenantRequests(long seed) {
    random = new Random(seed);
    requests = new RandomRequests(random, this::valueOf);
  }

  /** One command for each of the keys with a prefix. */
  public static List<String> forEachKey(String prefix, String command) {
    return KINDS.stream().map(kind -> filled(command, prefix, kind, "")).toList();
  }

  public static List<String> writes(String prefix, String number) {
    List<String> commands = new ArrayList<>();
    KINDS.forEach(kind -> commands.add(filled(kind.write(), prefix, kind, number)));
    commands.add("XGROUP CREATE " + prefix + "6 1 0");
    return commands;
  }

  /** After these commands, only the history has the number of {@link #writes}. */
  public static List<String> removals(String prefix, String number) {
    return KINDS.stream().map(kind -> filled(kind.removal(), prefix, kind, number)).toList();
  }

  private static String filled(String command, String prefix, Kind kind, String number) {
    return command.replace(" K", " " + prefix + (KINDS.indexOf(kind) + 1)).replace("V", number);
  }

  public void aimAt(String oldMoment) {
    moment = oldMoment;
  }

  public String next(CommandSpec command) {
    keyNumber = 1 + random.nextInt(KINDS.size());
    for (int i = 0; i < KINDS.size(); i++) {
      if (List.of(KINDS.get(i).groups().split(" ", -1)).contains(command.facts().group())) {
        keyNumber = i + 1;
      }
    }
    return String.join(" ", requests.next(command));
  }

  /** A request alone, or inside one of the commands that run another. */
  public List<String> wrapped(String request, int way, String user, long nowMillis) {
    String once = "ONCE " + nowMillis + "-" + ++tokenCount + " ";
    return switch (way % WAYS) {
      case 0 -> List.of(request);
      case 1 -> List.of("AT " + moment + " " + request);
      case 2 -> List.of("EVAL return(redis.call(unpack(ARGV))) 0 " + request);
      case 3 -> List.of("MULTI", request, "EXEC");
      case 4 -> List.of("CLIENT ASOF " + moment, request);
      case 5 -> List.of(once + request);
      case 6 -> List.of("MULTI", request, once + "EXEC");
      default -> List.of("AUTH " + user + "~" + moment + " x", request);
    };
  }

  private String valueOf(ArgumentDoc argument) {
    String key = (random.nextInt(4) == 0 ? "app:" : "b:") + keyNumber;
    if (argument.type() != ArgumentDoc.Type.STRING) {
      return argument.type() == ArgumentDoc.Type.PATTERN && random.nextBoolean() ? "*" : key;
    }
    return switch (argument.name()) {
      case "time", "from", "to" -> moment;
      case "script" -> "return(redis.call([[dump]],[[" + key + "]]))";
      case "start", "min" -> random.nextBoolean() ? "0" : "-";
      case "end", "stop", "max" -> random.nextBoolean() ? "99" : "+";
      case "name", "library-name", "username" -> NAME;
      case "setting" -> "history-max-versions-per-key";
      case "parameter" -> "history-exclude-pattern";
      case "path" -> random.nextBoolean() ? "$" : "$..*";
      case "index" -> key.replaceFirst("\\d", "index");
      case "option" -> "DIALECT 2";
      case "query" -> "*";
      case "server" -> "heartwood";
      case "host", "ip" -> "127.0.0.1";
      default -> random.nextInt(6) == 0 ? key : "1";
    };
  }
}
