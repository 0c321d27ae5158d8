package heartwood.engine.types.stream;

import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the consumer groups of a stream still need of its entries, for the options DELREF and ACKED.
 * Confined to the thread of its keyspace, valid within one command.
 */
final class StreamReferences {
  /** How the deletion of an entry treats the groups that have it pending or have not read it. */
  public enum Policy {
    /** Deletes it, and leaves it pending. */
    KEEPREF,
    /** Deletes it, also from the pending entries of all groups. */
    DELREF,
    /** Deletes it only if all groups have read and acknowledged it. */
    ACKED
  }

  private static final int PAGE_ROWS = 512;

  private final Keyspace keyspace;
  private final StreamValue stream;
  private final List<StreamGroup> groups;

  /** The lowest of the groups' last delivered ids, so all groups have read the entries up to it. */
  private final StreamId readByAll;

  public StreamReferences(Keyspace keyspace, StreamValue stream) {
    this.keyspace = keyspace;
    this.stream = stream;
    groups = stream.groups();
    readByAll =
        groups.stream()
            .map(StreamGroup::lastDelivered)
            .min(Comparator.naturalOrder())
            .orElse(StreamId.MAX);
  }

  /** Whether a group has not read an entry yet, or has not acknowledged it. */
  public boolean isNeeded(StreamId id) {
    keyspace.budget().willVisit(groups.size());
    return id.isAfter(readByAll) || groups.stream().anyMatch(each -> each.pending(id) != null);
  }

  /** Removes an entry from the pending entries of all groups. */
  public void removePending(StreamId id) {
    keyspace.budget().willVisit(groups.size());
    for (StreamGroup group : groups) {
      PendingEntry pending = group.pending(id);
      if (pending != null) {
        group.removePending(pending);
      }
    }
  }

  /** The group of this name among those that {@link #save} writes, or null. */
  public @Nullable StreamGroup group(byte[] name) {
    return groups.stream().filter(each -> Arrays.equals(each.name(), name)).findAny().orElse(null);
  }

  public void save() {
    groups.forEach(StreamGroup::save);
  }

  /**
   * Like {@link StreamValue#trim}, for DELREF and ACKED. With ACKED, entries that a group still
   * needs are kept, and later entries are removed instead. As in Redis, trimming ends with the
   * first block that cannot be removed as a whole, even if more than {@code maxSize} entries
   * remain.
   *
   * @param limit trimming stops before a block that could raise the number of removed entries above
   *     this; 0 for no limit
   */
  public long trim(long maxSize, StreamId minId, long limit, Policy policy) {
    Plan plan = new Plan(maxSize, minId, limit, policy == Policy.ACKED);
    stream.forEach(
        StreamId.ZERO, policy == Policy.ACKED ? readByAll : StreamId.MAX, false, plan::add);
    if (plan.count == 0) {
      return 0;
    }
    if (policy == Policy.DELREF) {
      groups.forEach(group -> removePendingUpTo(plan.last, group));
      save();
    }
    if (plan.skipsSome) {
      removeAcknowledgedUpTo(plan.last);
    } else {
      stream.trim(stream.size() - plan.count, StreamId.ZERO);
    }
    return plan.count;
  }

  /** Counts the entries that trimming removes, from the oldest on. Only reads. */
  private final class Plan {
    private final long maxSize;
    private final StreamId minId;
    private final long limit;
    private final boolean skipsNeeded;
    private @Nullable StreamEntry previous;
    private boolean isInLastBlock;

    long count;
    StreamId last = StreamId.ZERO;
    boolean skipsSome;

    Plan(long maxSize, StreamId minId, long limit, boolean skipsNeeded) {
      this.maxSize = maxSize;
      this.minId = minId;
      this.limit = limit;
      this.skipsNeeded = skipsNeeded;
    }

    boolean add(StreamEntry entry) {
      boolean isOld = stream.size() - count > maxSize || minId.isAfter(entry.id());
      if (!isOld || (limit > 0 && stream.beginsBlockOfMore(previous, entry, limit - count))) {
        return false;
      }
      if (skipsNeeded && maxSize < stream.size() && stream.beginsBlockOfMore(previous, entry, 0)) {
        if (isInLastBlock) {
          return false;
        }
        isInLastBlock = stream.beginsBlockOfMore(previous, entry, stream.size() - count - maxSize);
      }
      previous = entry;
      if (skipsNeeded && isNeeded(entry.id())) {
        skipsSome = true;
      } else {
        count++;
        last = entry.id();
      }
      return true;
    }
  }

  /**
   * Removes a group's pending entries up to an id. Those whose stream entry was deleted earlier
   * stay pending, as in Redis.
   */
  private void removePendingUpTo(StreamId last, StreamGroup group) {
    List<PendingEntry> page = new ArrayList<>();
    StreamId from = stream.firstId();
    while (from != null) {
      page.clear();
      group.forEachPending(from, last, false, each -> page.add(each) && page.size() < PAGE_ROWS);
      for (PendingEntry each : page) {
        if (stream.contains(each.id())) {
          group.removePending(each);
        }
      }
      from = page.size() < PAGE_ROWS ? null : page.get(PAGE_ROWS - 1).id().next();
    }
  }

  private void removeAcknowledgedUpTo(StreamId last) {
    List<StreamEntry> page = new ArrayList<>();
    StreamId from = StreamId.ZERO;
    while (from != null) {
      page.clear();
      stream.forEach(
          from,
          last,
          false,
          each -> isNeeded(each.id()) || (page.add(each) && page.size() < PAGE_ROWS));
      stream.removeTrimmed(page);
      from = page.size() < PAGE_ROWS ? null : page.get(PAGE_ROWS - 1).id().next();
    }
  }
}
