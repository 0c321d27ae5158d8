package heartwood.engine.command;

import heartwood.engine.pubsub.Subscriptions;
import heartwood.engine.tracking.Tracking;
import heartwood.resp.RespVersion;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's settings: protocol, user, database, name. Only the thread that runs the connection's
 * commands changes them. Any thread may read them, and may get slightly stale values.
 */
public final class ClientState {
  /** The number of queued commands of a client that is in no transaction. */
  public static final int NO_TRANSACTION = -1;

  /** Whether replies are sent. */
  private enum ReplyMode {
    ON,
    OFF,
    /** The next command gets no reply. */
    SKIP_NEXT,
    /** The current command gets no reply. */
    SKIP
  }

  private final Totals totals = new Totals();
  private final Subscriptions subscriptions = new Subscriptions();
  private final Tracking tracking = new Tracking();
  private volatile RespVersion version = RespVersion.RESP2;
  private volatile boolean isAuthenticated;
  private volatile Login login = Login.DEFAULT;
  private volatile int database;
  private volatile boolean isReadonly;
  private volatile boolean isMonitoring;
  private volatile boolean isBackingUp;
  private volatile boolean isNoEvict;
  private volatile boolean isNoTouch;
  private volatile boolean isKilled;
  private volatile String name = "";
  private volatile String libraryName = "";
  private volatile String libraryVersion = "";
  private volatile @Nullable Moment frozenAt;
  private volatile int queuedCount = NO_TRANSACTION;
  private volatile int watchedCount;
  private Moment.@Nullable Resolved resolved;
  private ReplyMode replyMode = ReplyMode.ON;
  private boolean isCommandHeld;

  /**
   * @param isAuthenticated whether the client needs no AUTH
   */
  public ClientState(boolean isAuthenticated) {
    this.isAuthenticated = isAuthenticated;
  }

  /**
   * The protocol version: RESP2 until HELLO 3. A reply sink must call this before each value,
   * because the reply to HELLO is already in the new version.
   */
  public RespVersion version() {
    return version;
  }

  public void version(RespVersion newVersion) {
    version = newVersion;
  }

  public boolean isAuthenticated() {
    return isAuthenticated;
  }

  public void logIn(Login newLogin) {
    login = newLogin;
    isAuthenticated = true;
  }

  /** The next command needs a login. Commands in flight keep their user. */
  public void logOut() {
    isAuthenticated = false;
  }

  /** The user whose rights the connection has. */
  public Login login() {
    return login;
  }

  /** The database chosen by SELECT, initially 0. */
  public int database() {
    return database;
  }

  public void database(int newDatabase) {
    database = newDatabase;
  }

  /** Whether READONLY allows a follower to answer reads from its own state. */
  public boolean isReadonly() {
    return isReadonly;
  }

  public void readonly(boolean isNow) {
    isReadonly = isNow;
  }

  /**
   * The moment that the connection reads. It may be fixed, or a relative time that moves with the
   * clock. Null for the present.
   */
  public @Nullable Moment frozenAt() {
    return frozenAt;
  }

  public void frozenAt(@Nullable Moment moment) {
    frozenAt = moment;
  }

  /**
   * Stores the revision of the moment that the next command names; see {@link
   * CommandSpec#findMoment}.
   */
  public void resolved(Moment.@Nullable Resolved moment) {
    resolved = moment;
  }

  /** Returns and removes that revision. Null if the current command names no moment. */
  public Moment.@Nullable Resolved takeResolved() {
    Moment.Resolved taken = resolved;
    resolved = null;
    return taken;
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /** The tracking state, which determines how the client learns that its cached keys are stale. */
  public Tracking tracking() {
    return tracking;
  }

  /**
   * Whether the client is limited to subscribing, unsubscribing and a few other commands. In RESP2
   * it could not distinguish other replies from pub/sub messages.
   */
  public boolean isOnlyListening() {
    return version == RespVersion.RESP2 && subscriptions.isAny();
  }

  /** How many commands wait for EXEC; {@link #NO_TRANSACTION} without MULTI. */
  public int queuedCount() {
    return queuedCount;
  }

  public int watchedCount() {
    return watchedCount;
  }

  /** Keeps these counts for CLIENT LIST. */
  public void transaction(int queued, int watched) {
    queuedCount = queued;
    watchedCount = watched;
  }

  /** Whether the client has sent MONITOR. */
  public boolean isMonitoring() {
    return isMonitoring;
  }

  public void monitoring(boolean isNow) {
    isMonitoring = isNow;
  }

  /** Whether the client has sent RAFT COPY. It is idle while its upload is slow or retried. */
  public boolean isBackingUp() {
    return isBackingUp;
  }

  public void beginBackup() {
    isBackingUp = true;
  }

  public boolean isNoEvict() {
    return isNoEvict;
  }

  public void noEvict(boolean isNow) {
    isNoEvict = isNow;
  }

  public boolean isNoTouch() {
    return isNoTouch;
  }

  public void noTouch(boolean isNow) {
    isNoTouch = isNow;
  }

  /** The name from CLIENT SETNAME, or an empty string. */
  public String name() {
    return name;
  }

  public void name(String newName) {
    name = newName;
  }

  public String libraryName() {
    return libraryName;
  }

  public void libraryName(String newName) {
    libraryName = newName;
  }

  public String libraryVersion() {
    return libraryVersion;
  }

  public void libraryVersion(String newVersion) {
    libraryVersion = newVersion;
  }

  /** Must be called before each command. It ends CLIENT REPLY SKIP after one command. */
  public void beginCommand() {
    if (isCommandHeld) {
      isCommandHeld = false; // The command runs again, so it has begun already.
      return;
    }
    tracking.beginCommand(queuedCount != NO_TRANSACTION);
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP;
    } else if (replyMode == ReplyMode.SKIP) {
      replyMode = ReplyMode.ON;
    }
  }

  /** Called when the current command cannot run yet. It will begin again. */
  public void holdCommand() {
    isCommandHeld = true;
  }

  /**
   * Whether to send the reply to the current command. If the command may be CLIENT REPLY, call this
   * after it has run.
   */
  public boolean wantsReply() {
    return replyMode == ReplyMode.ON || replyMode == ReplyMode.SKIP_NEXT;
  }

  public void repliesOn() {
    replyMode = ReplyMode.ON;
  }

  public void repliesOff() {
    replyMode = ReplyMode.OFF;
  }

  /** Switches off the replies to CLIENT REPLY SKIP itself and to the next command. */
  public void skipNextReply() {
    if (replyMode != ReplyMode.OFF) {
      replyMode = ReplyMode.SKIP_NEXT;
    }
  }

  /**
   * Runs a command with the settings that the client had when it sent the command.
   *
   * @param wantedReply whether the command gets a reply
   */
  public <T> T as(
      int thenDatabase, RespVersion thenVersion, boolean wantedReply, Supplier<T> command) {
    int presentDatabase = database;
    RespVersion presentVersion = version;
    ReplyMode presentMode = replyMode;
    database = thenDatabase;
    version = thenVersion;
    replyMode = wantedReply ? ReplyMode.ON : ReplyMode.OFF;
    try {
      return command.get();
    } finally {
      database = presentDatabase;
      version = presentVersion;
      replyMode = presentMode;
    }
  }

  /**
   * Restores the initial settings, for RESET. The login and the library's name and version stay.
   */
  public void reset() {
    version = RespVersion.RESP2;
    database = 0;
    isReadonly = false;
    isNoEvict = false;
    isNoTouch = false;
    frozenAt = null;
    name = "";
    replyMode = ReplyMode.ON;
  }

  public Totals totals() {
    return totals;
  }

  /** The client's traffic since it connected. Other threads may read slightly older values. */
  public static final class Totals {
    private long readBytes;
    private long writtenBytes;
    private long commandCount;

    public void onRead(int bytes) {
      readBytes += bytes;
    }

    public void onWritten(int bytes) {
      writtenBytes += bytes;
    }

    public void onCommand() {
      commandCount++;
    }

    public long readBytes() {
      return readBytes;
    }

    public long writtenBytes() {
      return writtenBytes;
    }

    public long commandCount() {
      return commandCount;
    }
  }

  /** Whether CLIENT KILL has closed the connection, which also ends its trial. */
  public boolean isKilled() {
    return isKilled;
  }

  /** Any thread. */
  public void onKilled() {
    isKilled = true;
  }
}
