package heartwood.server.auth;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldException;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.raft.message.NodeId;
import heartwood.server.command.SharedPassword;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.PasswordFile;
import heartwood.server.report.Incidents;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the password ({@code requirepass}) the same on all nodes. Thread-safe.
 *
 * <p>In its {@link heartwood.server.net.peer.PeerGossip}, each node sends its peers the last change
 * that it has on disk. A node that receives a later change adopts it, writes it to disk and sends
 * it on. This also confirms the change. So a node that was down gets the change when it connects
 * again, and no node has to remember which others lack it. The change is not in the log, because
 * nodes of an older version would stop at such an entry.
 *
 * <p>Until a command sets the password, the change number is 0, and each node has the password of
 * its own {@code requirepass} line. The lines may differ while an operator edits one after the
 * other. A node without a line takes the password of a peer. The cluster opens only when the last
 * line is removed. So a node that is new, emptied or badly configured opens nothing.
 *
 * <p>After a command has set the password, an edited line is the latest change, and a removed line
 * changes nothing. A password on the command line is treated like one in the file. So after CONFIG
 * REWRITE it is the latest change at the next start, just as it would override the file in Redis.
 *
 * <p>Changes are made while holding the monitor of {@link LiveConfig}, which also calls this class
 * while holding it. The raft loop needs this monitor, too, so nothing is written to disk while it
 * is held.
 */
public final class PasswordSharing implements SharedPassword, AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(PasswordSharing.class);

  private static final String DIRECTIVE = Directives.REQUIREPASS.name();
  private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int WRITE_SECONDS = 5;

  private final NodeId self;
  private final LiveConfig config;
  private final PasswordFile file;
  private final LongSupplier clockMillis;
  private volatile LongSupplier replacedChange;
  private volatile Consumer<String> events = text -> {};
  private final boolean isLineRemoved;
  private final Supplier<Set<NodeId>> members;
  private final Runnable tellPeers;
  private final ThreadPoolExecutor writer;

  /** What each peer has last {@link #told}. */
  private final Map<NodeId, PasswordChange> told = new ConcurrentHashMap<>();

  /**
   * The password that this node uses now. With number 0, its time is that of an edit of the line
   * which may still affect other nodes, or 0. Written under the monitor of the config.
   */
  private volatile PasswordChange present;

  /** The last change on this node's disk. Invariant: not later than {@link #present}. */
  private volatile PasswordChange durable;

  /** The password in the configuration file. Written under the monitor of the config. */
  private volatile String configured;

  private record Awaited(PasswordChange change, long sinceNanos) {}

  /**
   * @param replacedChange the number of the change that ACL SETUSER has replaced by other passwords
   *     of the default user, or -1
   * @param members all members except this node
   * @param tellPeers sends the news at once; any thread
   * @throws UnusableDirectoryException if the password file is damaged, so the password is unknown
   */
  public PasswordSharing(
      NodeId self,
      LiveConfig config,
      Path directory,
      LongSupplier clockMillis,
      long replacedChange,
      Supplier<Set<NodeId>> members,
      Runnable tellPeers) {
    this.self = self;
    this.config = config;
    this.file = new PasswordFile(directory);
    this.clockMillis = clockMillis;
    this.replacedChange = () -> replacedChange;
    this.members = members;
    this.tellPeers = tellPeers;
    this.configured = PasswordHash.hashed(config.get(Directives.REQUIREPASS));
    PasswordFile.Content kept = file.read();
    present = kept == null ? new PasswordChange(0, 0, 0, configured) : kept.change();
    durable = present;
    writer =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named(self + "-password"),
            new ThreadPoolExecutor
                .DiscardPolicy()); // Drops changes after close(); peers will resend them.
    boolean isEdited = kept != null && !kept.configured().equals(configured);
    isLineRemoved = isEdited && configured.isEmpty();
    if (isEdited) {
      present = edited();
    }
    if (isEdited || kept == null || file.isIncomplete()) {
      keep(); // Peers receive it when they connect.
    }
    enforce();
    config.onChange(changed -> onConfigChange(changed.get(Directives.REQUIREPASS)));
    config.onRewrite(this::onRewrite);
  }

  /** The password after a start with an edited line. */
  private PasswordChange edited() {
    boolean isOfLines = present.number() == 0 && !isReplaced();
    if (isLineRemoved) {
      long millis = isOfLines ? clockMillis.getAsLong() : 0;
      return present.number() > 0 ? present : ofLines(millis, present.requirepass());
    }
    return isOfLines ? ofLines(clockMillis.getAsLong(), configured) : lineForAllNodes();
  }

  private static PasswordChange ofLines(long editMillis, String hashed) {
    return new PasswordChange(0, editMillis, 0, hashed);
  }

  private PasswordChange lineForAllNodes() {
    logger.warn(
        "configured requirepass has changed since the last start, applying it to all nodes node={}",
        self);
    return next(configured);
  }

  /** The damaged password file that the start has rewritten from the other one, or null. */
  public @Nullable Path repairedFile() {
    return file.damaged();
  }

  /** The thread that writes the password's files. {@link #close} waits for it. */
  public Executor disk() {
    return writer;
  }

  /** The change that this node uses now. Any thread. */
  public PasswordChange present() {
    return present;
  }

  /**
   * To be called before peers connect.
   *
   * @param ofDefaultUser reads the replaced change from the running node's users
   * @param newEvents receives each event as a sentence
   */
  public void attachTo(LongSupplier ofDefaultUser, Consumer<String> newEvents) {
    replacedChange = ofDefaultUser;
    events = newEvents;
  }

  /** To be called when the node has started. Reports what became of a removed line. */
  public void onStarted() {
    synchronized (config) {
      followLines();
      if (isLineRemoved && !present.requirepass().isEmpty()) {
        warn(
            "requirepass was removed from the configuration of "
                + self
                + (present.number() == 0 && !isReplaced()
                    ? ". The cluster needs NO PASSWORD as soon as no member has that line"
                    : ", but a command has set the password, so it stays. CONFIG SET requirepass"
                        + " '' removes it"));
      }
    }
  }

  private void warn(String text) {
    logger.warn("requirepass line removed node={} text=\"{}\"", self, text);
    events.accept(text);
  }

  private boolean isReplaced() {
    return replacedChange.getAsLong() >= present.number();
  }

  /**
   * Called after the users have changed, and when the node has caught up.
   *
   * @param isCurrent whether the node has the leader's users and password
   */
  public void onUsersChanged(boolean isCurrent) {
    synchronized (config) {
      long replaced = replacedChange.getAsLong();
      if (replaced > 0 && hasLineFromAfter(replaced)) {
        use(lineForAllNodes());
      } else if (isCurrent && hasLineFromAfter(0)) {
        use(ofLines(0, configured)); // Every further change is later, whatever its clock says.
      }
    }
  }

  /** Whether the line was edited after a change that this node had missed. */
  private boolean hasLineFromAfter(long millis) {
    return present.number() == 0 && !configured.isEmpty() && present.millis() > millis;
  }

  /**
   * The last change that this node has on disk. With number 0, it names a node only if the password
   * is that of this node's own line. Any thread.
   */
  public PasswordChange told() {
    PasswordChange change = durable;
    if (!change.equals(present) && writer.getQueue().isEmpty()) {
      writer.execute(this::keep); // Try again, because the disk may have been full.
    }
    return change.number() > 0 || configured.isEmpty()
        ? change
        : new PasswordChange(0, change.millis(), self.number(), change.requirepass());
  }

  /**
   * Called with what a peer has {@link #told}. It is in force on return, before the node learns of
   * a leader from that peer.
   *
   * @param change null if the peer's release sends no change with number 0
   */
  public void heard(NodeId from, @Nullable PasswordChange change) {
    if (change == null) {
      told.remove(from);
      return;
    }
    told.put(from, change);
    synchronized (config) {
      if (change.number() == 0) {
        followLines();
      } else if (change.compareTo(present) > 0) {
        takeOver(from, change);
      }
    }
  }

  private void takeOver(NodeId from, PasswordChange change) {
    if (hasLineFromAfter(change.millis())) {
      present = change;
      use(lineForAllNodes());
      return;
    }
    use(change);
    logger.info(
        "requirepass changed by another node node={} from={} change={}",
        self,
        from,
        change.number());
  }

  /** Finds the password of a node that has no line, while no command has set one. */
  private void followLines() {
    if (present.number() > 0 || !configured.isEmpty() || isReplaced()) {
      return;
    }
    // A node that is joining does not know the members yet, so it cannot have heard from all.
    Set<NodeId> known = members.get();
    Set<NodeId> peers = known.isEmpty() ? Set.copyOf(told.keySet()) : known;
    List<PasswordChange> reports = peers.stream().map(told::get).filter(Objects::nonNull).toList();
    Optional<PasswordChange> line =
        reports.stream().filter(each -> each.node() != 0).max(Comparator.naturalOrder());
    boolean hasLostALine =
        present.millis() > 0 || reports.stream().anyMatch(each -> each.millis() > 0);
    if (line.isPresent()) {
      use(ofLines(0, line.get().requirepass()));
    } else if (hasLostALine && reports.size() == known.size()) {
      if (!present.requirepass().isEmpty()) {
        warn(self + " needs NO PASSWORD now: the last requirepass line was removed");
        use(ofLines(present.millis(), ""));
      }
    } else if (present.requirepass().isEmpty()) {
      reports.stream()
          .filter(each -> !each.requirepass().isEmpty())
          .findFirst()
          .ifPresent(each -> use(ofLines(present.millis(), each.requirepass())));
    }
  }

  /** Must be called under the monitor of the config. */
  private void use(PasswordChange change) {
    if (!change.equals(present)) {
      present = change;
      enforce();
      writer.execute(this::write);
    }
  }

  /**
   * Makes the node use the current password. If the configuration has the same password in plain
   * text, the plain text is kept.
   */
  private void enforce() {
    String wanted = present.requirepass();
    if (PasswordHash.hashed(config.get(Directives.REQUIREPASS)).equals(wanted)) {
      return;
    }
    try {
      config.set(Map.of(DIRECTIVE, wanted));
    } catch (ConfigChangeException e) {
      throw new IllegalStateException(e); // Every text is a valid password.
    }
  }

  /** Must be called under the monitor of the config. */
  private void onConfigChange(String requirepass) {
    String hashed = PasswordHash.hashed(requirepass);
    if (!hashed.equals(present.requirepass())) {
      use(next(hashed));
    }
  }

  private PasswordChange next(String hashed) {
    long millis = clockMillis.getAsLong();
    long number = Math.max(present.number(), replacedChange.getAsLong()) + 1;
    return new PasswordChange(number, millis, self.number(), hashed).notBefore(millis);
  }

  /**
   * Called after CONFIG REWRITE has written the current password to the configuration file. This
   * does not count as an edit.
   */
  private void onRewrite(ServerConfig written) {
    configured = PasswordHash.hashed(written.get(Directives.REQUIREPASS));
    writer.execute(this::write);
  }

  private void write() {
    keep();
    tellPeers.run();
  }

  private void keep() {
    PasswordChange change = present;
    try {
      file.write(new PasswordFile.Content(change, configured));
      durable = change;
    } catch (IOException | RuntimeException e) {
      logger.error(
          "requirepass could not be written to disk node={} error=\"{}\"",
          self,
          FileFault.describe(e));
    }
  }

  // ---- CONFIG SET ----

  @Override
  public boolean isAwaited(Connection connection) {
    return connection.heldWork().hasBegun(Awaited.class);
  }

  @Override
  public void requireEverywhere(Connection connection) {
    synchronized (config) {
      Awaited asked = connection.heldWork().beginOnce(this::beginChange);
      List<String> lacking = lacking(asked.change());
      if (!lacking.isEmpty() && System.nanoTime() - asked.sinceNanos() < CONFIRMATION_NANOS) {
        throw new HeldException();
      }
      if (!lacking.isEmpty()) {
        String names = String.join(", ", lacking);
        logger.warn("requirepass change not confirmed node={} missing=\"{}\"", self, names);
        // The audit log makes no event of a command that has failed.
        events.accept(
            "%s ran CONFIG SET requirepass, not confirmed by %s (%s)"
                .formatted(self, names, Incidents.describe(connection)));
        throw new CommandException(
            "ERR requirepass is changed, but not confirmed by "
                + names
                + ": a node that is down adopts it when it is back, a node of an older version needs"
                + " its own CONFIG SET");
      }
    }
  }

  /** Even the password that this node had is a change: the others may have another. */
  private Awaited beginChange() {
    use(next(present.requirepass()));
    return new Awaited(present, System.nanoTime());
  }

  private List<String> lacking(PasswordChange change) {
    List<String> lacking = new ArrayList<>();
    if (durable.compareTo(change) < 0) {
      lacking.add(self.toString());
    }
    for (NodeId member : members.get()) {
      PasswordChange confirmed = told.get(member);
      if (confirmed == null || confirmed.compareTo(change) < 0) {
        lacking.add(member.toString());
      }
    }
    return lacking;
  }

  /** Blocks until the last change is on disk. */
  @Override
  public void close() {
    writer.shutdown();
    if (!Daemons.awaitEnd(writer, WRITE_SECONDS)) {
      logger.warn("requirepass was not written to disk in time node={}", self);
    }
  }
}
