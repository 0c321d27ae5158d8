package heartwood.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.UserTable;
import heartwood.raft.message.Member;
import heartwood.raft.node.DivergenceException;
import heartwood.server.admin.status.OwnAddress;
import heartwood.server.auth.ConfiguredUsers;
import heartwood.server.auth.LastConfiguration;
import heartwood.server.auth.ListedUsers;
import heartwood.server.auth.OpenAccess;
import heartwood.server.auth.PasswordSharing;
import heartwood.server.auth.UserSharing;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.command.NodeCommands;
import heartwood.server.command.NodeServices;
import heartwood.server.command.ReportCommand;
import heartwood.server.command.Shard;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directives;
import heartwood.server.config.DumpSettings;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.DirectoryModes;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.SalvageAdvice;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.recovery.SelfRepair;
import heartwood.server.net.ClientLoopLoad;
import heartwood.server.reconcile.SharedSettingCheck;
import heartwood.server.reconcile.TraitAdoption;
import heartwood.server.reconcile.UserRemoval;
import heartwood.server.reconcile.VersionWarnings;
import heartwood.server.replication.apply.FailedEntry;
import heartwood.server.start.CannotStartException;
import heartwood.server.start.FirstStart;
import heartwood.server.start.LeaderSearch;
import heartwood.server.start.PortGuide;
import heartwood.server.start.StartCheck;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.Relay;
import heartwood.server.trace.SpanSink;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete Heartwood node. Starts and stops its parts; {@link NodeCore} has the main ones. Any
 * thread may call the public methods.
 */
public final class ServerNode implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ServerNode.class);

  private static final int SAMPLE_MILLIS = 1000;
  private static final int FINISH_MILLIS = 1000;

  private final NodeData data;
  private final Runnable beforeFailedStop;
  private final NodeCore core;
  private final PasswordSharing password;
  private final UserSharing users;
  private final LastConfiguration lastConfiguration;
  private final ListedUsers listedUsers;
  private final UserRemoval userRemoval;
  private final SharedSettingCheck firstValues;
  private final VersionWarnings versionWarnings;
  private final SentinelService sentinel;
  private final Observability observability;
  private final RivalWatch rivals;
  private final List<ScheduledFuture<?>> timers = new CopyOnWriteArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicBoolean isShutdownRequested = new AtomicBoolean();
  private final CompletableFuture<Void> shutdown = new CompletableFuture<>();

  /** Completes after a successful start. A start that throws closes the node by itself. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private final CompletableFuture<Void> clientPortsOpened = new CompletableFuture<>();

  final AtomicLong tickCount = new AtomicLong();

  private volatile boolean hasFailed;
  private volatile String whyFailed = "";
  private volatile Set<String> shutdownOptions;
  private volatile boolean hasShutdownSaveFailed;
  private boolean isClosed;

  /**
   * Opens data, threads and listeners. Returns when the node accepts connections. Waits while the
   * node's own host name does not resolve, and while an empty node waits for its {@code
   * cluster-peers}; an interrupt ends the wait. Beside a rival cluster, it may return with the
   * client ports closed. They open when the rival has stopped.
   *
   * @param configFile the file that CONFIG REWRITE writes, or null
   * @throws StartException if the node must not or cannot start. It has lost no data then
   */
  public static ServerNode start(ServerConfig config, @Nullable Path configFile) {
    return start(config, configFile, Clock.systemUTC());
  }

  /** Like {@link #start(ServerConfig, Path)}, but with a given clock, for tests. */
  public static ServerNode start(ServerConfig config, @Nullable Path configFile, Clock clock) {
    return start(config, configFile, clock, () -> {});
  }

  /**
   * @param beforeFailedStop runs when a failure begins to stop the node, also during its start. It
   *     must not block
   */
  public static ServerNode start(
      ServerConfig config, @Nullable Path configFile, Clock clock, Runnable beforeFailedStop) {
    requireStartable(config);
    try {
      NodeData.finishInterrupted(config);
      NodeData data =
          NodeData.exists(config)
              ? SelfRepair.open(config, new LeaderSearch(config))
              : FirstStart.createData(config);
      ServerNode node = start(config, configFile, clock, data, beforeFailedStop);
      SelfRepair.onStarted(config);
      return node;
    } catch (UnusableDirectoryException | CannotStartException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static ServerNode start(
      ServerConfig config,
      @Nullable Path configFile,
      Clock clock,
      NodeData data,
      Runnable beforeFailedStop) {
    ServerNode node = null;
    try {
      Member self = data.self(config); // Without cluster-members, only the data has the name.
      StartCheck.awaitOwnName(config, self.host(), self.peerPort());
      node =
          new ServerNode(
              new LiveConfig(data.complete(config), configFile), clock, data, beforeFailedStop);
      node.open();
      node.started.complete(null);
      return node;
    } catch (RuntimeException | Error e) {
      beforeFailedStop.run();
      data.onFailedStart();
      boolean isDamaged = false;
      try {
        isDamaged =
            !(e instanceof StartException || e instanceof CannotStartException)
                && data.noteDamage(e);
      } catch (RuntimeException unnoted) {
        e.addSuppressed(unnoted);
      }
      if (node == null) {
        data.close();
      } else {
        node.hasFailed |= isDamaged;
        node.closeNow();
      }
      String advice =
          data.adviceFor(
              e,
              node != null
                  ? node.core.isAlone()
                  : NodeData.isAlone(data.configuration(), data.identity().nodeId()));
      if (!advice.isEmpty()) {
        throw new StartException(FileFault.describe(e) + "." + advice, e);
      }
      throw e;
    }
  }

  /**
   * Checks the addresses and ports of a configuration, without starting a node. Waits while the
   * node's own host name does not resolve to an address of this machine.
   *
   * @throws StartException if they are not allowed or not free
   */
  public static void requireUsableNetwork(ServerConfig config) {
    check(() -> StartCheck.requireUsableNetwork(config));
  }

  /**
   * Like {@link #requireUsableNetwork}, but also checks that the directory is free or may be
   * created. Changes no data.
   *
   * @throws StartException with all problems, one on each line
   */
  public static void requireStartable(ServerConfig config) {
    check(() -> StartCheck.requireStartable(config));
  }

  private static void check(Runnable check) {
    try {
      check.run();
    } catch (CannotStartException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private ServerNode(LiveConfig config, Clock clock, NodeData data, Runnable beforeFailedStop) {
    this.data = data;
    shutdownOptions = new DumpSettings(config.current()).signalOptions();
    this.beforeFailedStop = beforeFailedStop;
    Relay<NodeCore> toCore = new Relay<>();
    Relay<GossipExchange> toGossip = new Relay<>();
    Relay<RivalWatch> toRivals = new Relay<>();
    // First, so that no thread needs to be stopped if the password's file cannot be used.
    password =
        new PasswordSharing(
            data.identity().nodeId(),
            config,
            data.directory(),
            clock::millis,
            UserTable.of(data.store().read()).defaultUser().replacedChange(),
            () -> toCore.get().otherMembers(),
            () -> toCore.get().sendGossip());
    core =
        new NodeCore(config, clock, data, toGossip, () -> toRivals.get().side(), this::onFailure);
    toCore.connect(core);
    TraitAdoption.attachTo(core.engine.state().applied(), config, core.network.clients());
    observability = new Observability(core);
    sentinel = new SentinelService(core, observability.clusterState);
    core.engine
        .leadership()
        .divideSlotsBy(slot -> Shard.isOwn(slot, observability.clusterState.topology()));
    rivals = new RivalWatch(core, this::openClientPorts);
    toRivals.connect(rivals);
    firstValues = new SharedSettingCheck(core.engine, config.current(), data.warnings());
    versionWarnings =
        new VersionWarnings(
            core.engine.state().applied(), core.engine.peerAdmission(), data.warnings());
    lastConfiguration = new LastConfiguration(data.directory());
    users =
        new UserSharing(
            core.engine.state(),
            core.threads.apply(),
            core.engine.leadership(),
            core.engine.logins(),
            core::otherMembers,
            List.of(core.network.clients(), core.network.sentinelClients()),
            core::sendGossip,
            password::onUsersChanged,
            lastConfiguration,
            config);
    listedUsers = new ListedUsers(data.directory(), config);
    userRemoval =
        new UserRemoval(
            core.node, core.engine, data.warnings(), users, listedUsers, password.disk());
    core.engine
        .logins()
        .attachTo(
            new Logins.Sources(
                password::present, () -> config.get(Directives.RESCUE_PASSWORD), users));
    toGossip.connect(
        new GossipExchange(core, password, users, sentinel, observability.clusterState));
    NodeServices services = observability.services(password, this::onShutdownCommand);
    ReportCommand.register(
        core.table, core.engine.logins().users(), observability.admin.reportParts());
    NodeCommands.register(core.table, services);
    sentinel.register(services.withClients(core.network.sentinelClients()));
  }

  NodeCore core() {
    return core;
  }

  private void open() {
    password.attachTo(
        () -> core.engine.logins().users().table().defaultUser().replacedChange(),
        text -> observability.status.onEvent("password", text));

    OpenAccess access;
    try {
      users.configure(ConfiguredUsers.read(core.config.current(), core.table));
      access =
          new OpenAccess(
              core.config, core.engine.logins(), data, core.observer.incidents().refusals());
      core.start();
      new ConfigEdits(core, lastConfiguration).apply(users.lines(), listedUsers);
    } catch (ConfigException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
    userRemoval.open();
    ConfiguredUsers.warnOfDifferences(
        core.config.current(), users.configuredUsers(), core.engine.logins());
    core.network.listenForPeers(core.self, core.config.current());
    boolean isServing = rivals.start();
    core.network.connect();
    password.onStarted();
    access.check(Runnable::run);
    reportRewrittenFiles();
    observability.admin.open();
    observability.status.open();

    ClientLoopLoad.maybeWatch(core.threads.clients(), core.config.current(), data.warnings());
    ScheduledExecutorService clientLoops = core.threads.clients();
    core.startTicks(this::tick, () -> sentinel.needsTicks() || users.needsTicks());
    timers.add(
        clientLoops.scheduleAtFixedRate(
            () -> {
              access.check(password.disk());
              observability.sample();
              rivals.tick();
            },
            SAMPLE_MILLIS,
            SAMPLE_MILLIS,
            MILLISECONDS));
    if (ListenAddress.isUnnamed(core.config.current()) && !core.isAlone()) {
      logger.warn(
          "settings name no cluster, but the data has other members remedy=\"{}\"",
          SalvageAdvice.ofLastVolume(data.directory(), data.identity()));
    }
    if (!isServing) {
      logger.warn(
          "client ports stay closed until the rival cluster has stopped node={}", core.self.id());
    }
    clientPortsOpened.thenRun(this::logReady);
  }

  private void openClientPorts() {
    core.network.listenForClients(core.self, core.config.current());
    observability.status.onServing();
    DirectoryModes.maybeWarnOfSocket(core.config.current(), data.warnings());
    clientPortsOpened.complete(null);
  }

  private void logReady() {
    logPlainAddress();
    logger.info(
        "ready to accept connections node={} host={} redirectPort={} proxyPort={} peerPort={} appliedIndex={} cluster={}",
        core.self.id(),
        core.self.host(),
        port(),
        proxyPort(),
        peerPort(),
        core.engine.state().appliedIndex(),
        ClusterIds.text(data.identity().clusterId()));
    PortGuide.clientsByPort(
            core.config.current(),
            peerPort() == 0,
            port(),
            proxyPort(),
            sentinelPort(),
            core.network.replicaPort())
        .forEach((port, clients) -> logger.info("port open port={} clients=\"{}\"", port, clients));
  }

  private void logPlainAddress() {
    ServerConfig config = core.config.current();
    Member told = new OwnAddress(config, core.self, this::port, this::proxyPort).told(core.self);
    String url = PortGuide.plainUrl(config, told);
    if (url != null) {
      logger.info("applications connect here url={}", url);
    }
    if (sentinelPort() != 0) {
      logger.info(
          "applications that fail over ask the Sentinels address={} masterName={}",
          new PeerAddress(PortGuide.host(config, told), sentinelPort()),
          config.get(Directives.SENTINEL_MASTER_NAME));
    }
  }

  private void reportRewrittenFiles() {
    Optional.ofNullable(password.repairedFile()).ifPresent(core.disk.repairs::noteRewritten);
    if (!data.wasInterrupted()) { // A power loss may tear one copy of the sync mark.
      data.log().damagedMarks().forEach(core.disk.repairs::noteRewritten);
    }
  }

  private void tick(int count) {
    tickCount.addAndGet(count);
    firstValues.tick();
    versionWarnings.tick();
    users.tick();
    userRemoval.tick();
    sentinel.tick(count, core.node.core().configuration(), core.engine.leadership().present());
  }

  /**
   * Calls the listener with the new configuration after each CONFIG SET, on the thread that runs
   * the command.
   */
  public void onConfigChange(Consumer<ServerConfig> listener) {
    core.config.onChange(listener);
  }

  /** Makes the node read its TLS files now. It also does so every few seconds. Does not block. */
  public void reloadCertificates() {
    core.network.tls().reloadSoon();
  }

  /** Turns tracing on. The directives that begin with {@code trace-} choose the writes. */
  public void traceTo(SpanSink sink) {
    core.tracer.sendTo(sink);
  }

  /** The node's name in logs and reports, such as {@code n1}. */
  public String name() {
    return core.self.id().toString();
  }

  /**
   * Makes whole-node faults available on the admin port, if the {@code dev} directive is on.
   *
   * @param offered actions named kill, pause and restart, which get a node's number and may block
   */
  public void offerFaults(Map<String, IntConsumer> offered) {
    observability.faults.offer(offered);
  }

  /**
   * Stops the node as a failure does: it answers no more requests and writes no last checkpoint. A
   * leader asks another voter to take over, but does not wait for it.
   */
  public void crash() {
    core.onStateFailure(new IllegalStateException("it was killed on request"));
    try {
      awaitEnd();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public int port() {
    return core.network.redirectPort();
  }

  public int proxyPort() {
    return core.network.proxyPort();
  }

  public int peerPort() {
    return core.network.peerPort();
  }

  int sentinelMaster() {
    return sentinel.master();
  }

  CommandTable sentinelCommands() {
    return core.sentinel.commands();
  }

  /** The port that answers like Redis Sentinel, or 0 if there is none. */
  public int sentinelPort() {
    return core.network.sentinelPort();
  }

  /** The port of status, metrics and dashboard, or 0 if there is none. */
  public int adminPort() {
    return observability.admin.port();
  }

  public boolean isLeader() {
    return core.engine.leadership().present().isSelf();
  }

  /** Whether the node has stopped because of a failure. */
  public boolean hasFailed() {
    return hasFailed;
  }

  boolean hasShutdownSaveFailed() {
    return hasShutdownSaveFailed;
  }

  /** Whether the node has been idle for a while, and its last checkpoint has all writes. */
  public boolean isAtRest() {
    return core.engine.state().store().isAtRest();
  }

  /** The memory of the node's copy of vectors. */
  public long vectorCopyBytes() {
    return core.engine.state().vectors().usage().bytes();
  }

  /** Blocks until the node has stopped, by {@link #close} or because of a failure. */
  public void awaitEnd() throws InterruptedException {
    ended.await();
  }

  /**
   * Transfers leadership to another node, answers the accepted requests, and stops. Clients whose
   * requests cannot be answered within a second do not learn the result, as after a crash.
   */
  @Override
  public void close() {
    if (isShutdownRequested.get()) {
      shutdown.join(); // The caller may go on to delete the directory.
    } else {
      stopInOrder(true);
    }
  }

  void stopInOrder(boolean transfersLeadership) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    rivals.close();
    if (hasFailed) {
      observability.status.onStopping();
    } else {
      core.raftLoop.execute(core.watchdog::onStopping);
      if (transfersLeadership
          && !core.transfer.beforeTheEnd(core.network.transport()::isConnected)) {
        logger.warn("leadership transfer before stopping failed node={}", data.identity().nodeId());
      }
      observability.status.onStopping();
      sentinel.awaitOtherMaster(transfersLeadership ? FINISH_MILLIS : 0);
      core.network.finish(FINISH_MILLIS);
      if (core.dumps != null && !core.dumps.beforeStop(shutdownOptions, this::hasFailed)) {
        hasShutdownSaveFailed = isShutdownRequested.get() && shutdownOptions.contains("save");
      }
    }
    closeNow();
  }

  /** See {@link NodeControl#halt}. */
  void halt() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    rivals.close();
    try {
      core.network.close();
      observability.status.close(false);
      stopParts();
      data.abandon();
    } finally {
      ended.countDown();
    }
  }

  /**
   * Handles SHUTDOWN on a new thread, because the calling event loop cannot wait for its own end.
   */
  private void onShutdownCommand(String client, Set<String> options) {
    if (!isShutdownRequested.getAndSet(true)) {
      shutdownOptions = options;
      logger.info("shutdown requested node={} client={}", core.self.id(), client);
      Runnable stop =
          () -> {
            try {
              stopInOrder(true);
            } finally {
              shutdown.complete(null);
            }
          };
      started.thenRun(new Thread(stop, "stopper")::start);
    }
  }

  /** Stops the node after a failure. Damage is recorded first, for the next start. */
  private void stopAfter(Throwable failure) {
    try {
      if (failure instanceof DivergenceException) {
        data.condemnState(String.valueOf(failure.getMessage()));
      }
      String disk = DiskFault.describe(data.directory(), failure);
      whyFailed =
          (disk == null ? FileFault.describe(failure) : disk)
              + data.adviceFor(failure, core.isAlone());
      data.noteDamage(failure);
      core.observer.incidents().onFailure();

    } finally {
      close();
    }
  }

  /**
   * Stops a failed node on a new thread, because the calling raft loop cannot wait for its own end.
   */
  private void onFailure(Throwable failure) {
    hasFailed = true;
    beforeFailedStop.run();
    whyFailed = FileFault.describe(failure);
    Thread stopper = Daemons.of("stopper", () -> stopAfter(failure));
    started.thenRun(stopper::start); // A start in progress would open ports behind the stopper.
  }

  /**
   * Closes the parts, and releases {@link #awaitEnd} even if that fails. Otherwise the process
   * would not exit, and so would not be restarted.
   */
  private void closeNow() {
    try {
      closeParts();
    } finally {
      ended.countDown();
    }
  }

  private void stopParts() {
    try {
      core.observer.incidents().onStop();
    } catch (RuntimeException e) { // It may be what has failed. The threads must end anyway.
      logger.warn("last incidents cannot be reported node={}", core.self.id(), e);
    }
    core.stopTicks();
    timers.forEach(timer -> timer.cancel(false));
    password.close();
    observability.admin.close();
    observability.status.close(true);
    core.stop();
  }

  private void closeParts() {
    stopParts();
    if (!hasFailed && core.threads.apply().hasEndedInOrder()) {
      maybeWriteFinalCheckpoint();
    }
    data.close();
    FailedEntry entry = core.engine.state().failedEntry();
    if (entry != null) {
      logger.error(
          "node stopped at an entry, see heartwood recover --skip-entry if all nodes do node={} index={} command={} reason=\"{}\"",
          data.identity().nodeId(),
          entry.index(),
          entry.command(),
          entry.reason());
    } else if (hasFailed) {
      logger.error(
          "node stopped after a failure node={} reason=\"{}\"",
          data.identity().nodeId(),
          whyFailed);
    } else {
      logger.info("node stopped node={}", data.identity().nodeId());
    }
  }

  /** Writes a last checkpoint if that is possible, so that the next start has nothing to replay. */
  private void maybeWriteFinalCheckpoint() {
    VersionedStore store = core.engine.state().store();
    // A node may apply committed entries before they are in its own log. A checkpoint would wait
    // for them forever, because the log thread has stopped.
    if (store.applied().index() > data.log().lastIndex()) {
      return;
    }
    try {
      store.checkpoint();
    } catch (RuntimeException e) {
      logger.warn("final checkpoint failed, the next start will replay the log", e);
    }
  }
}
