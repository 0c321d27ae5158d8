package heartwood.server.report;

import heartwood.server.command.Caller;
import heartwood.server.command.LogText;
import java.time.Clock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives stalls, administrative commands, refused writes and crashes a log line and an event. Events
 * are stored and go into bug reports, so they hold no keys, values, scripts or passwords.
 * Thread-safe.
 */
public final class Incidents {
  private static final Logger logger = LoggerFactory.getLogger(Incidents.class);

  /** The period of all rate limits. */
  private static final long PERIOD_MILLIS = 60_000;

  private static final int MAX_NAME_LENGTH = 64;

  final Stalls stalls = new Stalls(this);
  final RefusedWrites refusals = new RefusedWrites(this);
  final AuditLog audit = new AuditLog(this);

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

  /** Reports what the rate limits have held back. To be called every few seconds. */
  public void tick() {
    stalls.tick();
    stalls.maybeReportRunning();
    refusals.tick();
    audit.tick();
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
    add("crash", "started after a crash, a kill or a power loss");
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
    return isStopping || Math.abs(clock.millis() - beginMillis) >= PERIOD_MILLIS;
  }

  /** A client as it was at one moment, in short and printable text. */
  record Sender(String user, String address, String name) {
    static Sender of(Caller caller) {
      return new Sender(shown(caller.user()), caller.address(), shown(caller.name()));
    }

    private static String shown(String name) {
      return LogText.printable(
          name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) + "..." : name);
    }

    String describe() {
      return "user " + user + ", client " + (name.isEmpty() ? "" : name + " at ") + address;
    }
  }
}
