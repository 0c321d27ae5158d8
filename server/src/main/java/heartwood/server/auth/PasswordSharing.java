package heartwood.server.auth;

import heartwood.raft.message.NodeId;
import heartwood.server.command.CommandException;
import heartwood.server.command.Connection;
import heartwood.server.command.HeldException;
import heartwood.server.command.node.SharedPassword;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.PasswordChange;
import heartwood.server.config.PasswordHash;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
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
 * <p>A password in the configuration file is change number 0. It is not sent to peers, because the
 * files may differ while an operator edits one after the other. After CONFIG SET has changed the
 * password, the file's password is ignored, unless the file was edited later. In that case it is
 * the latest change. A password on the command line is treated like one in the file. So after
 * CONFIG REWRITE it is the latest change at the next start, just as it would override the file in
 * Redis.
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
  private final Supplier<Set<NodeId>> members;
  private final Runnable tellPeers;
  private final ThreadPoolExecutor writer;

  /** The last change that each peer has on disk. */
  private final Map<NodeId, PasswordChange> told = new ConcurrentHashMap<>();

  /**
   * The connections whose CONFIG SET waits for other members. Guarded by the monitor of the config.
   */
  private final Map<Connection, Awaited> awaited = new WeakHashMap<>();

  /** The password that this node uses now. Written under the monitor of the config. */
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
            task -> {
              Thread made = new Thread(task, self + "-password");
              made.setDaemon(true);
              return made;
            },
            new ThreadPoolExecutor
                .DiscardPolicy()); // Drops changes after close(); peers will resend them.
    if (kept != null && !kept.configured().equals(configured)) {
      synchronized (config) {
        if (!configured.equals(present.requirepass()) || isReplaced()) {
          logger.warn(
              "configured requirepass has changed since the last start, applying it to all nodes node={}",
              self);
          present = next(configured);
        }
      }
      keep(); // Peers receive it when they connect.
    }
    enforce();
    config.onChange(changed -> onConfigChange(changed.get(Directives.REQUIREPASS)));
    config.onRewrite(this::onRewrite);
  }

  /** The change that this node uses now. Any thread. */
  public PasswordChange present() {
    return present;
  }

  /** From now on, the replaced change is read from the running node's users. */
  public void followUsers(LongSupplier ofDefaultUser) {
    replacedChange = ofDefaultUser;
  }

  private boolean isReplaced() {
    return replacedChange.getAsLong() >= present.number();
  }

  /**
   * Called after the users have changed. If the default user has its own passwords now, the file
   * records the configured one, so that the next start notices an edit.
   */
  public void onUsersChanged() {
    if (isReplaced()) {
      writer.execute(this::keep);
    }
  }

  /** The last change that this node has on disk, or null if there was none. Any thread. */
  public @Nullable PasswordChange told() {
    PasswordChange change = durable;
    if (change.compareTo(present) < 0 && writer.getQueue().isEmpty()) {
      writer.execute(this::keep); // Try again, because the disk may have been full.
    }
    return change.number() == 0 ? null : change;
  }

  /** Called when a peer has sent the last change that it has on disk. */
  public void heard(NodeId from, PasswordChange change) {
    told.put(from, change);
    if (change.compareTo(present) > 0) {
      writer.execute(() -> takeOver(from, change));
    }
  }

  private void takeOver(NodeId from, PasswordChange change) {
    synchronized (config) {
      if (change.compareTo(present) <= 0) {
        return;
      }
      present = change;
      enforce();
    }
    logger.info(
        "requirepass changed by another node node={} from={} change={}",
        self,
        from,
        change.number());
    write();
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
      change(hashed);
    }
  }

  private void change(String hashed) {
    present = next(hashed);
    writer.execute(this::write);
  }

  private PasswordChange next(String hashed) {
    long number = Math.max(present.number(), replacedChange.getAsLong()) + 1;
    return new PasswordChange(number, clockMillis.getAsLong(), self.number(), hashed);
  }

  /**
   * Called after CONFIG REWRITE has written the current password to the configuration file. This
   * does not count as an edit.
   */
  private void onRewrite(ServerConfig written) {
    configured = PasswordHash.hashed(written.get(Directives.REQUIREPASS));
    if (present.number() > 0 || isReplaced()) {
      writer.execute(this::write);
    }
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
          "requirepass could not be written to disk node={} error=\"{}\"", self, FileFault.told(e));
    }
  }

  // ---- CONFIG SET ----

  @Override
  public boolean isAwaited(Connection connection) {
    synchronized (config) {
      return awaited.containsKey(connection);
    }
  }

  @Override
  public void requireEverywhere(Connection connection) {
    synchronized (config) {
      if (present.number() == 0 || (isReplaced() && !awaited.containsKey(connection))) {
        change(
            present
                .requirepass()); // A password that only this node's file had becomes the password
        // of all nodes.
      }
      Awaited asked =
          awaited.computeIfAbsent(connection, added -> new Awaited(present, System.nanoTime()));
      List<String> lacking = lacking(asked.change());
      if (!lacking.isEmpty() && System.nanoTime() - asked.sinceNanos() < CONFIRMATION_NANOS) {
        throw new HeldException();
      }
      awaited.remove(connection);
      if (!lacking.isEmpty()) {
        String names = String.join(", ", lacking);
        logger.warn("requirepass change not confirmed node={} missing=\"{}\"", self, names);
        throw new CommandException(
            "ERR requirepass is changed, but not confirmed by "
                + names
                + ": a node that is down adopts it when it is back, a node of an older version needs"
                + " its own CONFIG SET");
      }
    }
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
    try {
      if (!writer.awaitTermination(WRITE_SECONDS, TimeUnit.SECONDS)) {
        logger.warn("requirepass was not written to disk in time node={}", self);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
