package heartwood.testsupport.commands;

/** Commands on sets, drawn from a seed, whose reply depends neither on a clock nor on chance. */
public final class RandomSetCommands extends RandomFamily {
  private static final String ALL = "1000"; // more than a set has

  public RandomSetCommands(RandomCommands commands) {
    super(commands);
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(24)) {
          case 0, 1, 2, 3 -> line("SADD", key(), member(), member(), member());
          case 4, 5 -> line("SREM", key(), member(), member());
          case 6 -> line("SCARD", key());
          case 7 -> line("SISMEMBER", key(), member());
          case 8 -> line("SMISMEMBER", key(), member(), member());
          case 9 -> line("SMEMBERS", key());
          case 10, 11 -> line("SMOVE", key(), key(), member());
          case 12 -> line(combination(), key(), key());
          case 13 -> line(combination(), key(), key(), key());
          case 14, 15, 16 -> line(combination() + "STORE", key(), key(), key());
          case 17 -> line("SINTERCARD", "2", key(), key(), "LIMIT", oneOf("0", "1", "2"));
          case 18 -> line("SPOP", key(), oneOf("0", ALL));
          case 19 -> line("SSCAN", key(), "0", "COUNT", ALL, "MATCH", oneOf("*", "m?"));
          case 20 -> line("COPY", key(), key(), "REPLACE");
          case 21 -> line("RENAME", key(), key());
          case 22 -> line("TYPE", key());
          default -> line("SCAN", "0", "COUNT", ALL, "TYPE", "set");
        });
  }

  private String combination() {
    return oneOf("SUNION", "SINTER", "SDIFF");
  }

  private String key() {
    return commands.key();
  }

  private String member() {
    int number = random.nextInt(14);
    return switch (number) {
      case 11 -> "";
      case 12 -> "x".repeat(450);
      case 13 -> "x".repeat(450) + "\0";
      default -> number % 2 == 0 ? Integer.toString(number) : "m" + number;
    };
  }
}
