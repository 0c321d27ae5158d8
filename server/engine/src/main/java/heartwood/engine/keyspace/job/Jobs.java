package heartwood.engine.keyspace.job;

import heartwood.engine.keyspace.GarbageQueue;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * All {@link Job}s of a state. There are few, so each question reads all their heads. The answers
 * depend only on the state and a stamp, so they are the same on all nodes. Stateless.
 */
public final class Jobs {
  /** The most jobs that may run at once. */
  public static final int MAX_JOBS = 1024;

  /** The most rows of jobs that one sweep deletes. */
  private static final int SWEEP_ROWS = 1024;

  private static final byte[] HEADS = {KeyLayout.JOB, KeyLayout.JOB_HEAD};

  private record Head(long id, long pinnedRevision, boolean isAbandoned) {}

  private record Part(byte[] rawKey, long objectId) {}

  private Jobs() {}

  /** Whether a job waits for its next slice. */
  public static boolean isRunning(ReadTxn txn, long id, long stampMillis) {
    return Job.liveHead(txn, id, stampMillis) != null;
  }

  /** Whether another job may be saved. */
  public static boolean hasRoom(Keyspace keyspace) {
    List<Head> heads = heads(keyspace.reads(), keyspace.context().stampMillis());
    return heads.stream().filter(head -> !head.isAbandoned()).count() < MAX_JOBS;
  }

  /** The lowest revision that a job reads, or Long.MAX_VALUE. The horizon must not pass it. */
  public static long lowestPinned(ReadTxn txn, long stampMillis) {
    return heads(txn, stampMillis).stream()
        .filter(head -> !head.isAbandoned())
        .mapToLong(Head::pinnedRevision)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Whether {@link #sweep} would find rows to delete at a stamp. */
  public static boolean hasAbandoned(ReadTxn txn, long stampMillis) {
    return heads(txn, stampMillis).stream().anyMatch(Head::isAbandoned);
  }

  /** A job's id is the revision in which it began. */
  public static boolean existUpTo(ReadTxn txn, long revision) {
    return heads(txn, 0).stream().anyMatch(head -> head.id() <= revision);
  }

  /** Deletes some rows of abandoned jobs, and moves their objects to the dead queue. */
  public static void sweep(WriteTxn txn, long stampMillis) {
    int budgetRows = SWEEP_ROWS;
    for (Head head : heads(txn, stampMillis)) {
      if (head.isAbandoned() && budgetRows > 0) {
        budgetRows -= sweepParts(txn, head.id(), budgetRows);
        if (budgetRows > 0) {
          txn.delete(KeyLayout.jobKey(head.id()));
          budgetRows--;
        }
      }
    }
  }

  private static int sweepParts(WriteTxn txn, long id, int maxParts) {
    List<Part> parts = new ArrayList<>();
    try (Cursor cursor = txn.scan(KeyLayout.jobKey(id, 0), KeyLayout.jobKey(id + 1, 0))) {
      while (parts.size() < maxParts && cursor.next()) {
        parts.add(new Part(KeyLayout.bytes(cursor.key()), Job.objectIdOf(cursor.value())));
      }
    }
    for (Part part : parts) {
      txn.delete(part.rawKey());
      if (part.objectId() != KeyEntry.NO_OBJECT) {
        GarbageQueue.addPurged(txn, part.objectId());
      }
    }
    return parts.size();
  }

  private static List<Head> heads(ReadTxn txn, long stampMillis) {
    List<Head> heads = new ArrayList<>();
    try (Cursor cursor = txn.scan(HEADS, KeyLayout.after(HEADS))) {
      while (cursor.next()) {
        long id = cursor.key().getLong(cursor.key().position() + HEADS.length);
        ByteBuffer row = cursor.value();
        heads.add(new Head(id, Job.pinnedRevisionOf(row), Job.isAbandoned(row, stampMillis)));
      }
    }
    return heads;
  }
}
