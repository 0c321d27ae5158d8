package heartwood.testsupport.commands;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Writes of strings that depend on a value, a digest or a bound, drawn from a seed. */
public final class RandomConditionalWrites extends RandomFamily {
  private static final String LONG_VALUE = "x".repeat(70_000);

  /** The digests of "v", of "12" and of the empty string, and what is no digest. */
  private static final String[] DIGESTS = {
    "f7042be43fb80714", "7ECD2E572C949F74", "2d06800538d394c2", "zzzzzzzzzzzzzzzz", "f704"
  };

  private final Predicate<String> features;

  /**
   * @param features see {@link CommandFamily#commands}
   */
  public RandomConditionalWrites(RandomCommands commands, Predicate<String> features) {
    super(commands);
    this.features = features;
  }

  public byte[][] next() {
    String[] words = text().split(" ", -1);
    if (!features.test(words[0])) {
      return next();
    }
    // A mistake could make a time that has passed. Servers differ in when they delete that key.
    // Valkey has other errors for MSETEX. Redis answers twice to a bad digest with GET.
    boolean mayBeWrong =
        !List.of(words).contains("PXAT")
            && !List.of(words).contains("GET")
            && (features.test("DELEX") || !words[0].equals("MSETEX"));
    return RandomCommands.bytes(mayBeWrong ? commands.maybeMistaken(words) : words);
  }

  private String text() {
    return switch (random.nextInt(16)) {
      case 0, 1 -> "SET " + key() + " " + value();
      case 2, 3, 4 -> set();
      case 5 -> "DELEX " + key() + oneOf("", comparison(), comparison());
      case 6 -> "DELIFEQ " + key() + " " + value();
      case 7 -> "DIGEST " + key();
      case 8 ->
          String.join(" ", "MSETEX 2", key(), value(), key(), value())
              + oneOf("", " NX", " XX")
              + oneOf(expiry(), " KEEPTTL", " EX 0");
      case 9 -> oneOf("GET ", "PEXPIRETIME ") + key();
      case 10, 11, 12 -> increx("BYINT", this::integer);
      default -> increx("BYFLOAT", this::decimal);
    };
  }

  private String set() {
    String condition = comparison();
    if (!features.test("SET " + condition.split(" ", -1)[1])) {
      condition = oneOf(" NX", " XX");
    }
    String get = condition.endsWith("f704") ? "" : oneOf("", " GET");
    return "SET " + key() + " " + value() + condition + get + oneOf(expiry(), " KEEPTTL");
  }

  private String comparison() {
    return oneOf(
        oneOf(" IFEQ ", " IFEQ ", " IFNE ") + value(),
        oneOf(" IFDEQ ", " IFDNE ") + oneOf(DIGESTS));
  }

  private String increx(String by, Supplier<String> number) {
    return "INCREX "
        + key()
        + (random.nextInt(8) == 0 ? "" : " " + by + " " + number.get())
        + oneOf("", "", " LBOUND " + number.get())
        + oneOf("", "", " UBOUND " + number.get())
        + oneOf("", " SATURATE")
        + oneOf(expiry(), expiry() + oneOf("", " ENX"), " PERSIST");
  }

  private String integer() {
    String small = Integer.toString(random.nextInt(60) - 30);
    return oneOf(small, small, small, "9223372036854775807", "-9223372036854775808");
  }

  private String decimal() {
    return oneOf(integer(), "0.1", "-2.5", "1e-7", "1e30", "inf", "-inf");
  }

  private String expiry() {
    return oneOf("", "", " PXAT 3317711742000" + random.nextInt(3));
  }

  private String value() {
    return random.nextInt(60) == 0 ? LONG_VALUE + oneOf("a", "b") : oneOf("v", "12", "", integer());
  }

  public String key() {
    return random.nextInt(6) == 0 ? commands.key() : "lock" + random.nextInt(3);
  }
}
