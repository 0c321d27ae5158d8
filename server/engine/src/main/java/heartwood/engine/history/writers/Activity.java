package heartwood.engine.history.writers;

import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one writer wrote in one database. A writer is a client name, an address or a
 * connection, or the sum of several. A group is the writes of one command to one key pattern.
 * Confined to one thread.
 */
final class Activity {
  /** A writer's writes to further groups count only in {@link #writes}. */
  private static final int MAX_SHARES = 24;

  private static final int MAX_BURSTS = 16;

  /** This writer's writes to one group. Their positions count among the writes of that group. */
  record Share(Group group, WriteSeries writes) {}

  final int database;

  /** All writes of this writer. Their positions count among the writes of all writers. */
  final WriteSeries writes;

  final RoughKeys keys = new RoughKeys();
  final List<Share> shares = new ArrayList<>(2);

  /** The author of all its writes; null if they differ. */
  @Nullable Author author;

  /** The address of all its writes; null if they differ. */
  @Nullable String address;

  /** The connection of its first write. */
  final long connection;

  /** The densest burst of each command that it ran, for its first 16 commands. */
  final List<Burst> bursts = new ArrayList<>(0);

  private final LongUnaryOperator stampOf;

  Activity(int database, @Nullable Author author, Sender sender, LongUnaryOperator stampOf) {
    this.database = database;
    this.author = author;
    this.stampOf = stampOf;
    address = sender.address();
    connection = sender.connection();
    writes = new WriteSeries(stampOf);
  }

  /** The sum of some writers of one database. It has no bursts. */
  static Activity sumOf(List<Activity> writers) {
    Activity first = writers.get(0);
    Sender sender = new Sender(first.connection, first.address);
    Activity sum = new Activity(first.database, first.author, sender, first.stampOf);
    writers.forEach(sum::addAll);
    return sum;
  }

  /** Adds another writer of the same database, without its bursts. */
  void addAll(Activity other) {
    writes.addAll(other.writes);
    keys.addAll(other.keys);
    onWriter(other.author, other.address);
    for (Share each : other.shares) {
      WriteSeries share = findOrAdd(each.group);
      if (share != null) {
        share.addAll(each.writes);
      }
    }
  }

  /**
   * Counts one write. The group must have counted it already.
   *
   * @param position the number of earlier writes by all writers
   */
  void add(long revision, long position, Group group, long keyHash) {
    writes.add(revision, position);
    keys.add(keyHash);
    WriteSeries share = findOrAdd(group);
    if (share != null) {
      share.add(revision, group.writes.count);
    }
    followBurst(revision, position, group.command);
  }

  void onWriter(@Nullable Author otherAuthor, @Nullable String otherAddress) {
    author = Objects.equals(author, otherAuthor) ? author : null;
    address = Objects.equals(address, otherAddress) ? address : null;
  }

  private void followBurst(long revision, long position, int command) {
    for (int i = 0; i < MAX_BURSTS; i++) {
      if (i == bursts.size()) {
        bursts.add(new Burst(command, stampOf));
      }
      if (bursts.get(i).command == command) {
        bursts.get(i).add(revision, position);
        return;
      }
    }
  }

  private @Nullable WriteSeries findOrAdd(Group group) {
    WriteSeries found = find(group);
    if (found == null && shares.size() < MAX_SHARES) {
      found = new WriteSeries(stampOf);
      shares.add(new Share(group, found));
    }
    return found;
  }

  private @Nullable WriteSeries find(Group group) {
    for (int i = 0; i < shares.size(); i++) {
      if (shares.get(i).group == group) {
        return shares.get(i).writes;
      }
    }
    return null;
  }

  long writesTo(Group group) {
    WriteSeries share = find(group);
    return share == null ? 0 : share.count;
  }

  /** The number of its writes to groups that are not {@linkplain Group#isNew new}. */
  long knownWriteCount() {
    long count = 0;
    for (Share each : shares) {
      count += each.group.isNew ? 0 : each.writes.count;
    }
    return count;
  }

  long guessKeyCount() {
    return keys.guess(writes.count);
  }
}
