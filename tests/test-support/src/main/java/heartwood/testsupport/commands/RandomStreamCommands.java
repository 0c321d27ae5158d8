package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;

/**
 * Commands on streams and consumer groups, drawn from a seed, whose reply depends neither on a
 * clock nor on chance. One key grows to some hundred entries. From another nothing is deleted, so
 * that all versions of Redis count alike what its groups have read.
 */
public final class RandomStreamCommands extends RandomFamily {
  private static final String LARGE = "long";
  private static final String STEADY = "steady";

  private int nextMillis = 1;

  public RandomStreamCommands(RandomCommands commands) {
    super(commands);
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(46)) {
          case 0, 1, 2, 3, 4, 5, 6 -> line("XADD", key(), newId(), "f", value());
          case 7 -> line("XADD", key(), "MAXLEN", oneOf("=", "~"), size(), newId(), "f", value());
          case 8 -> line("XADD", key(), "MINID", oldId(), newId(), "f", value(), "g", "");
          case 9 -> line("XADD", key(), "NOMKSTREAM", oldId(), "f", value());
          case 10 -> line("XTRIM", key(), "MAXLEN", oneOf("=", "~"), size());
          case 11 -> line("XTRIM", key(), "MAXLEN", "~", size(), "LIMIT", oneOf("0", "50", "150"));
          case 12 -> line("XTRIM", key(), "MINID", oldId());
          case 13, 14 -> line("XDEL", key(), oldId(), oldId(), oldId());
          case 15 -> line("XLEN", key());
          case 16, 17 -> line("XRANGE", key(), bound(), bound(), "COUNT", oneOf("0", "3", "-1"));
          case 18 -> line("XREVRANGE", key(), bound(), bound(), "COUNT", oneOf("1", "5"));
          case 19 -> line("XRANGE", key(), "-", "+");
          case 20 -> line("XREAD", "COUNT", "3", "STREAMS", key(), key(), oldId(), oldId());
          case 21 -> line("XSETID", key(), Integer.toString(nextMillis + 1));
          case 22 -> line("XINFO", "STREAM", key());
          case 23, 24 -> line("XGROUP", "CREATE", key(), group(), oneOf("0", "$", oldId()));
          case 25 -> line("XGROUP", "CREATE", key(), group(), "0", "MKSTREAM");
          case 26 -> line("XGROUP", "SETID", key(), group(), oneOf("0", "$", oldId()));
          case 27 -> line("XGROUP", oneOf("DESTROY", "CREATE"), key(), group());
          case 28 -> consumerCommand();
          case 29, 30, 31 -> readGroup(key(), ">");
          case 32 -> readGroup(key(), oldId());
          case 33 ->
              line("XREADGROUP", "GROUP", group(), consumer(), "NOACK", "STREAMS", key(), ">");
          case 34, 35 -> line("XACK", key(), group(), oldId(), oldId(), oldId(), oldId());
          case 36 -> line("XPENDING", key(), group());
          case 37 -> line("XPENDING", key(), group(), bound(), bound(), oneOf("2", "100"));
          case 38 -> line("XPENDING", key(), group(), "-", "+", "3", consumer());
          case 39 -> line("XCLAIM", key(), group(), consumer(), "0", oldId(), oldId());
          case 40 ->
              line("XCLAIM", key(), group(), consumer(), "0", oldId(), "FORCE", "RETRYCOUNT", "7");
          case 41 -> line("XCLAIM", key(), group(), consumer(), "0", oldId(), "JUSTID", "FORCE");
          case 42 -> line("XAUTOCLAIM", key(), group(), consumer(), "0", oldId(), "COUNT", "3");
          case 43 -> line("XAUTOCLAIM", key(), group(), consumer(), "0", "0", "JUSTID");
          case 44 -> readGroup(STEADY, oneOf(">", ">", oldId()));
          default -> steady();
        });
  }

  /** Before 7.2, Redis does not make a consumer that reads nothing. So this one never reads. */
  private String[] consumerCommand() {
    return random.nextBoolean()
        ? line("XGROUP", "CREATECONSUMER", key(), group(), "zoe")
        : line("XGROUP", "DELCONSUMER", key(), group(), oneOf("zoe", consumer()));
  }

  private String[] steady() {
    return switch (random.nextInt(6)) {
      case 0 -> line("XGROUP", "CREATE", STEADY, group(), "0", "MKSTREAM");
      case 1, 2 -> line("XINFO", "GROUPS", STEADY);
      case 3 -> line("XACK", STEADY, group(), oldId(), oldId());
      default -> line("XADD", STEADY, newId(), "f", value());
    };
  }

  private String[] readGroup(String key, String id) {
    List<String> words = new ArrayList<>(List.of("XREADGROUP", "GROUP", group(), consumer()));
    if (random.nextBoolean()) {
      words.addAll(List.of("COUNT", oneOf("1", "2", "9")));
    }
    words.addAll(List.of("STREAMS", key, id));
    return words.toArray(new String[0]);
  }

  public String key() {
    return switch (random.nextInt(5)) {
      case 0 -> commands.key();
      case 1 -> "stream";
      default -> LARGE;
    };
  }

  private String newId() {
    int millis = random.nextInt(3) == 0 ? nextMillis : ++nextMillis;
    return millis + (random.nextInt(4) == 0 ? "-" + random.nextInt(4) : "-*");
  }

  /** Mostly one of the last that were added. */
  private String oldId() {
    int back = random.nextInt(random.nextInt(4) == 0 ? 400 : 40);
    int millis = Math.max(0, nextMillis - back);
    return random.nextBoolean() ? Integer.toString(millis) : millis + "-" + random.nextInt(3);
  }

  private String bound() {
    return switch (random.nextInt(5)) {
      case 0 -> "-";
      case 1 -> "+";
      case 2 -> "(" + oldId();
      default -> oldId();
    };
  }

  private String size() {
    return oneOf("0", "5", "100", "150", "250", "300");
  }

  private String value() {
    return Integer.toString(random.nextInt(1000));
  }

  private String group() {
    return oneOf("g1", "g2");
  }

  private String consumer() {
    return oneOf("ann", "bob", "eve");
  }
}
