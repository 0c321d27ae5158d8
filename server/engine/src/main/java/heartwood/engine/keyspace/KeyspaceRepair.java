package heartwood.engine.keyspace;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.storage.Cursor;
import heartwood.storage.Hole;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Restores the invariants of {@link Keyspace} in a state that has lost rows, and is about to lose
 * its history. A key that may lack a row is dropped whole. Expiries and counts are derived again.
 * Confined to one thread.
 */
public final class KeyspaceRepair {
  /** Receives what the repair has cost. */
  public interface Findings {
    void onLostKey(int database, byte[] key);

    void onDoubtfulKey(int database, byte[] key);

    /** Any key may be wrong, for this reason. */
    void onAllInDoubt(String reason);

    void onOtherLoss(String sentence);
  }

  private final ReadTxn rows;
  private final LostRows lost;
  private final LostRows.Editor editor;
  private final Findings findings;
  private final Map<Integer, Integer> databaseByNamespace = new TreeMap<>();
  private final Map<Integer, NamespaceCounts> counts = new TreeMap<>();
  private long namedCount;
  private long lastObjectId;

  public KeyspaceRepair(ReadTxn rows, LostRows lost, LostRows.Editor editor, Findings findings) {
    this.rows = rows;
    this.lost = lost;
    this.editor = editor;
    this.findings = findings;
  }

  /** The raw key of the row without which no key can be found. */
  public static byte[] secretKey() {
    return KeyLayout.metaKey(KeyLayout.META_CLUSTER);
  }

  private static boolean lacksSettings(LostRows lost) {
    return Stream.of(SettingRow.values()).anyMatch(row -> lost.covers(row.rawKey()))
        || lost.mayInclude(KeyLayout.META, KeyLayout.META_EXCLUSIONS)
        || lost.mayInclude(KeyLayout.META, KeyLayout.META_IMPORT);
  }

  /**
   * @param changes those that history still lists. They name lost keys, and expose outdated ones
   * @param mayBeStale whether rows may be outdated or missing outside the known holes. A listed key
   *     that has no row may then be lost instead of deleted. The count of the keys need not show
   *     that, because an outdated page can also bring a deleted key back
   */
  public void run(Past.Changes changes, boolean mayBeStale) {
    mapDatabases();
    while (changes.next()) {
      byte[] rawKey = KeyLayout.bytes(changes.key());
      Row row = rows.get(rawKey);
      if (rawKey[0] == KeyLayout.DIRECTORY && row != null && row.born() < changes.revision()) {
        lost.add(Hole.of(rawKey));
      }
      if (mayBeStale && row == null && isOfDatabase(rawKey)) {
        findings.onDoubtfulKey(databaseOf(rawKey), nameOf(rawKey));
      }
      maybeDoubt(rawKey);
    }
    long[] objectIds = repairKeys();
    deleteIf(
        row -> Arrays.binarySearch(objectIds, noteObject(row.key().slice().getLong(1))) < 0,
        KeyLayout.ELEMENT);
    deleteIf(this::isStrayExpiry, KeyLayout.EXPIRY);
    deleteIf(this::isStrayExpiry, KeyLayout.FIELDS);
    writeCounts();
    dropRowsOfHistory();
    writeNextObjectId();
    repairOtherTables();
  }

  /**
   * A database whose row is lost gets a {@linkplain Namespaces namespace} that is neither flushed
   * nor taken.
   */
  private void mapDatabases() {
    TreeSet<Integer> unused = new TreeSet<>();
    Set<Integer> flushed = new HashSet<>();
    forEach(row -> unused.add(row.key().slice().getInt(1)), KeyLayout.DIRECTORY);
    forEach(
        row -> {
          if (row.key().slice().get(9) == KeyLayout.DEAD_NAMESPACE) {
            flushed.add((int) row.key().slice().getLong(10));
          }
        },
        KeyLayout.DEAD);
    unused.removeAll(flushed);
    Namespaces stored = requireNonNull(KeyspaceState.read(rows)).namespaces();
    List<Integer> unknown = new ArrayList<>();
    for (int database = 0; database < stored.databaseCount(); database++) {
      if (lost.covers(KeyLayout.metaKey(KeyLayout.META_DATABASE, database))) {
        unknown.add(database);
      } else {
        databaseByNamespace.put(stored.namespace(database), database);
      }
    }
    unused.removeAll(databaseByNamespace.keySet());
    int next =
        Stream.of(unused, flushed, databaseByNamespace.keySet())
                .flatMap(Set::stream)
                .reduce(Namespaces.FIRST_NEW_NAMESPACE, Math::max)
            + 1;
    Deque<Integer> moved = new ArrayDeque<>(unused);
    moved.removeAll(unknown);
    for (int database : unknown) {
      int namespace =
          unused.contains(database) ? database : moved.isEmpty() ? next++ : moved.remove();
      databaseByNamespace.put(namespace, database);
      editor.write(KeyLayout.metaKey(KeyLayout.META_DATABASE, database), Namespaces.row(namespace));
      findings.onAllInDoubt(
          "the numbers of the databases are lost. After a FLUSHDB or SWAPDB, keys may now be in another database");
    }
    editor.write(KeyLayout.metaKey(KeyLayout.META_NEXT_NAMESPACE), Namespaces.row(next));
  }

  /** Returns the objects of the keys that stay, in ascending order. */
  private long[] repairKeys() {
    for (byte[] rawKey : lost.knownRows()) {
      if (isOfDatabase(rawKey) && rows.get(rawKey) == null) {
        nameLost(rawKey, nameOf(rawKey));
      }
    }
    LongStream.Builder objectIds = LongStream.builder();
    forEach(
        row -> {
          byte[] rawKey = KeyLayout.bytes(row.key());
          ByteBuffer value = row.value();
          if (!isKept(rawKey, value)) {
            if (isOfDatabase(rawKey)) {
              nameLost(rawKey, MetadataRow.keyOf(row.key(), value));
            }
            editor.write(rawKey, null);
            return;
          }
          if (MetadataRow.objectIdOf(value) != KeyEntry.NO_OBJECT) {
            objectIds.add(noteObject(MetadataRow.objectIdOf(value)));
          }
          index(
              rawKey,
              MetadataRow.expiryOf(value) != KeyEntry.NO_EXPIRY,
              MetadataRow.timeIn(KeyLayout.EXPIRY, value),
              MetadataRow.timeIn(KeyLayout.FIELDS, value));
        },
        KeyLayout.DIRECTORY);
    return objectIds.build().sorted().toArray();
  }

  private boolean isKept(byte[] rawKey, ByteBuffer row) {
    long objectId = MetadataRow.objectIdOf(row);
    return isOfDatabase(rawKey)
        && !lost.covers(rawKey)
        && (objectId == KeyEntry.NO_OBJECT
            || MetadataRow.isPacked(row)
            || !lost.mayInclude(KeyLayout.objectPosition(objectId)));
  }

  private void index(byte[] rawKey, boolean hasExpiry, long goneAt, long firstFieldExpiry) {
    counts
        .computeIfAbsent(namespaceOf(rawKey), NamespaceCounts::new)
        .add(1, hasExpiry ? 1 : 0, firstFieldExpiry == KeyEntry.NO_EXPIRY ? 0 : 1);
    if (goneAt != KeyEntry.NO_EXPIRY) {
      restore(
          ExpiryIndex.KEYS.rawKey(rawKey, goneAt),
          hasExpiry ? ExpiryIndex.FORMAT : ExpiryIndex.FORMAT_BY_FIELDS);
    }
    if (firstFieldExpiry != KeyEntry.NO_EXPIRY) {
      restore(ExpiryIndex.FIELDS.rawKey(rawKey, firstFieldExpiry), ExpiryIndex.FORMAT);
    }
  }

  private void restore(byte[] rawKey, byte[] value) {
    if (rows.get(rawKey) == null || lost.covers(rawKey)) {
      editor.write(rawKey, value);
    }
  }

  private boolean isStrayExpiry(Cursor expiry) {
    byte[] rawKey = KeyLayout.metadataKeyOf(expiry.key());
    maybeDoubt(rawKey);
    Row row = rows.get(rawKey);
    return row == null
        || !isKept(rawKey, row.value())
        || MetadataRow.timeIn(expiry.key().slice().get(), row.value())
            != ExpiryIndex.expiryOf(expiry);
  }

  private void writeCounts() {
    deleteIf(row -> true, KeyLayout.META, KeyLayout.META_COUNTS);
    long missing = -namedCount;
    for (int namespace : databaseByNamespace.keySet()) {
      byte[] rawKey = KeyLayout.metaKey(KeyLayout.META_COUNTS, namespace);
      NamespaceCounts found = counts.computeIfAbsent(namespace, NamespaceCounts::new);
      Row stored = rows.get(rawKey);
      missing += stored == null ? 0 : stored.value().slice().getLong(1) - found.keys();
      editor.write(rawKey, found.encode());
    }
    if (lost.mayInclude(KeyLayout.META, KeyLayout.META_COUNTS)
        && lost.mayInclude(KeyLayout.DIRECTORY)) {
      findings.onOtherLoss("The count of the keys is lost. Each lost row may have been a key.");
    } else if (missing > 0) {
      findings.onOtherLoss(
          missing == 1
              ? "1 key is lost together with its name. It may be among the keys in doubt."
              : missing
                  + " keys are lost together with their names. Some may be among the keys in doubt.");
    }
  }

  /**
   * The rows of deleted values are gone already, except for the unlinked ranges of current ones.
   */
  private void dropRowsOfHistory() {
    deleteIf(row -> row.key().slice().get(9) != KeyLayout.DEAD_RANGES, KeyLayout.DEAD);
    deleteIf(row -> true, KeyLayout.FLOOR);
    deleteIf(row -> true, KeyLayout.SUBSCRIBER);
    deleteIf(row -> true, KeyLayout.META, KeyLayout.META_PIN);
    deleteIf(row -> true, KeyLayout.META, KeyLayout.META_UNDO);
    deleteIf(row -> true, KeyLayout.META, KeyLayout.META_PATCH);
    Stream.of(
            KeyLayout.COUNTER_FLOORS,
            KeyLayout.COUNTER_GARBAGE_SUM,
            KeyLayout.COUNTER_GARBAGE_PLACE,
            KeyLayout.COUNTER_GARBAGE_ITEM,
            KeyLayout.COUNTER_FREED_KEYS)
        .forEach(counter -> deleteIf(row -> true, KeyLayout.COUNTER, counter));
    forEach(
        job -> findings.onOtherLoss("A REWIND or FT.DROPINDEX was running, and stays unfinished."),
        KeyLayout.JOB,
        KeyLayout.JOB_HEAD);
    deleteIf(row -> true, KeyLayout.JOB);
  }

  private void writeNextObjectId() {
    forEach(row -> noteObject(row.key().slice().getLong(1)), KeyLayout.UNLINKED);
    forEach(
        row -> noteObject(row.value().slice().getLong(1)), KeyLayout.META, KeyLayout.META_INDEX);
    long stored = requireNonNull(KeyspaceState.read(rows)).nextObjectId().now();
    editor.write(
        KeyLayout.counterKey(KeyLayout.COUNTER_NEXT_OBJECT),
        StoredCounter.encode(Math.max(stored, lastObjectId + 1)));
  }

  /** The rows of these tables refer to each other, so a table goes as a whole. */
  private void repairOtherTables() {
    deleteIf(row -> true, KeyLayout.INDEX);
    if (lacksSettings(lost)) {
      findings.onOtherLoss(
          "Stored settings may have their defaults again: compare CONFIG GET with what you had set.");
    }
    if (lost.mayInclude(KeyLayout.META, KeyLayout.META_INDEX)
        || lost.mayInclude(KeyLayout.META, KeyLayout.META_ALIAS)) {
      findings.onOtherLoss("Search indexes or their aliases may be missing: see FT._LIST.");
    }
    dropIfLost(
        "Cached scripts are dropped, as by SCRIPT FLUSH.",
        new byte[][] {
          {KeyLayout.SCRIPT, KeyLayout.SCRIPT_BODY},
          {KeyLayout.SCRIPT, KeyLayout.SCRIPT_PLACE},
          {KeyLayout.SCRIPT, KeyLayout.SCRIPT_NEXT_PLACE}
        });
    dropIfLost(
        "Function libraries are dropped: load them again.",
        new byte[][] {
          {KeyLayout.SCRIPT, KeyLayout.FUNCTION_LIBRARY},
          {KeyLayout.SCRIPT, KeyLayout.FUNCTION_NAME}
        });
    dropIfLost(
        "The tokens of ONCE are dropped, so a retry of an earlier write runs it again.",
        new byte[][] {{KeyLayout.ONCE_TOKEN}, {KeyLayout.ONCE_REPLY}});
  }

  private void dropIfLost(String sentence, byte[][] prefixes) {
    if (Stream.of(prefixes).anyMatch(lost::mayInclude)) {
      Stream.of(prefixes).forEach(prefix -> deleteIf(row -> true, prefix));
      findings.onOtherLoss(sentence);
    }
  }

  /** Another row mentions this key. If it is in a hole, it is lost, or was deleted earlier. */
  private void maybeDoubt(byte[] rawKey) {
    if (isOfDatabase(rawKey) && lost.covers(rawKey)) {
      findings.onDoubtfulKey(databaseOf(rawKey), nameOf(rawKey));
    }
  }

  private void nameLost(byte[] rawKey, byte[] key) {
    namedCount++;
    findings.onLostKey(databaseOf(rawKey), key);
  }

  private static byte[] nameOf(byte[] rawKey) {
    return KeyLayout.isHashed(rawKey.length, KeyLayout.DIRECTORY_HEAD)
        ? KeyLayout.keyPrefix(rawKey)
        : KeyLayout.tail(ByteBuffer.wrap(rawKey), KeyLayout.DIRECTORY_HEAD);
  }

  private boolean isOfDatabase(byte[] rawKey) {
    return rawKey[0] == KeyLayout.DIRECTORY && databaseByNamespace.containsKey(namespaceOf(rawKey));
  }

  private int databaseOf(byte[] rawKey) {
    return requireNonNull(databaseByNamespace.get(namespaceOf(rawKey)));
  }

  private static int namespaceOf(byte[] rawKey) {
    return ByteBuffer.wrap(rawKey).getInt(1);
  }

  private long noteObject(long objectId) {
    lastObjectId = Math.max(lastObjectId, objectId);
    return objectId;
  }

  private void deleteIf(Predicate<Cursor> condition, byte... prefix) {
    forEach(
        row -> {
          if (condition.test(row)) {
            editor.write(KeyLayout.bytes(row.key()), null);
          }
        },
        prefix);
  }

  private void forEach(Consumer<Cursor> action, byte... prefix) {
    try (Cursor cursor = rows.scan(prefix, KeyLayout.after(prefix))) {
      while (cursor.next()) {
        action.accept(cursor);
      }
    }
  }
}
