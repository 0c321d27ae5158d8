package heartwood.tools.importing;

import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A running Redis or Valkey, or all shards of a Redis Cluster. Confined to the main thread. */
final class LiveSource implements Source {
  private static final int MAX_RESTARTS = 3;

  /** Before a switch, the source must get no write for this long. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Pattern DENIAL = Pattern.compile(": NOPERM (.*)");

  private final Shards shards;
  private final Settings settings;
  private final List<Replica> replicas = new ArrayList<>();

  LiveSource(Shards shards, Settings settings) {
    this.shards = shards;
    this.settings = settings;
  }

  @Override
  public String name() {
    return shards.name();
  }

  @Override
  public int shardCount() {
    return shards.servers().size();
  }

  @Override
  public List<RetryingClient> servers() {
    return shards.servers();
  }

  @Override
  public boolean isCheckedFirst() {
    return false;
  }

  /**
   * Checks the source by scanning it. A snapshot would cost the server a fork, and this machine the
   * space for it.
   */
  @Override
  public void check(SourceCheck check) {
    requireCurrent();
    for (RetryingClient server : shards.servers()) {
      // An import with this user would stop at a denial. A drop-in's start needs no user.
      if (check.isForNewNode() && Libraries.areDenied(server)) {
        check.obstacles().addUnchecked("function libraries (the user lacks +function|list)");
      } else {
        Libraries.of(server).forEach(check::function);
      }
      if (check.isForNewNode() && RemoteIndexes.areDenied(server)) {
        check.obstacles().addUnchecked("search indexes (the user lacks +ft._list)");
      } else {
        RemoteIndexes.read(server, check, settings);
      }
      try {
        checkKeys(server, check);
      } catch (Failure e) {
        Matcher denial = DENIAL.matcher(String.valueOf(e.getMessage()));
        if (!check.isForNewNode() || !denial.find()) {
          throw e;
        }
        check.obstacles().addUnchecked("the keys (" + denial.group(1) + ")");
        check.obstacles().advise("To check the keys, give the user ~* +select +@read.");
      }
    }
  }

  private void checkKeys(RetryingClient server, SourceCheck check) {
    String reason = AccessTimes.whyReadsTouch(server);
    RemoteValues values = new RemoteValues(server);
    try (Progress progress = Progress.beginKeys("checking", RemoteValues.keyCount(server))) {
      if (reason == null) {
        values.readAll(check, progress::add);
      } else {
        boolean evicts = AccessTimes.decideEviction(server);
        RemoteValues.scanAll(
            server,
            (database, keys) -> {
              List<byte[]> large = KeyOutlines.check(server, database, keys, !evicts, check);
              values.read(database, large, check);
            },
            progress::add);
        check.onValuesUnread(reason);
        if (evicts) {
          AccessTimes.warnIfReadsTouch(server, "a comparison or a copy with SCAN", settings);
        }
      }
    }
    values.warnOfUnknownRecords(settings);
    if (values.hasUnknownRecords()) {
      check
          .obstacles()
          .addRefusal(
              Obstacles.Kind.TYPES,
              "the keys of the warning above, which only --scan imports",
              null);
    }
  }

  @Override
  public void copy(BatchWriter writer, Unsupported unsupported) throws IOException {
    requireCurrent();
    boolean isAtStart = isAtStart(writer);
    if (writer.mark(0).origin().equals(ScanCopy.ORIGIN) || (settings.scans() && isAtStart)) {
      scan(writer, unsupported);
      return;
    }
    if (settings.compares() && !settings.follows()) {
      String step = "unless you add --no-compare, the comparison";
      shards.servers().forEach(server -> AccessTimes.warnIfReadsTouch(server, step, settings));
    }
    try {
      replicateUntilDone(writer, unsupported);
    } catch (ReplicationLink.Refused e) {
      if (settings.follows() || !isAtStart(writer)) {
        throw Failure.failed(
            "the source refuses PSYNC: "
                + String.valueOf(e.getMessage()).strip()
                + ". Allow it, or stop the writers and import with --scan, without --follow.");
      }
      settings.report(
          "The source refuses PSYNC. Using SCAN and DUMP: its writers must be stopped.");
      onEnded();
      scan(writer, unsupported);
    }
  }

  /** Returns when the servers have all writes of their masters, if they are replicas. */
  private void requireCurrent() {
    shards.requireSameSlots();
    shards.servers().forEach(Upstream::awaitMaster);
  }

  private boolean isAtStart(BatchWriter writer) {
    return IntStream.range(0, shardCount()).allMatch(i -> writer.mark(i).equals(Mark.START));
  }

  private void scan(BatchWriter writer, Unsupported unsupported) {
    if (settings.follows()) {
      throw Failure.failed("this import uses SCAN, so it cannot follow. Leave out --follow.");
    }
    for (int i = 0; i < shardCount(); i++) {
      RetryingClient server = shards.servers().get(i);
      AccessTimes.warnIfReadsTouch(server, "the copy with SCAN and DUMP", settings);
      String summary = ScanCopy.run(server, i, writer, unsupported, settings);
      settings.report("Imported %s from %s.", summary, server);
    }
    Libraries.settle(shards.servers(), writer.cluster(), writer, settings);
    compare(writer, List.of());
    requireCurrent();
  }

  private void replicateUntilDone(BatchWriter writer, Unsupported unsupported) throws IOException {
    for (RetryingClient server : shards.servers()) {
      int shard = replicas.size();
      replicas.add(
          new Replica(server, shard, new Spool(settings.spool(), shards.spoolName(shard))));
    }
    for (int restarts = 0; ; restarts++) {
      try {
        replicate(writer, unsupported);
        return;
      } catch (ReplicationLink.Gap e) {
        String gap = "the source no longer has the writes that follow the import's position";
        if (!writer.confirmed().wasEmpty()) {
          throw Failure.failed(
              gap + ". --restart copies everything again, but keeps the keys that it has deleted.");
        } else if (writer.confirmed().followed()) {
          // The source may have restarted without its data. Then the cluster has the only copy.
          throw Failure.failed(
              gap + ". Check its data: --restart deletes the imported keys, and copies it again.");
        } else if (restarts == MAX_RESTARTS) {
          throw Failure.failed(
              gap + ". Raise its repl-backlog-size and client-output-buffer-limit.");
        }
        settings.report("Starting again with a new snapshot: %s.", gap);
        writer.restart(shardCount());
      }
    }
  }

  private void replicate(BatchWriter writer, Unsupported unsupported) throws IOException {
    for (int i = 0; i < replicas.size(); i++) {
      replicas.get(i).connect(writer.mark(i));
    }
    if (isAtStart(writer)) {
      settings.report("Waiting for a snapshot of %s.", name());
    }
    replicas.forEach(Replica::awaitStream);
    copySnapshots(writer, unsupported);
    replicas.forEach(replica -> replica.beginCommands(writer, unsupported, settings));
    LagReport lag = new LagReport(settings);
    while (settings.follows()) {
      advance(writer, lag);
    }
    catchUp(writer, lag);
    long clientWrites = clientWriteCount();
    long quietUntilNanos = System.nanoTime() + (writer.confirmed().followed() ? QUIET_NANOS : 0);
    compare(
        writer,
        IntStream.range(0, replicas.size())
            .mapToObj(i -> new ChangedKeys(replicas.get(i), writer.mark(i)))
            .toList());
    while (System.nanoTime() - quietUntilNanos < 0 && clientWriteCount() == clientWrites) {
      advance(writer, lag);
    }
    catchUp(writer, lag);
    shards.requireSameSlots();
    if (clientWriteCount() > clientWrites) {
      onLateWrites(writer);
    }
    Libraries.settle(shards.servers(), writer.cluster(), writer, settings);
  }

  private void copySnapshots(BatchWriter writer, Unsupported unsupported) throws IOException {
    SourceCheck check = new SourceCheck(settings, writer.cluster());
    Map<Integer, Integer> streamDatabases = new TreeMap<>();
    for (int i = 0; i < replicas.size(); i++) {
      if (writer.mark(i).part() == Mark.SNAPSHOT) {
        streamDatabases.put(i, replicas.get(i).checkSnapshot(check));
      }
    }
    check.requireImportable();
    for (Map.Entry<Integer, Integer> each : streamDatabases.entrySet()) {
      String summary =
          replicas.get(each.getKey()).copySnapshot(writer, unsupported, each.getValue());
      settings.report("Imported %s from %s.", summary, shards.servers().get(each.getKey()));
    }
  }

  /** Applies the commands that the source has run until now. */
  private void catchUp(BatchWriter writer, LagReport lag) throws IOException {
    requireCurrent();
    List<Long> offsets = replicas.stream().map(Replica::serverOffset).toList();
    while (IntStream.range(0, offsets.size())
        .anyMatch(i -> writer.mark(i).offset() < offsets.get(i))) {
      advance(writer, lag);
    }
    writer.flush();
  }

  private void advance(BatchWriter writer, LagReport lag) throws IOException {
    boolean hasAdvanced = false;
    for (Replica replica : replicas) {
      hasAdvanced |= replica.tryAdvance(writer);
    }
    if (!hasAdvanced || lag.isDue()) {
      writer.flush();
      for (int i = 0; i < replicas.size(); i++) {
        replicas.get(i).onConfirmed(writer.mark(i));
      }
    }
    if (lag.isDue()) {
      shards.requireSameSlots();
      sample(writer, lag);
    }
    if (Thread.interrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    if (!hasAdvanced) {
      LockSupport.parkNanos(Replica.POLL_NANOS);
    }
  }

  /** A replica may find its master again, so the import keeps following it. */
  private void sample(BatchWriter writer, LagReport lag) {
    try {
      lag.sample(
          shards.servers().stream().mapToLong(Upstream::masterOffset).sum(),
          writer.confirmed().marks().stream().mapToLong(Mark::offset).sum(),
          replicas.stream().mapToLong(replica -> replica.replay().commandCount()).sum());
    } catch (Failure e) {
      lag.onUnknown(String.valueOf(e.getMessage()));
    }
  }

  private void compare(BatchWriter writer, List<ChangedKeys> changes) {
    if (settings.compares()) {
      new ServerComparison(shards.servers(), changes, writer.cluster(), settings).run(writer);
    }
  }

  private long clientWriteCount() {
    return replicas.stream().mapToLong(replica -> replica.replay().clientWriteCount()).sum();
  }

  private void onLateWrites(BatchWriter writer) {
    if (writer.confirmed().followed()) {
      throw Failure.failed("clients still write to the source. Stop them before the switch.");
    }
    settings.report("Clients still write to the source. Their later writes are not imported.");
  }

  @Override
  public void onEnded() throws IOException {
    for (Replica replica : replicas) {
      replica.remove();
      replica.close();
    }
    replicas.clear();
  }

  @Override
  public void close() throws IOException {
    for (Replica replica : replicas) {
      replica.close();
    }
    shards.close();
  }
}
