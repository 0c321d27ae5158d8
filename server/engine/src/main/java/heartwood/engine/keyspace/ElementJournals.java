package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records which elements of an object clients write while a job reads that object. The job then
 * catches up without another scan. Confined to the thread of its keyspace.
 *
 * <p>A {@code Job} stores its state in numbered <i>parts</i>, and each part can have a journal. An
 * element's <i>kind</i> is the byte after the object id in its raw key: see {@link KeyLayout}.
 *
 * <p>The rows look like parts of the job that own no object, so they are swept with an abandoned
 * job. An element's id is its raw key after the object id. All numbers are big endian:
 *
 * <pre>
 *   watch     45 │ 02 │ job 8 │ 7F FF FF FF │ part 4   →  format 1 │ 0 8 │ object id 8 │ kinds 1 │ 1
 *   journal   45 │ 02 │ job 8 │ 2^31 + part 4 │ id …   →  format 1 │ 0 8
 * </pre>
 */
public final class ElementJournals {
  private static final int WATCHES = Integer.MAX_VALUE;
  private static final byte[] NO_OBJECT = {1, 0, 0, 0, 0, 0, 0, 0, 0};
  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;

  /**
   * @param revision of the first write that the job has not taken yet
   */
  public record Written(byte[] id, long revision) {}

  private record Watch(long job, int part) {}

  private final RunningCommand command;
  private final RowWriter rows;

  /**
   * The watches by object id; null until they are read. Invariant: it has every stored watch. It
   * may have more, so only the row decides.
   */
  private @Nullable Map<Long, List<Watch>> watches;

  ElementJournals(RunningCommand command, RowWriter rows) {
    this.rows = rows;
    this.command = command;
  }

  void reload() {
    watches = null;
  }

  /**
   * Starts to record later writes to an object's elements, in the journal of one part of a job.
   * Only elements with a kind from {@code firstKind} to {@code lastKind}, inclusive, are recorded.
   */
  public void watch(long job, int part, long objectId, byte firstKind, byte lastKind) {
    ByteBuffer row = ByteBuffer.allocate(NO_OBJECT.length + Long.BYTES + 2);
    row.put(NO_OBJECT).putLong(objectId).put(firstKind).put(lastKind);
    rows.putRow(watchKey(job, part), row.array());
    reload();
  }

  public void unwatch(long job, int part) {
    rows.deleteRow(watchKey(job, part));
  }

  /** The first elements in a part's journal, in the order of their ids. */
  public List<Written> first(long job, int part, int max) {
    byte[] begin = journalKey(job, part, new byte[0]);
    List<Written> found = new ArrayList<>();
    try (Cursor cursor = command.reads().scan(begin, KeyLayout.after(begin))) {
      while (found.size() < max && cursor.next()) {
        byte[] rawKey = KeyLayout.bytes(cursor.key());
        found.add(
            new Written(Arrays.copyOfRange(rawKey, begin.length, rawKey.length), cursor.born()));
      }
    }
    return found;
  }

  public boolean contains(long job, int part, byte[] id) {
    return command.reads().get(journalKey(job, part, id)) != null;
  }

  public void remove(long job, int part, byte[] id) {
    rows.deleteRow(journalKey(job, part, id));
  }

  void onWrite(byte[] rawKey) {
    if (watches == null) {
      watches = read();
    }
    if (!watches.isEmpty()) {
      long objectId = ByteBuffer.wrap(rawKey).getLong(1);
      for (Watch watch : watches.getOrDefault(objectId, List.of())) {
        record(watch, objectId, rawKey);
      }
    }
  }

  private void record(Watch watch, long objectId, byte[] rawKey) {
    Row row = command.reads().get(watchKey(watch.job(), watch.part()));
    if (row == null) {
      return;
    }
    ByteBuffer watched = watchedIn(row.value());
    byte kind = rawKey[OBJECT_BYTES];
    if (watched.getLong() == objectId && kind >= watched.get() && kind <= watched.get()) {
      byte[] id = Arrays.copyOfRange(rawKey, OBJECT_BYTES, rawKey.length);
      byte[] journalKey = journalKey(watch.job(), watch.part(), id);
      if (command.reads().get(journalKey) == null) {
        command.writes().put(journalKey, NO_OBJECT);
      }
    }
  }

  private Map<Long, List<Watch>> read() {
    Map<Long, List<Watch>> found = new HashMap<>();
    byte[] heads = {KeyLayout.JOB, KeyLayout.JOB_HEAD};
    try (Cursor jobs = command.reads().scan(heads, KeyLayout.after(heads))) {
      while (jobs.next()) {
        long job = jobs.key().getLong(jobs.key().position() + heads.length);
        byte[] begin = KeyLayout.jobKey(job, WATCHES);
        try (Cursor cursor = command.reads().scan(begin, KeyLayout.after(begin))) {
          while (cursor.next()) {
            int part = cursor.key().getInt(cursor.key().position() + begin.length);
            found
                .computeIfAbsent(watchedIn(cursor.value()).getLong(), id -> new ArrayList<>())
                .add(new Watch(job, part));
          }
        }
      }
    }
    return found;
  }

  private static ByteBuffer watchedIn(ByteBuffer row) {
    return row.slice().position(NO_OBJECT.length);
  }

  private static byte[] watchKey(long job, int part) {
    return join(KeyLayout.jobKey(job, WATCHES), ByteBuffer.allocate(4).putInt(part).array());
  }

  private static byte[] journalKey(long job, int part, byte[] id) {
    return join(KeyLayout.jobKey(job, Integer.MIN_VALUE + part), id);
  }

  private static byte[] join(byte[] head, byte[] tail) {
    return ByteBuffer.allocate(head.length + tail.length).put(head).put(tail).array();
  }
}
