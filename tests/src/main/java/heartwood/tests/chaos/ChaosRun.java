package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.storage.PrivateFiles;
import heartwood.tests.chaos.FaultPlan.Fault;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.history.HistoryChecker;
import heartwood.tests.history.HistoryFile;
import heartwood.tests.history.Operation;
import heartwood.tests.history.OperationKind;
import heartwood.tests.history.Outcome;
import heartwood.testsupport.Await;
import heartwood.tools.proxy.FaultProxy;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A run: a cluster, its clients, and faults until the time is up. After that there are no more
 * faults: every client must succeed again, and all nodes must reach the same state. Confined to one
 * thread.
 *
 * <p>With {@code --cache}, the clients overfill a cache: its keys may vanish but never come back,
 * and no other key may be lost.
 *
 * <p>A run kills and pauses nodes, breaks and slows links, fills disks, replaces members, and
 * purges history. Meanwhile clients write, read, publish and use queues.
 */
final class ChaosRun {
  private static final Duration RECOVERY = Duration.ofSeconds(10);
  private static final Duration CALM = Duration.ofMinutes(2);

  /** Limits so small that a node constantly needs more disk space. */
  private static final List<String> NARROW =
      List.of("--log-max-bytes", "1mb", "--overlay-max-bytes", "1mb");

  private static final String EXPLAINED_ERRORS =
      "(MOVED|CLUSTERDOWN|LOADING|TRYAGAIN|UNCERTAIN|MISCONF) .*|.*not executed.*";

  private static final int READS_PER_TRIP = 50;
  private static final int MAX_PAST_READS = 200;

  private final ChaosOptions options;
  private final LoadClient.Source moreClients;
  private final PrintStream out;
  private final List<FaultEvent> events = new ArrayList<>();
  private final List<String> complaints = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();
  private final List<LoadClient> clients = new ArrayList<>();
  private Function<LocalCluster, List<CheckedLoad>> moreLoads = cluster -> List.of();
  private boolean hasFullDisks;

  ChaosRun(ChaosOptions options, PrintStream out) {
    this(options, (cluster, workload, recorder) -> List.of(), out);
  }

  ChaosRun(ChaosOptions options, LoadClient.Source moreClients, PrintStream out) {
    this.options = options;
    this.moreClients = moreClients;
    this.out = out;
  }

  /** Adds workloads with their own checkers. They must tolerate the errors of the run's faults. */
  ChaosRun withLoads(Function<LocalCluster, List<CheckedLoad>> start) {
    moreLoads = start;
    return this;
  }

  /** Runs the test, writes the result files, and returns whether all checks passed. */
  boolean run() throws IOException {
    PrivateFiles.createDirectories(options.directory());
    ClusterLayout layout =
        ClusterLayout.mapped(options.directory(), options.nodeCount(), nodeFlags());
    if (!options.limps().isEmpty()) {
      layout.withAdminPorts();
    }
    try (HistoryFile file = HistoryFile.create(options.historyFile());
        FaultProxy proxy = new FaultProxy(options.seed());
        SmallDisks disks = new SmallDisks()) {
      file.remark("seed " + options.seed() + ", faults " + options.faults());
      Set<FaultKind> kinds = possible(layout, disks);
      for (MemberAddress member : layout.members()) {
        proxy.listen(member.id(), member.peerPort(), layout.peerPort(member.id()));
      }
      ClusterSetup setup = options.setup();
      proxy.setRoundTripMillis(setup.roundTripMillis());
      if (!setup.equals(ClusterSetup.DEFAULT)) {
        remark(
            "round trip %d ms, directives %s, other builds %s"
                .formatted(setup.roundTripMillis(), setup.directives(), setup.builds()));
      }
      try (LocalCluster cluster = layout.withBuilds(setup.builds()).withServerDefaults().start()) {
        Recorder recorder = new Recorder(file);
        Workload workload = new Workload(recorder::now, fillsDisks());
        FaultInjector injector = new FaultInjector(cluster, workload, proxy, disks, recorder::now);
        disturb(cluster, recorder, workload, injector, kinds);
        checkNodes(cluster);
        cluster.killAll(); // The report has the nodes that failed.
        return report(recorder, file);
      }
    }
  }

  private String[] nodeFlags() {
    List<String> flags = new ArrayList<>(fillsDisks() ? NARROW : List.of());
    flags.addAll(options.reads().flags());
    flags.addAll(List.of("--read-staleness-max", "" + Tally.MAX_STALENESS_MILLIS));
    if (!options.limps().isEmpty()) {
      flags.addAll(List.of("--overlay-max-bytes", "1mb")); // A stuck checkpoint must matter soon.
    }
    if (options.ioThreads() != 0) {
      flags.addAll(List.of("--io-threads", "" + options.ioThreads()));
    }
    options
        .setup()
        .directives()
        .forEach((name, value) -> flags.addAll(List.of("--" + name, value)));
    return flags.toArray(String[]::new);
  }

  private boolean fillsDisks() {
    return options.faults().contains(FaultKind.DISK);
  }

  /** The kinds of faults that this machine allows. */
  private Set<FaultKind> possible(ClusterLayout layout, SmallDisks disks) {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    kinds.addAll(options.faults());
    if (kinds.contains(FaultKind.DISK)) {
      try {
        for (MemberAddress member : layout.members()) {
          disks.mount(layout.directory(member.id()));
        }
      } catch (IOException e) {
        kinds.remove(FaultKind.DISK);
        remark("no disk faults: a small file system cannot be mounted here: " + e.getMessage());
      }
    }
    return kinds;
  }

  private void disturb(
      LocalCluster cluster,
      Recorder recorder,
      Workload workload,
      FaultInjector injector,
      Set<FaultKind> kinds) {
    List<CheckedLoad> loads = new ArrayList<>(moreLoads.apply(cluster));
    if (options.hasCounters()) {
      loads.add(new OnceCounters(cluster, EXPLAINED_ERRORS));
      loads.add(new WatchedCounters(cluster, 2 * cluster.size()));
    }
    if (options.hasCache()) {
      loads.add(new CachedPages(cluster, EXPLAINED_ERRORS));
    }
    FaultLoop loop = new FaultLoop(injector, loads, listener(cluster, injector, recorder));
    FrozenLeader frozen = injector.frozenLeader();
    for (int number = 0; number < options.clientCount(); number++) {
      clients.add(
          new ChaosClient(
              number, cluster::memberAddresses, workload, frozen, recorder, options.seed()));
    }
    Messages messages = new Messages(recorder);
    if (options.timerClientCount() > 0) {
      Probes probes = new Probes(recorder, messages, options, injector::isolatedSinceNanos);
      for (int place = 0; place < options.timerClientCount(); place++) {
        clients.add(
            new TimerClient(
                place, options, cluster::memberAddresses, workload, frozen, probes, recorder));
      }
      cluster.members().forEach(node -> messages.subscribe(cluster::memberAddresses, node));
    }
    clients.addAll(moreClients.create(cluster, workload, recorder));
    List<Thread> threads = new ArrayList<>();
    clients.forEach(client -> threads.add(Daemons.start("client-" + threads.size(), client)));
    for (LimpCase limp : options.limps()) {
      try {
        remark(limp.name() + ": " + new LimpTrial(cluster, limp, recorder).run());
      } catch (IOException | AssertionError e) {
        complain(limp.name() + ": " + e.getMessage());
      }
    }
    // Recoveries may use up the time before the plan ends.
    loop.inject(
        FaultPlan.draw(options.seed(), kinds, options.duration().toMillis()),
        () -> events.size() >= kinds.size() && recorder.now() > options.duration().toNanos());
    awaitUntil(
        recorder, options.duration().toNanos()); // Run for the full time, even without faults.
    awaitSuccess(cluster, recorder);
    clients.forEach(LoadClient::stop);
    threads.forEach(ChaosRun::join);
    messages.finish();
    loop.finish();
    complaints.addAll(recorder.failures());
    if (!recorder.checkCounts().isEmpty()) {
      remarks.add("replies that were checked: " + recorder.checkCounts());
    }
    readAll(cluster, recorder);
  }

  private FaultLoop.Listener listener(
      LocalCluster cluster, FaultInjector injector, Recorder recorder) {
    return new FaultLoop.Listener() {
      @Override
      public void onFailure(String what, Throwable cause) {
        complain(what);
      }

      @Override
      public void afterFault(Fault fault, FaultEvent event) {
        hasFullDisks |= fault.form().kind() == FaultKind.DISK;
        events.add(event);
        out.println(Report.line(event));
        awaitWhole(injector, fault, recorder);
        awaitUntil(recorder, recorder.now() + fault.restMillis() * 1_000_000L);
        restartEnded(cluster, event);
      }

      @Override
      public void onChecked(CheckedLoad load) {
        remark(load.name() + " counted " + load.successes() + " times");
      }
    };
  }

  private void restartEnded(LocalCluster cluster, FaultEvent event) {
    for (int node : cluster.members()) {
      Integer code = cluster.exitCode(node);
      if (code != null) {
        String what = "node " + node + " ended by itself with " + code;
        if (hasFullDisks) {
          remark(what);
        } else {
          complain(what + " after: " + Report.line(event).trim());
        }
        cluster.launch(node);
      }
    }
  }

  /**
   * Usually waits for the cluster to recover from a fault. Sometimes returns at once, so that the
   * next fault hits during recovery.
   */
  private void awaitWhole(FaultInjector injector, Fault fault, Recorder recorder) {
    long deadline = recorder.now() + RECOVERY.toNanos();
    if (fault.pick() % 4 != 0) {
      Await.until(
          "the cluster is whole, or has had its time",
          CALM,
          () -> injector.isWhole() || recorder.now() > deadline);
    }
  }

  private static void awaitUntil(Recorder recorder, long nanos) {
    Duration bound = Duration.ofNanos(Math.max(0, nanos - recorder.now())).plus(CALM);
    Await.until("the time has come", bound, () -> recorder.now() >= nanos);
  }

  // ---- Without faults ----

  private void awaitSuccess(LocalCluster cluster, Recorder recorder) {
    long calmNanos = recorder.now();
    out.printf("%9.3f s  no more faults: every client must succeed again%n", calmNanos / 1e9);
    try {
      cluster.awaitAllAnswering();
      Await.until(
          () ->
              "every client succeeds again; these do not: "
                  + clients.stream()
                      .filter(client -> client.lastSuccessNanos < calmNanos)
                      .map(clients::indexOf)
                      .toList(),
          CALM,
          () -> clients.stream().allMatch(client -> client.lastSuccessNanos >= calmNanos));
      Await.until(
          () -> "every check has had a reply: " + recorder.checkCounts(),
          CALM,
          () -> !recorder.checkCounts().containsValue(0));
    } catch (AssertionError e) {
      complain(e.getMessage() + "\n" + cluster.describe());
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join(CALM.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Reads every object again, and repeats the reads of the past, on one node after the other. */
  private void readAll(LocalCluster cluster, Recorder recorder) {
    Map<String, OperationKind> objects = new LinkedHashMap<>();
    List<Request> past = new ArrayList<>();
    for (Operation operation : recorder.operations()) {
      String revision = operation.argument();
      if (operation.kind() != OperationKind.PAST) {
        objects.put(operation.key(), Workload.readOf(operation.kind()));
      } else if (operation.outcome() == Outcome.OK
          && revision != null
          && past.size() < MAX_PAST_READS) {
        past.add(Workload.past(operation.key(), revision));
      }
    }
    List<Request> requests = new ArrayList<>();
    objects.forEach((object, kind) -> requests.add(Workload.readAgain(object, kind)));
    if (past.isEmpty() && !options.faults().contains(FaultKind.HISTORY)) {
      complain("no read as of now was answered, so nothing is known of the past");
    }
    try {
      for (int node : cluster.members()) {
        try (RawConnection connection = cluster.connect(node)) {
          cluster.awaitServing(
              connection); // A node that has just restarted may not know its leader.
        }
      }
      for (int i = 0; i < requests.size(); i += READS_PER_TRIP) {
        int node = cluster.members().get(i / READS_PER_TRIP % cluster.members().size());
        int end = Math.min(requests.size(), i + READS_PER_TRIP);
        read(cluster.connect(node), node, requests.subList(i, end), recorder);
      }
      for (int node : cluster.members()) {
        read(cluster.connect(node), node, past, recorder);
      }
    } catch (IOException | UncheckedIOException | AssertionError e) {
      complain("a read of the end was not answered: " + e);
    }
  }

  private void read(RawConnection connection, int node, List<Request> requests, Recorder recorder)
      throws IOException {
    try (connection) {
      for (Request request : requests) {
        long invokeNanos = recorder.now();
        Reply reply = connection.call(request.command());
        Operation told =
            request
                .operations(options.clientCount() + node, reply, invokeNanos, recorder.now())
                .get(0);
        recorder.add(told);
        String error = RawConnection.errorOf(reply);
        boolean isForgotten =
            told.kind() == OperationKind.PAST
                && error != null
                && (error.startsWith("COMPACTED ") || error.startsWith("PURGED "));
        if (told.outcome() != Outcome.OK && !isForgotten) {
          complain("a read of the end failed: " + told.sentence() + ", " + error);
        }
      }
    }
  }

  private void checkNodes(LocalCluster cluster) {
    try {
      cluster.awaitEqualStates();
    } catch (AssertionError e) {
      complain(e.getMessage() + "\n" + cluster.describe());
    }
    for (int node = 1; node <= cluster.size(); node++) {
      for (String error : cluster.errors(node)) {
        String what = "node " + node + " logged: " + error;
        if (hasFullDisks) {
          remark(what);
        } else {
          complain(what);
        }
      }
    }
  }

  private void complain(String what) {
    complaints.add(what);
    out.println("BROKEN: " + what);
  }

  private void remark(String what) {
    remarks.add(what);
    out.println(what);
  }

  // ---- The verdict ----

  private boolean report(Recorder recorder, HistoryFile file) throws IOException {
    file.close();
    List<Operation> operations = recorder.operations();
    Report report =
        new Report(
            options,
            operations,
            recorder.errors(),
            events,
            remarks,
            complaints,
            new HistoryChecker().judge(operations));
    PrivateFiles.write(options.reportFile(), report.text());
    PrivateFiles.write(options.timelineFile(), TimelineSvg.draw(operations, events));
    out.print(report.text());
    return report.isOk();
  }
}
