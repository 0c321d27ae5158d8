package heartwood.tests.process;

import heartwood.resp.Reply;
import heartwood.tests.rig.Replied;
import heartwood.testsupport.ScratchDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the time from sending a write to the leader until a reader has its change: for the
 * change feed and for etcd's Watch, with three nodes each, and the reader on the leader or on a
 * follower. The four cases take turns, with one write in flight. Arguments: the writes of each case
 * for the warm-up, and for the measurement.
 */
final class FeedLatencyBenchmark {
  private static final String VALUE = "v".repeat(100);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** Sends a write and waits for its reply. */
  private interface Write {
    void run() throws IOException, InterruptedException;
  }

  /**
   * @param arrivals gets the time at which each change reaches the reader
   */
  private record Case(String name, Write write, BlockingQueue<Long> arrivals) {}

  private FeedLatencyBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (ScratchDirectory directory = ScratchDirectory.create("feed-latency");
        ClusterRig rig = ClusterRig.start(3, "--election-timeout-ms", "1500");
        EtcdCluster etcd = new EtcdCluster(directory.path())) {
      rig.awaitVersion();
      int etcdLeader = etcd.start();
      List<Case> cases = new ArrayList<>();
      for (String place : List.of("leader", "follower")) {
        int node = place.equals("leader") ? rig.awaitLeader() : rig.follower();
        RawConnection writer = rig.connectProxy(rig.awaitLeader());
        cases.add(
            new Case(
                "Heartwood, " + place,
                () -> writer.call("SET", place, VALUE),
                follow(rig.connectProxy(node), place)));
        int member = place.equals("leader") ? etcdLeader : (etcdLeader + 1) % 3;
        cases.add(
            new Case(
                "etcd, " + place,
                () -> etcd.put(etcdLeader, place, VALUE),
                etcd.watch(member, place)));
      }
      measure(cases, Integer.parseInt(arguments[0]));
      long[][] nanos = measure(cases, Integer.parseInt(arguments[1]));
      for (int i = 0; i < cases.size(); i++) {
        long[] sorted = nanos[i];
        Arrays.sort(sorted);
        System.out.printf(
            "%-20s p50 %.2f ms  p90 %.2f ms  p99 %.2f ms%n",
            cases.get(i).name(),
            sorted[sorted.length / 2] / 1e6,
            sorted[sorted.length * 9 / 10] / 1e6,
            sorted[sorted.length * 99 / 100] / 1e6);
      }
    }
  }

  private static long[][] measure(List<Case> cases, int writes)
      throws IOException, InterruptedException {
    long[][] nanos = new long[cases.size()][writes];
    for (int write = 0; write < writes; write++) {
      for (int i = 0; i < cases.size(); i++) {
        long begin = System.nanoTime();
        cases.get(i).write().run();
        nanos[i][write] = EtcdCluster.take(cases.get(i).arrivals()) - begin;
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    return nanos;
  }

  private static BlockingQueue<Long> follow(RawConnection reader, String key) throws IOException {
    Reply now = Replied.elements(reader.call("TIMELINE", "NOW")).get(0);
    String first = (((Reply.IntegerReply) now).value() + 1) + "-0";
    BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
    Thread thread = new Thread(() -> read(reader, key, first, arrivals));
    thread.setDaemon(true);
    thread.start();
    return arrivals;
  }

  private static void read(
      RawConnection reader, String key, String first, BlockingQueue<Long> arrivals) {
    try (reader) {
      for (String id = first; ; ) {
        Reply reply = reader.call("XREAD", "BLOCK", "0", "STREAMS", "__changes__:" + key, id);
        long now = System.nanoTime();
        for (Reply entry :
            Replied.elements(Replied.elements(Replied.elements(reply).get(0)).get(1))) {
          List<Reply> parts = Replied.elements(entry);
          id = Replied.text(parts.get(0));
          if (Replied.text(Replied.elements(parts.get(1)).get(1)).equals("set")) {
            arrivals.add(now);
          }
        }
      }
    } catch (IOException e) {
      // The cluster was stopped. If that was too early, the measurement times out.
    }
  }
}
