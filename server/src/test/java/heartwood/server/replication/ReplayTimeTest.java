package heartwood.server.replication;

import static heartwood.testsupport.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.Preloader;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Proxies;
import java.lang.management.ManagementFactory;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What waits for the disk add to the estimate of a replay, over a disk that the test plays. */
class ReplayTimeTest implements Preloader {
  private static final long DISK_NANOS = 5_000_000;

  private final MemoryTables memory = new MemoryTables();
  private boolean fitsIntoMemory;
  private boolean isCold;
  private long diskReads;
  private long reportedReads;
  private long firstWaitNanos;

  @AutoClose
  private final VersionedStore store =
      VersionedStore.open(onDisk(), KeyspaceLifecycle.rowKinds(), 64 << 20, () -> 0, this);

  private final Replica replica = new Replica(memory, store, DataServer.newTable());

  @BeforeEach
  void initialize() {
    replica.write(1000, "c SET first 1");
  }

  @Test
  void waitsCountIfTheStateDoesNotFitIntoMemory() {
    assertThat(replayNanosOfAColdWrite()).isGreaterThanOrEqualTo(firstWaitNanos);
    assertThat(firstWaitNanos).isPositive();
  }

  @Test
  void onlyCpuTimeCountsIfAReplayCanPreloadTheState() {
    fitsIntoMemory = true;
    long cpuBefore = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();

    long nanos = replayNanosOfAColdWrite();

    long cpuNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuBefore;
    assertThat(nanos).isPositive().isLessThanOrEqualTo(cpuNanos);
  }

  @Test
  void readsAndWritesAskForAPreload() {
    isCold = true;
    replica.read(replica.batch("c MGET a b c d e f g h"));
    assertThat(reportedReads).isPositive().isEqualTo(diskReads);

    replica.write(1000, "c SET k 1");

    assertThat(reportedReads).isPositive().isEqualTo(diskReads);
  }

  private long replayNanosOfAColdWrite() {
    isCold = true;
    long before = store.replayNanos();
    replica.write(1000, "c SET k 1");
    return store.replayNanos() - before;
  }

  @Override
  public void onDiskReads(long pages) {
    reportedReads += pages;
  }

  @Override
  public boolean isPossible() {
    return fitsIntoMemory;
  }

  private Tables onDisk() {
    return Proxies.answering(Tables.class, memory, "read", () -> onDisk(memory.read()));
  }

  private TablesReader onDisk(TablesReader reader) {
    return proxy(
        TablesReader.class,
        (self, method, arguments) -> {
          if (isCold && method.getName().equals("get")) {
            long began = System.nanoTime();
            LockSupport.parkNanos(DISK_NANOS);
            firstWaitNanos = firstWaitNanos > 0 ? firstWaitNanos : System.nanoTime() - began;
            diskReads++;
          }
          return method.getName().equals("diskReads")
              ? diskReads
              : method.invoke(reader, arguments);
        });
  }
}
