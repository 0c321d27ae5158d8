package heartwood.engine.command.script;

import java.util.Random;

/**
 * A small script from a seed: it calls commands on a few keys, handles their replies and returns
 * something. It leaves out what Redis does not fix, such as the order of a hash, and tables that
 * hold themselves.
 */
final class RandomScript {
  private final Random random;

  RandomScript(long seed) {
    this.random = new Random(seed);
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** The next script. */
  String next() {
    StringBuilder text = new StringBuilder("local a, b, t = 1, 'x', {}\n");
    if (random.nextInt(4) == 0) {
      text.append("redis.setresp(3)\n");
    }
    for (int i = random.nextInt(5); i >= 0; i--) {
      text.append(statement()).append('\n');
    }
    return text.append("return ").append(random.nextInt(4) == 0 ? "t" : value(2)).toString();
  }

  private String statement() {
    return switch (random.nextInt(8)) {
      case 0 -> "a = " + value(1);
      case 1 -> "b = " + value(1);
      case 2 -> "t[#t + 1] = " + value(1);
      case 3 -> "if a == b then t = {" + value(1) + "} else b = " + command() + " end";
      case 4 -> "for i = 1, 3 do a = " + command() + " end";
      case 5 -> "local ok, e = pcall(redis.call, " + words() + ") a = ok b = e";
      case 6 -> "redis.call('SELECT', " + oneOf("0", "1", "'x'") + ")";
      default -> command();
    };
  }

  private String value(int depth) {
    return switch (random.nextInt(depth > 0 ? 12 : 6)) {
      case 0 -> "a";
      case 1 -> "b";
      case 2 -> oneOf("1", "2.5", "-7", "'text'", "''", "true", "false", "nil", "1e10", "0.25");
      case 3 -> oneOf("KEYS[1]", "ARGV[1]", "ARGV[9]", "#KEYS", "#t");
      case 4 -> "type(" + (random.nextBoolean() ? "a" : "b") + ")";
      case 5, 6 -> "redis.p" + command().substring(6);
      case 7 -> "{" + value(depth - 1) + ", " + value(depth - 1) + ", " + value(depth - 1) + "}";
      case 8 -> "{ok=" + value(depth - 1) + "}";
      case 9 -> "{err=" + value(depth - 1) + "}";
      case 10 -> "redis." + oneOf("status", "error") + "_reply(" + value(depth - 1) + ")";
      default -> "{double=" + value(0) + "}";
    };
  }

  private String command() {
    return "redis.call(" + words() + ")";
  }

  private String words() {
    String key = oneOf("KEYS[1]", "KEYS[2]", "'k3'");
    String argument = oneOf("a", "b", "1", "'v'", "ARGV[1]", "ARGV[2]", "0.5", "12345678901");
    return switch (random.nextInt(16)) {
      case 0 -> "'GET', " + key;
      case 1, 2 -> "'SET', " + key + ", " + argument;
      case 3 -> "'INCR', " + key;
      case 4 -> "'INCRBYFLOAT', " + key + ", " + argument;
      case 5 -> "'HSET', " + key + ", 'f', " + argument;
      case 6 -> "'HGETALL', " + key;
      case 7 -> "'HMGET', " + key + ", 'f', 'g'";
      case 8 -> "'DEL', " + key;
      case 9 -> "'MGET', 'k1', 'k2', 'k3'";
      case 10 -> "'APPEND', " + key + ", " + argument;
      case 11 -> "'TYPE', " + key;
      case 12 -> "'SET', " + key + ", " + argument + ", " + oneOf("'NX'", "'XX'", "'GET'", "'?'");
      case 13 -> "'GETRANGE', " + key + ", 0, " + argument;
      case 14 -> "'EXISTS', " + key + ", " + argument;
      default -> oneOf("'PING'", "'nope'", "'GET'", "'EVAL', 'return 1', 0", "'ECHO', b", "a");
    };
  }
}
