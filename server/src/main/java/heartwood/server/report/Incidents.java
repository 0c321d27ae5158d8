package heartwood.server.report;

import heartwood.engine.command.Caller;
import heartwood.engine.command.LogText;
import java.time.Clock;
import java.time.Instant;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives stalls, administrative commands, refusals, missing commands and crashes a log line and an
 * event. Events are stored and go into bug reports, so they hold no keys, values, scripts or
 * passwords. Thread-safe.
 */
public final class Incidents {
  private static final Logger logger = LoggerFactory.getLogger(Incidents.class);

  /** The usual period of rate limits. */
  private static final long PERIOD_MILLIS = 60_000;

  private static final int MAX_NAME_LENGTH = 64;

  final Stalls stalls = new Stalls(this);
  final AuditLog audit = new AuditLog(this);
  final MissingCommands missing = new MissingCommands(this);

  private final Refusals refusals = new Refusals(this);
  private final Blockage blockage = new Blockage(this);
  private final LongScripts scripts = new LongScripts(this);
  private final Clock clock;
  private volatile String node = "";
  private volatile BiConsumer<String, String> events = (kind, text) -> {};
  private volatile boolean isStopping;
  private volatile boolean startedAfterCrash;

  Incidents(Clock clock) {
    this.clock = clock;
  }

  /**
   * @param listener gets the kind and the text of each event, on any thread. It must not block
   */
  public void attachTo(String nodeName, BiConsumer<String, String> listener) {
    node = nodeName;
    events = listener;
  }

  public Refusals refusals() {
    return refusals;
  }

  public Blockage blockage() {
    return blockage;
  }

  public LongScripts scripts() {
    return scripts;
  }

  /** Looks for a blockage, and reports what the rate limits have held back. Once a second. */
  public void tick() {
    stalls.tick();
    blockage.tick();
    scripts.tick();
    refusals.tick();
    audit.tick();
    missing.tick();
  }

  /** Ends all periods, so that their counts are not lost. */
  public void onStop() {
    isStopping = true;
    tick();
    isStopping = false; // The limits still hold for the last commands.
  }

  /** Writes have waited for so long, until a checkpoint made room for them. */
  public void onCheckpointWait(long nanos) {
    stalls.onCheckpointWait(nanos);
  }

  /** The last process has not closed the node's files. */
  public void onStartAfterCrash() {
    startedAfterCrash = true;
    logger.warn("starting after a crash, a kill or a power loss node={}", node);
  }

  public boolean startedAfterCrash() {
    return startedAfterCrash;
  }

  /** The reason is left to the log, because it may name a key. */
  public void onFailure() {
    add("crash", "stopped after a failure. Its log has the reason");
  }

  /** How an event names a client and its user. */
  public static String describe(Caller caller) {
    return Sender.of(caller).describe();
  }

  /** How an event names a point in time. */
  public static String timeOf(long millis) {
    return Instant.ofEpochSecond(millis / 1000).toString();
  }

  /** A name that a client has chosen, as short and printable text. */
  static String shown(String name) {
    return LogText.printable(
        name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) + "..." : name);
  }

  /** Adds an event whose subject is this node. */
  void add(String kind, String predicate) {
    events.accept(kind, node + " " + predicate);
  }

  String node() {
    return node;
  }

  long nowMillis() {
    return clock.millis();
  }

  /** Whether a period has ended. A clock that was set back ends it too. */
  boolean hasEnded(long beginMillis) {
    return hasEnded(beginMillis, PERIOD_MILLIS);
  }

  boolean hasEnded(long beginMillis, long periodMillis) {
    return isStopping || Math.abs(clock.millis() - beginMillis) >= periodMillis;
  }

  /** A client as it was at one moment, in short and printable text. */
  record Sender(@Nullable String user, String address, String name) {
    static Sender of(Caller caller) {
      return new Sender(shown(caller.user()), caller.address(), shown(caller.name()));
    }

    String describe() {
      return (user == null ? "" : "user " + user + ", ")
          + "client "
          + (name.isEmpty() ? "" : name + " at ")
          + address;
    }
  }
}
