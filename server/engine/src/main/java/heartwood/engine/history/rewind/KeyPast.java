package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of one key, and what wrote them. Confined to the thread of its keyspace, valid
 * within one command.
 */
public class KeyPast {
  /** The operation of a revision that flushed or swapped the database. */
  public static final int RESET = -1;

  /** That of a revision that did not change the key. */
  public static final int NOT_LISTED = 0;

  private static final int MAX_KNOWN = 256;

  /** A key at a moment. The entry stays valid after writes. */
  public record Version(Keyspace keyspace, KeyEntry entry) {}

  public final Keyspace keyspace;
  public final byte[] key;
  private final Map<Long, Integer> known = new HashMap<>();
  private long probeCount;

  public KeyPast(Keyspace keyspace, byte[] key) {
    this.keyspace = keyspace;
    this.key = key;
  }

  /**
   * Visits the key's events in {@code floor < r <= top}, newest first, each with the state before
   * it. Returns whether it has visited all. Otherwise the visitor returned false, or there are too
   * many for one walk.
   */
  public boolean walk(long floor, long top, BiPredicate<HistoryEvent, HistoryEvent> visitor) {
    KeyHistory history = new KeyHistory(keyspace, key);
    history.requireAskable(floor);
    @Nullable HistoryEvent[] newer = {null};
    boolean[] goesOn = {true};
    boolean isWhole =
        history.walk(
            floor + 1,
            top,
            older -> {
              goesOn[0] = newer[0] == null || visitor.test(newer[0], older);
              newer[0] = older;
              return goesOn[0];
            });
    HistoryEvent base = history.base();
    if (base == null || !base.isThereAt(keyspace.history().stampOf(floor))) {
      base = HistoryEvent.absence(floor);
    }
    return isWhole && goesOn[0] && (newer[0] == null || visitor.test(newer[0], base));
  }

  /** The key at a revision; absent if it had expired by {@code stampMillis}, which may be 0. */
  public Version at(long revision, long stampMillis) {
    Keyspace then = keyspace.at(revision, stampMillis);
    KeyEntry entry = then.find(key);
    entry.detach();
    return new Version(then, entry);
  }

  public Version at(long revision) {
    return at(revision, keyspace.history().stampOf(revision));
  }

  /** What a revision did to the key as a whole. */
  public WriteMark markOf(long revision, UndoScope.Operations operations) {
    int operation = operationOf(revision);
    return operation == RESET
        ? WriteMark.of(WriteMark.Reach.REPLACES_KEY)
        : markIn(operation, operations);
  }

  /** The lookups of operations since the last call. */
  public long takeProbeCount() {
    long count = probeCount;
    probeCount = 0;
    return count;
  }

  /** The id of a revision's last command on the key. */
  public int commandOf(long revision) {
    int operation = operationOf(revision);
    return operation == RESET
        ? KeyHistory.firstOperationOf(keyspace, revision)
        : AmendingMark.removeFrom(operation);
  }

  public static WriteMark markIn(int operation, UndoScope.Operations operations) {
    WriteMark mark = WriteMark.in(operation);
    if (mark != null) {
      return mark;
    }
    if (operations.isRewind(operation)) {
      return WriteMark.of(WriteMark.Reach.SETS_UNITS); // A REWIND is never part of a transaction.
    }
    boolean isMove = operations.isMove(AmendingMark.removeFrom(operation));
    return new WriteMark(WriteMark.Reach.READS_KEY, false, isMove, isMove);
  }

  /**
   * The operation of a revision on the key, with its mark; {@link #RESET} or {@link #NOT_LISTED}.
   */
  public int operationOf(long revision) {
    if (known.size() == MAX_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(revision, this::read);
  }

  private int read(long revision) {
    probeCount++;
    boolean hasReset;
    try (Past.Changes changes = keyspace.history().past().changes(revision - 1, revision)) {
      if (!changes.next()) {
        return NOT_LISTED;
      }
      int operation = changes.operation();
      ByteBuffer first = changes.key();
      hasReset = first.get(first.position()) == KeyLayout.META;
      if (!hasReset && !changes.next()) {
        return operation;
      }
    }
    int namespace = namespaceAt(revision);
    return hasReset && namespace != namespaceAt(revision - 1)
        ? RESET
        : search(revision, rowIn(namespace));
  }

  public byte[] rowIn(int namespace) {
    return keyspace.layout().metadataKey(namespace, key);
  }

  public int namespaceAt(long revision) {
    return keyspace.at(revision, 0).databases().counts().namespace;
  }

  /**
   * Finds a row's operation among the changes of a revision. The search is exponential, because the
   * changes are sorted but their number is unknown.
   */
  public int search(long revision, byte[] rawKey) {
    long low = 0;
    long end = Long.MAX_VALUE;
    while (low < end) {
      long number = Math.min(2 * low, low + (end - low) / 2);
      probeCount++;
      try (Past.Changes changes = keyspace.history().past().changes(revision - 1, revision)) {
        int order =
            moveTo(changes, number)
                ? Arrays.compareUnsigned(KeyLayout.bytes(changes.key()), rawKey)
                : 1;
        if (order == 0) {
          return changes.operation();
        } else if (order < 0) {
          low = number + 1;
        } else {
          end = number;
        }
      }
    }
    return NOT_LISTED;
  }

  private static boolean moveTo(Past.Changes changes, long number) {
    for (long passed = changes.skip(number); passed <= number; passed++) {
      if (!changes.next()) {
        return false;
      }
    }
    return true;
  }
}
