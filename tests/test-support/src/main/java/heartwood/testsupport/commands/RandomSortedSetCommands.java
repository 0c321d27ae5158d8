package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;

/**
 * Commands on sorted sets, drawn from a seed, whose reply depends neither on a clock nor on chance.
 * One key grows to some hundred members; in one, all have the same score.
 */
public final class RandomSortedSetCommands extends RandomFamily {
  private static final String ALL = "10000"; // more than a sorted set has
  private static final String LARGE = "large";
  private static final String EVEN = "even";

  public RandomSortedSetCommands(RandomCommands commands) {
    super(commands);
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(40)) {
          case 0, 1, 2 -> line("ZADD", key(), score(), member(), score(), member());
          case 3 -> zaddMany();
          case 4 -> line("ZADD", key(), oneOf("NX", "XX", "GT", "LT", "CH"), score(), member());
          case 5 -> line("ZADD", key(), oneOf("NX", "XX", "GT", "LT"), "INCR", score(), member());
          case 6 -> line("ZINCRBY", key(), score(), member());
          case 7, 8 -> line("ZREM", key(), member(), member());
          case 9 -> line("ZMSCORE", key(), member(), member());
          case 10 -> line("ZCARD", key());
          case 11, 12 -> line(oneOf("ZRANK", "ZREVRANK"), key(), member());
          case 13, 14 -> line("ZCOUNT", key(), bound(), bound());
          case 15, 16 -> line(oneOf("ZRANGE", "ZREVRANGE"), key(), rank(), rank(), "WITHSCORES");
          case 17 -> line("ZRANGE", key(), bound(), bound(), "BYSCORE", oneOf("REV", "WITHSCORES"));
          case 18, 19 ->
              line(byScore(), key(), bound(), bound(), "LIMIT", offset(), oneOf("3", "-1"));
          case 20 -> line("ZRANGESTORE", key(), key(), rank(), rank());
          case 21 -> line("ZRANGESTORE", key(), key(), bound(), bound(), "BYSCORE");
          case 22 -> line("ZREMRANGEBYRANK", key(), rank(), rank());
          case 23 -> line("ZREMRANGEBYSCORE", key(), score(), score());
          case 24 -> line(oneOf("ZPOPMIN", "ZPOPMAX"), key(), oneOf("0", "1", "2"));
          case 25 ->
              line("ZMPOP", "2", key(), key(), oneOf("MIN", "MAX"), "COUNT", oneOf("1", "4"));
          case 26 -> line(oneOf("ZUNION", "ZINTER", "ZDIFF"), "2", key(), key(), "WITHSCORES");
          case 27 -> line(weighted(), key(), "2", key(), key(), "WEIGHTS", "2", "0.5");
          case 28 -> line(weighted(), key(), "2", key(), key(), "AGGREGATE", oneOf("MIN", "MAX"));
          case 29 -> line("ZDIFFSTORE", key(), "2", key(), key());
          case 30 -> line("ZINTERCARD", "2", key(), key(), "LIMIT", oneOf("0", "2"));
          case 31 -> line("ZSCAN", key(), "0", "COUNT", ALL, "MATCH", oneOf("*", "m?"));
          case 32 -> line("SADD", key(), member(), member());
          case 33, 34 -> line("ZADD", EVEN, "0", member(), "0", member(), "0", member());
          case 35 -> line("ZRANGEBYLEX", EVEN, end(), end(), "LIMIT", offset(), oneOf("3", "-1"));
          case 36 -> line("ZREVRANGEBYLEX", EVEN, end(), end());
          case 37 -> line("ZLEXCOUNT", EVEN, end(), end());
          case 38 -> line("ZREMRANGEBYLEX", EVEN, end(), end());
          default -> line(oneOf("ZRANK", "ZREVRANK"), EVEN, member());
        });
  }

  private String[] zaddMany() {
    List<String> words = new ArrayList<>(List.of("ZADD", LARGE));
    for (int i = 0; i < 50; i++) {
      words.add(score());
      words.add(member());
    }
    return words.toArray(new String[0]);
  }

  private String byScore() {
    return oneOf("ZRANGEBYSCORE", "ZREVRANGEBYSCORE");
  }

  private String weighted() {
    return oneOf("ZUNIONSTORE", "ZINTERSTORE");
  }

  public String key() {
    return random.nextInt(3) == 0 ? LARGE : commands.key();
  }

  private String score() {
    return random.nextInt(20) == 0
        ? oneOf("inf", "-inf", "1e3", "0.25")
        : Integer.toString(random.nextInt(40) - 10);
  }

  private String bound() {
    return (random.nextInt(3) == 0 ? "(" : "") + score();
  }

  private String rank() {
    return Integer.toString(random.nextInt(random.nextBoolean() ? 10 : 600) - 4);
  }

  private String offset() {
    return oneOf("0", "1", "5", "70", "200");
  }

  /** Long members share their first 400 bytes, so their raw keys are not in order. */
  private String member() {
    int number = random.nextInt(20);
    if (number < 6) {
      return "m" + number;
    }
    return number < 9
        ? "x".repeat(399 + random.nextInt(4)) + oneOf("", "\0", "a", "b", "xx")
        : "n" + random.nextInt(600);
  }

  private String end() {
    return random.nextInt(5) == 0 ? oneOf("-", "+") : oneOf("[", "(") + member();
  }
}
