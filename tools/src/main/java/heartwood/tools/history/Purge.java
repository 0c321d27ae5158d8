package heartwood.tools.history;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.storage.Hash64;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of {@code heartwood erase}, and purges them page by page. A page may be sent
 * twice. Immutable.
 *
 * @param pattern null if only the named keys count
 * @param deletes whether each key is deleted before its purge. It stays listed in between
 */
record Purge(
    List<Integer> databases, List<byte[]> named, byte @Nullable [] pattern, boolean deletes) {
  private static final int PAGE_SIZE = 1000;
  private static final int MAX_SHOWN = 10;
  private static final long LOW_SPACE_BYTES = 128 << 20;

  /** A name is listed again for each flush. Beyond so many keys, the count may be too high. */
  private static final int MAX_REMEMBERED = 100_000;

  /** How many keys there are, and how many of them exist. Confined to one thread. */
  static final class Count {
    long keyCount;
    long existingCount;
    long deletedCount;
    boolean hasMatch;

    /** The named keys that have neither a value nor a history in any of the databases. */
    final Set<String> unknown = new LinkedHashSet<>();

    private final Set<Long> counted = new HashSet<>();
    private final List<String> shown = new ArrayList<>();
    private final List<String> shownExisting = new ArrayList<>();

    private void add(int database, byte[] key, boolean exists) {
      String name = KeyText.quote(key) + (database == 0 ? "" : " in database " + database);
      long hash = Hash64.hash(database, key);
      if (counted.size() < MAX_REMEMBERED ? !counted.add(hash) : counted.contains(hash)) {
        return;
      }
      if (keyCount++ < MAX_SHOWN) {
        shown.add(name);
      }
      if (exists && existingCount++ < MAX_SHOWN) {
        shownExisting.add(name);
      }
    }

    String examples() {
      return listOf(shown, keyCount);
    }

    String existing() {
      return Tally.keys(existingCount) + listOf(shownExisting, existingCount);
    }

    private static String listOf(List<String> names, long count) {
      return count == 0
          ? "."
          : ": " + String.join(", ", names) + (count > names.size() ? ", and more" : "");
    }
  }

  Count preview(RetryingClient cluster) {
    return pass(cluster, false);
  }

  Count run(RetryingClient cluster) {
    return pass(cluster, true);
  }

  private Count pass(RetryingClient cluster, boolean purges) {
    Count count = new Count();
    long minSpaceBytes = purges && deletes ? Math.min(LOW_SPACE_BYTES, spaceBytes(cluster) / 2) : 0;
    named.forEach(key -> count.unknown.add(KeyText.quoteWhole(key)));
    try (Progress progress =
        Progress.beginKeys(purges ? "purging" : "searching", Progress.UNKNOWN)) {
      for (int database : databases) {
        List<byte[]> keys = known(cluster, database);
        keys.forEach(key -> count.unknown.remove(KeyText.quoteWhole(key)));
        if (purges) {
          purge(cluster, database, named, count); // History may not show all that is stored.
        }
        String cursor = pattern == null ? null : "0";
        while (true) {
          count(cluster, database, keys, count);
          progress.add(keys.size());
          if (cursor == null) {
            break;
          }
          Page page = page(cluster, database, cursor);
          keys = page.keys;
          cursor = page.next;
          count.hasMatch |= !keys.isEmpty();
          if (purges) {
            requireSpace(cluster, minSpaceBytes, count);
            purge(cluster, database, keys, count);
          }
        }
      }
    }
    return count;
  }

  /**
   * Fails if less than {@code minBytes} of space is left. The record of a purge can be larger than
   * a tiny key, and a full disk would stop the node.
   */
  private static void requireSpace(RetryingClient cluster, long minBytes, Count count) {
    if (minBytes > 0 && spaceBytes(cluster) < minBytes) {
      throw Failure.failed(
          "stopped after deleting "
              + Tally.keys(count.deletedCount)
              + ", because the disk is filling up. Each purge leaves a record until"
              + " history-retention has passed. Lower that or free disk space, and erase again");
    }
  }

  private static long spaceBytes(RetryingClient cluster) {
    Map<String, String> info = cluster.info("history");
    return Words.infoNumber(info, "disk_free_bytes") + Words.infoNumber(info, "state_free_bytes");
  }

  /** The databases that were not chosen, and in which the pattern matches a key. */
  List<Integer> otherDatabasesWithMatch(RetryingClient cluster) {
    return Selection.ALL_DATABASES.stream()
        .filter(database -> !databases.contains(database) && hasMatch(cluster, database))
        .toList();
  }

  private boolean hasMatch(RetryingClient cluster, int database) {
    Page page = page(cluster, database, "0");
    while (page.keys.isEmpty() && page.next != null) {
      page = page(cluster, database, page.next);
    }
    return !page.keys.isEmpty();
  }

  /**
   * @param next the cursor of the next page; null after the last one
   */
  private record Page(List<byte[]> keys, @Nullable String next) {}

  private Page page(RetryingClient cluster, int database, String cursor) {
    Reply reply =
        cluster.callIn(
            database,
            "TIMELINE",
            "KEYS",
            requireNonNull(pattern),
            "CURSOR",
            cursor,
            "COUNT",
            PAGE_SIZE);
    List<Reply> page = Words.list(RewindCommand.require(reply, "TIMELINE KEYS"));
    String next = Words.text(page.get(0));
    return new Page(
        Words.list(page.get(1)).stream().map(Words::bytes).toList(),
        next.equals("0") ? null : next);
  }

  /** The named keys that have a version in a database, or whose history cannot be listed. */
  private List<byte[]> known(RetryingClient cluster, int database) {
    List<Reply> versions =
        cluster.callAll(
            database,
            named.stream().map(key -> Words.of("HISTORY", key, "COUNT", 1, "NOVALUES")).toList());
    return IntStream.range(0, named.size())
        .filter(i -> Words.error(versions.get(i)) != null || !Words.list(versions.get(i)).isEmpty())
        .mapToObj(named::get)
        .toList();
  }

  private void purge(RetryingClient cluster, int database, List<byte[]> keys, Count count) {
    if (deletes) {
      for (Reply reply :
          cluster.callAll(database, keys.stream().map(key -> Words.of("DEL", key)).toList())) {
        count.deletedCount += Words.number(RewindCommand.require(reply, "DEL"));
      }
    }
    List<Reply> replies =
        cluster.callAll(
            database, keys.stream().map(key -> Words.of("TIMELINE", "PURGE", key)).toList());
    for (int i = 0; i < keys.size(); i++) {
      if (hasTooManyVersions(replies.get(i))) {
        purgeInParts(cluster, database, keys.get(i));
      }
    }
  }

  private static void count(RetryingClient cluster, int database, List<byte[]> keys, Count count) {
    List<Reply> found =
        cluster.callAll(database, keys.stream().map(key -> Words.of("EXISTS", key)).toList());
    for (int i = 0; i < keys.size(); i++) {
      long exists = Words.number(RewindCommand.require(found.get(i), "EXISTS"));
      count.add(database, keys.get(i), exists > 0);
    }
  }

  /** Purges the oldest versions first, and halves the step whenever that is too much. */
  private static void purgeInParts(RetryingClient cluster, int database, byte[] key) {
    Reply info = RewindCommand.require(cluster.call("TIMELINE", "INFO"), "TIMELINE INFO");
    long done = Words.number(Words.field(info, "horizon-revision"));
    long last = Words.number(Words.field(info, "last-revision"));
    for (long step = (last - done) / 2; done < last && step > 0; ) {
      long next = Math.min(last, done + step);
      Reply reply = cluster.callIn(database, "TIMELINE", "PURGE", key, "BEFORE", "@" + next);
      boolean isGone = String.valueOf(Words.error(reply)).startsWith("COMPACTED");
      if (isGone || !hasTooManyVersions(reply)) {
        done = next;
      } else {
        step /= 2;
      }
    }
    RewindCommand.require(cluster.callIn(database, "TIMELINE", "PURGE", key), "TIMELINE PURGE");
  }

  /** Fails on any other error. */
  private static boolean hasTooManyVersions(Reply reply) {
    boolean isTooMany = String.valueOf(Words.error(reply)).startsWith("ERR more than");
    if (!isTooMany) {
      RewindCommand.require(reply, "TIMELINE PURGE");
    }
    return isTooMany;
  }
}
