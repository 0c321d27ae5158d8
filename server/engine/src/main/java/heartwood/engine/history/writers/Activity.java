package heartwood.engine.history.writers;

import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What one client name, address or connection wrote in a database, or several of them together.
 * Confined to one thread.
 */
final class Activity {
  /** Writes to further groups count only in the total. */
  private static final int MAX_SHARES = 24;

  private static final int MAX_BURSTS = 16;

  /** The writer's part of a group's writes. */
  record Share(Group group, Run run) {}

  final int database;

  /** Its part of all writes. */
  final Run run;

  final RoughKeys keys = new RoughKeys();
  final List<Share> shares = new ArrayList<>(2);

  /** The author of all its writes; null if they differ. */
  @Nullable Author author;

  /** The address of all its writes; null if they differ. */
  @Nullable String address;

  /** The connection of its first write. */
  final long connection;

  /** One for each of its first commands. */
  final List<Burst> bursts = new ArrayList<>(0);

  private final LongUnaryOperator stampOf;

  Activity(int database, @Nullable Author author, Sender sender, LongUnaryOperator stampOf) {
    this.database = database;
    this.author = author;
    this.stampOf = stampOf;
    address = sender.address();
    connection = sender.connection();
    run = new Run(stampOf);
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
    run.addAll(other.run);
    keys.addAll(other.keys);
    onWriter(other.author, other.address);
    for (Share each : other.shares) {
      Run share = findOrAdd(each.group);
      if (share != null) {
        share.addAll(each.run);
      }
    }
  }

  /**
   * @param group has counted the write already
   * @param position that of the write among all
   */
  void add(long revision, long position, Group group, long keyHash) {
    run.add(revision, position);
    keys.add(keyHash);
    Run share = findOrAdd(group);
    if (share != null) {
      share.add(revision, group.run.count);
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

  private @Nullable Run findOrAdd(Group group) {
    Run found = find(group);
    if (found == null && shares.size() < MAX_SHARES) {
      found = new Run(stampOf);
      shares.add(new Share(group, found));
    }
    return found;
  }

  private @Nullable Run find(Group group) {
    for (int i = 0; i < shares.size(); i++) {
      if (shares.get(i).group == group) {
        return shares.get(i).run;
      }
    }
    return null;
  }

  long writesTo(Group group) {
    Run share = find(group);
    return share == null ? 0 : share.count;
  }

  /** Its writes to groups that are not new. */
  long knownWriteCount() {
    long count = 0;
    for (Share each : shares) {
      count += each.group.isNew ? 0 : each.run.count;
    }
    return count;
  }

  long guessKeyCount() {
    return keys.guess(run.count);
  }
}
