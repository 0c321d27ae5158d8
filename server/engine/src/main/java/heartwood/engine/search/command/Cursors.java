package heartwood.engine.search.command;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.CommandRandom;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.search.aggregate.Aggregation;
import heartwood.engine.search.aggregate.Datum;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The results of aggregations that clients read in pages. They are in this node's heap, and are no
 * part of the state. Thread-safe.
 */
public final class Cursors {
  // The defaults of Redis.
  static final int DEFAULT_PAGE_ROWS = 1000;
  static final int MAX_IDLE_MILLIS = 300_000;

  private static final int MAX_OF_USER = 128;

  /** A sixteenth of the heap. One user may take half of it. */
  private static final long MAX_BYTES = MemoryBounds.MAX_REPLIES_BYTES / 2;

  /** Only this user finds a cursor, only under this index, and only until the next purge. */
  record Owner(int user, long indexId, long lastPurge) {}

  /** Some rows, and the id of the cursor that has the rest, or 0. */
  record Page(long total, List<Map<String, Datum>> rows, long id) {}

  private static final class Open {
    final Owner owner;
    final Aggregation.Result result;
    final int maxIdleMillis;
    int pageRows;
    int position;
    long expiryMillis;

    Open(Owner owner, Aggregation.Result result, int maxIdleMillis) {
      this.owner = owner;
      this.result = result;
      this.maxIdleMillis = maxIdleMillis;
    }
  }

  private final LongSupplier clockMillis;
  private final Map<Long, Open> open = new HashMap<>();

  public Cursors(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  /** Returns the first page, and keeps the rest. */
  synchronized Page open(
      Owner owner,
      Aggregation.Result result,
      int pageRows,
      int maxIdleMillis,
      CommandRandom random) {
    if (result.rows().size() <= pageRows) {
      return new Page(result.total(), result.rows(), 0);
    }
    dropExpired();
    requireCapacity(owner.user(), result.bytes());
    // A counter would give the id of a lost cursor to a new one.
    long id;
    do {
      id = 1 + random.next(Integer.MAX_VALUE);
    } while (open.containsKey(id));
    Open cursor = new Open(owner, result, Math.min(maxIdleMillis, MAX_IDLE_MILLIS));
    open.put(id, cursor);
    return nextPage(id, cursor, pageRows);
  }

  private void requireCapacity(int user, long moreBytes) {
    List<Open> own = open.values().stream().filter(each -> each.owner.user() == user).toList();
    Errors.require(
        own.size() < MAX_OF_USER, "ERR too many cursors: a user can have " + MAX_OF_USER);
    Errors.require(
        bytesOf(own) + moreBytes <= MAX_BYTES / 2
            && bytesOf(open.values()) + moreBytes <= MAX_BYTES,
        "ERR cursors have no memory for these rows. Load fewer, or delete other cursors");
  }

  private static long bytesOf(Collection<Open> cursors) {
    return cursors.stream().mapToLong(each -> each.result.bytes()).sum();
  }

  /** Returns the next page. With 0 rows, it has the size of the last one. */
  synchronized Page read(Owner owner, long id, int pageRows) {
    Open cursor = find(owner, id, "Cursor not found, id: " + id);
    return nextPage(id, cursor, pageRows == 0 ? cursor.pageRows : pageRows);
  }

  synchronized void delete(Owner owner, long id) {
    find(owner, id, "Cursor does not exist");
    open.remove(id);
  }

  private Page nextPage(long id, Open cursor, int pageRows) {
    List<Map<String, Datum>> rows = cursor.result.rows();
    int from = cursor.position;
    cursor.position += Math.min(pageRows, rows.size() - from);
    cursor.pageRows = pageRows;
    cursor.expiryMillis = clockMillis.getAsLong() + cursor.maxIdleMillis;
    boolean isLast = cursor.position == rows.size();
    if (isLast) {
      open.remove(id);
    }
    return new Page(cursor.result.total(), rows.subList(from, cursor.position), isLast ? 0 : id);
  }

  private Open find(Owner owner, long id, String errorIfLost) {
    dropExpired();
    Open cursor = open.get(id);
    if (cursor == null || !cursor.owner.equals(owner)) {
      throw new CommandException(errorIfLost);
    }
    return cursor;
  }

  public synchronized void dropExpired() {
    long now = clockMillis.getAsLong();
    open.values().removeIf(each -> each.expiryMillis < now);
  }
}
