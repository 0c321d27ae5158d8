package heartwood.engine.history.writers;

import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an {@link Activity} for each client name, address or connection, in each database. When the
 * table is full, it forgets the half with the fewest writes. So a million connections with one
 * write each do not displace a busy one. Confined to one thread.
 */
final class ActivityTable {
  private static final int MAX_WRITERS = 2048;

  private record Key(int database, Object writer) {}

  private final LongUnaryOperator stampOf;
  private final Map<Key, Activity> activities = new LinkedHashMap<>();
  private boolean hasForgotten;

  /** Is called with the activities that are about to be forgotten, and with the whole table. */
  private final BiConsumer<List<Activity>, Collection<Activity>> onForgotten;

  ActivityTable(LongUnaryOperator stampOf) {
    this(stampOf, (forgotten, all) -> {});
  }

  ActivityTable(
      LongUnaryOperator stampOf, BiConsumer<List<Activity>, Collection<Activity>> onForgotten) {
    this.onForgotten = onForgotten;
    this.stampOf = stampOf;
  }

  /**
   * Finds or creates the activity of a writer.
   *
   * @param writer the client name, the address or the connection's id
   */
  Activity of(int database, Object writer, @Nullable Author author, Sender sender) {
    Key key = new Key(database, writer);
    Activity activity = activities.get(key);
    if (activity == null) {
      if (activities.size() == MAX_WRITERS) {
        forgetHalf();
      }
      activity = new Activity(database, author, sender, stampOf);
      activities.put(key, activity);
    }
    activity.onWriter(author, sender.address());
    return activity;
  }

  private void forgetHalf() {
    long[] counts = new long[MAX_WRITERS];
    int position = 0;
    for (Activity each : activities.values()) {
      counts[position++] = each.writes.count;
    }
    Arrays.sort(counts);
    long median = counts[MAX_WRITERS / 2];
    onForgotten.accept(
        activities.values().stream().filter(each -> each.writes.count <= median).toList(),
        activities.values());
    activities.values().removeIf(each -> each.writes.count <= median);
    hasForgotten = true;
  }

  /**
   * Whether the table has ever been full. If so, an activity may lack its writer's first writes.
   */
  boolean hasForgotten() {
    return hasForgotten;
  }

  /** All activities, in the order of their first writes. */
  List<Activity> all() {
    return activities.values().stream()
        .sorted(Comparator.comparingLong(each -> each.writes.firstRevision))
        .toList();
  }
}
