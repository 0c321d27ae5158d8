package heartwood.testsupport.commands;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Streams as work queues, drawn from a seed: releasing, claiming and deleting entries, and
 * idempotent producers. Idle times are 0 or longer than any run, so no reply depends on a clock.
 */
public final class RandomQueueCommands extends RandomFamily {
  private static final String FAR_MILLIS = "33177117420000";

  private final Predicate<String> features;
  private final Deque<String> planned = new ArrayDeque<>();
  private int lastId;

  /**
   * @param features see {@link CommandFamily#commands}
   */
  public RandomQueueCommands(RandomCommands commands, Predicate<String> features) {
    super(commands);
    this.features = features;
  }

  public byte[][] next() {
    if (!features.test("XNACK")) {
      return commands.timeless();
    }
    if (lastId == 0 || random.nextInt(1500) == 0) {
      planStart();
    }
    if (!planned.isEmpty()) {
      return RandomCommands.bytes(planned.remove().split(" ", -1));
    }
    String[] words = text().split(" ", -1);
    // Mistakes in the others would leave ids and times of the clock, or read a group's counters.
    boolean mayBeWrong = words[0].matches("XDELEX|XACKDEL|XNACK|XTRIM|XCFGSET");
    return RandomCommands.bytes(mayBeWrong ? commands.maybeMistaken(words) : words);
  }

  /** The last id of "orders" is in the future, so the ids that XADD makes do not show the clock. */
  private void planStart() {
    lastId = 1;
    planned.addAll(
        List.of(
            "DEL jobs orders",
            "XGROUP CREATE jobs g1 0 MKSTREAM",
            "XGROUP CREATE jobs g2 0",
            // Only the index of CLAIM knows the order of deliveries within one millisecond.
            "XREADGROUP GROUP g1 ann CLAIM 0 STREAMS jobs >",
            "XREADGROUP GROUP g2 ann CLAIM 0 STREAMS jobs >",
            "XADD orders " + FAR_MILLIS + " f v"));
  }

  private String text() {
    return switch (random.nextInt(30)) {
      case 0, 1, 2, 3, 4 -> "XADD jobs " + ++lastId + " f v";
      case 5 -> "XADD jobs" + policy() + trimming() + " " + ++lastId + " f v";
      case 6 -> "XTRIM jobs" + trimming() + policy();
      case 7, 8, 9 -> read("");
      case 10, 11, 12 -> read(" CLAIM " + oneOf("0", "99999999", "99999999"));
      case 13 -> "XDELEX " + key() + policy() + ids();
      case 14, 15 -> "XACKDEL " + key() + group() + policy() + ids();
      case 16, 17, 18 ->
          "XNACK "
              + key()
              + group()
              + oneOf(" SILENT", " FAIL", " FATAL")
              + ids()
              + oneOf("", "", " FORCE", " RETRYCOUNT 7");
      case 19 -> "XACK jobs" + group() + id() + id() + id() + id();
      case 20 ->
          "XPENDING jobs" + group() + oneOf("", " - + 50", " IDLE 99999999 - + 50", " - + 9 ann");
      case 21 -> "XCLAIM jobs" + group() + consumer() + oneOf(" 0", " 99999999") + id();
      case 22 -> "XAUTOCLAIM jobs" + group() + consumer() + " 99999999" + id() + " COUNT 2";
      case 23 -> oneOf("XRANGE jobs - +", "XINFO STREAM orders", "XGROUP DELCONSUMER jobs g1 bob");
      case 24 ->
          random.nextInt(8) == 0
              ? "XCFGSET orders IDMP-MAXSIZE " + oneOf("2", "3") + oneOf("", " IDMP-DURATION 86400")
              : "XREADGROUP GROUP" + group() + consumer() + " CLAIM 0 COUNT 2 STREAMS jobs" + id();
      case 25 -> "XCFGSET " + commands.key() + " IDMP-MAXSIZE " + oneOf("1", "10001");
      default ->
          "XADD orders MAXLEN 20"
              + idempotency()
              + oneOf(" * a 1 b 2", " * b 2 a 1", " * a 2", " 5 a 2");
    };
  }

  private String read(String claim) {
    return "XREADGROUP GROUP"
        + group()
        + consumer()
        + claim
        + oneOf(" COUNT 1", " COUNT 3", " COUNT 9")
        + oneOf("", "", "", " NOACK")
        + " STREAMS jobs >";
  }

  private String idempotency() {
    String producer = oneOf(" p1", " p2", " p3", " ");
    return oneOf(" IDMPAUTO" + producer, " IDMP" + producer + " i" + random.nextInt(5));
  }

  private String trimming() {
    String length = oneOf(" 10", " 40", " 150", " 400");
    return oneOf(
        " MAXLEN" + length, " MAXLEN ~" + length + oneOf("", " LIMIT 60"), " MINID" + id());
  }

  private String policy() {
    return oneOf("", " KEEPREF", " DELREF", " ACKED", " ACKED");
  }

  private String ids() {
    return oneOf(" IDS 1" + id(), " IDS 3" + id() + id() + id());
  }

  private String id() {
    return " " + Math.max(1, lastId + 1 - random.nextInt(random.nextBoolean() ? 8 : 60));
  }

  public String key() {
    return random.nextInt(12) == 0 ? commands.key() : "jobs";
  }

  private String group() {
    return oneOf(" g1", " g2");
  }

  private String consumer() {
    return oneOf(" ann", " bob");
  }
}
