package heartwood.testsupport.commands;

import java.util.function.Predicate;

/** Commands on bits, drawn from a seed. The strings are inline, in chunks, and sparse. */
public final class RandomBits extends RandomFamily {
  private final Predicate<String> features;

  /**
   * @param features see {@link CommandFamily#commands}
   */
  public RandomBits(RandomCommands commands, Predicate<String> features) {
    super(commands);
    this.features = features;
  }

  public byte[][] next() {
    String[] words = text().split(" ", -1);
    // Redis 7.0 looks at the key before it checks the range of BITCOUNT and BITPOS.
    // Valkey takes BITCOUNT without an end.
    boolean isCheckedAlike = features.test("DELEX") || !words[0].matches("BITCOUNT|BITPOS");
    return RandomCommands.bytes(isCheckedAlike ? commands.maybeMistaken(words) : words);
  }

  private String text() {
    return switch (random.nextInt(20)) {
      case 0, 1 -> "SETBIT " + key() + " " + offset() + " " + oneOf("0", "1", "1");
      case 2 -> "GETBIT " + key() + " " + offset();
      case 3, 4 -> "BITCOUNT " + key() + oneOf("", " " + range(), " " + range() + unit());
      case 5, 6, 7, 8 ->
          "BITPOS "
              + key()
              + oneOf(" 0", " 1")
              + oneOf("", " " + position(), " " + range(), " " + range() + unit());
      case 9, 10, 11 -> bitop();
      case 12 -> "BITFIELD_RO " + key() + " GET " + field() + oneOf("", operation());
      case 13 -> "DEL " + key() + " " + key();
      case 14 -> "GETRANGE " + key() + " " + oneOf("0 40", "4000 4100", "-40 -1");
      default -> "BITFIELD " + key() + operation() + oneOf("", operation() + operation());
    };
  }

  private String bitop() {
    boolean isNewer = features.test("BITOP DIFF") && random.nextBoolean();
    String operation =
        isNewer ? oneOf("DIFF", "DIFF1", "ANDOR", "ONE") : oneOf("AND", "OR", "XOR", "NOT");
    StringBuilder line = new StringBuilder("BITOP " + operation + " " + key());
    int sources = operation.equals("NOT") ? 1 : 1 + random.nextInt(4);
    for (int i = 0; i < sources; i++) {
      line.append(' ').append(key());
    }
    return line.toString();
  }

  private String operation() {
    return oneOf("", "", " OVERFLOW WRAP", " OVERFLOW SAT", " OVERFLOW FAIL")
        + oneOf(
            " GET " + field(),
            " SET " + field() + " " + number(),
            " INCRBY " + field() + " " + oneOf(number(), number(), "-9223372036854775808"));
  }

  private String field() {
    String width = Integer.toString(1 + random.nextInt(64));
    return oneOf("i", "u")
        + oneOf("1", "8", "63", "64", width, width)
        + " "
        + oneOf(offset(), offset(), "#" + random.nextInt(5));
  }

  private String number() {
    long any = random.nextLong() >> (1 + random.nextInt(63));
    if (any > 1 << 16 && any < 1L << 32) {
      any = -any; // A mistake may turn it into an offset, and so make a huge string.
    }
    return oneOf("1", "-1", "9223372036854775807", Long.toString(any), Long.toString(any));
  }

  /** Mostly small, or near the end of an inline string, of a chunk or of a page. */
  private String offset() {
    int near = random.nextInt(130);
    return Integer.toString(
        switch (random.nextInt(30)) {
          case 0 -> 1024 * 8 - near;
          case 1 -> 4032 * 8 - near;
          case 2 -> random.nextInt(8) == 0 ? 2 * 64_512 * 8 - near : near;
          default -> near;
        });
  }

  private String range() {
    return position() + " " + position();
  }

  private String position() {
    return oneOf(offset(), Integer.toString(random.nextInt(30) - 15), "-1");
  }

  private String unit() {
    return oneOf(" BIT", " BYTE");
  }

  public String key() {
    return random.nextInt(6) == 0 ? commands.key() : "bits" + random.nextInt(5);
  }
}
