package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent ids that XADD IDMP remembers in a stream, by producer. Confined to the thread of
 * its keyspace, valid within one command.
 *
 * <pre>
 *   03 │ object id 8 │ 11 │ …
 *      01 │ producer 16              →   format 1 │ how many ids it has 8
 *      02 │ producer 16 │ id 16      →   format 1 │ number 8
 *      03 │ producer 16 │ number 8   →   format 1
 *      04 │ number 8                 →   format 1 │ stamp 8 │ producer 16 │ id 16 │ entry's id 16
 *
 *   in the {@link StreamHead}, as varints: the fields of {@link Summary}
 * </pre>
 *
 * <p>Producers and ids are stored as the first 16 bytes of their SHA-256. Ids are numbered in the
 * order of their arrival, which is the order in which they expire. An expired id counts as absent,
 * and each XADD deletes a few of them. A change of the settings expires all ids at once.
 */
public final class IdempotentIds {
  public static final long DEFAULT_SECONDS = 100;
  public static final long DEFAULT_MAX_PER_PRODUCER = 100;

  private static final byte FORMAT = 1 << 4;
  private static final byte PRODUCER = 1;
  private static final byte BY_ID = 2;
  private static final byte BY_PRODUCER = 3;
  private static final byte BY_NUMBER = 4;
  static final int HASH_BYTES = 16;
  private static final int SWEEP_IDS = 16;
  private static final byte[] NONE = {};

  /** The memory that counting one producer needs. */
  private static final int PRODUCER_BYTES = 160;

  /** What the stream's head stores. */
  static final class Summary {
    static final int MAX_BYTES = 7 * Varint.MAX_BYTES;

    long seconds = DEFAULT_SECONDS;
    long maxPerProducer = DEFAULT_MAX_PER_PRODUCER;

    /** How many ids were ever added. This is also the number that the next id gets. */
    long addedCount;

    long duplicateCount;

    /** Ids with a lower number are expired, because the settings have changed. */
    long firstValid;

    /** This and {@link #idCount} include expired ids that are still stored. */
    long producerCount;

    long idCount;

    static Summary decode(ByteBuffer source) {
      Summary summary = new Summary();
      summary.seconds = Varint.get(source);
      summary.maxPerProducer = Varint.get(source);
      summary.addedCount = Varint.get(source);
      summary.duplicateCount = Varint.get(source);
      summary.firstValid = Varint.get(source);
      summary.producerCount = Varint.get(source);
      summary.idCount = Varint.get(source);
      return summary;
    }

    void encode(ByteBuffer target) {
      for (long each :
          new long[] {
            seconds, maxPerProducer, addedCount, duplicateCount, firstValid, producerCount, idCount
          }) {
        Varint.put(target, each);
      }
    }
  }

  /** What XINFO shows. The counts of producers and ids leave out what has expired. */
  public record Statistics(
      long producerCount, long idCount, long addedCount, long duplicateCount) {}

  @SuppressWarnings("ArrayRecordComponent") // Nothing compares or changes it.
  record Known(long number, long stampMillis, byte[] producer, byte[] id, StreamId entry) {
    static Known decode(long number, ByteBuffer row) {
      ByteBuffer value = row.slice().position(1);
      long stampMillis = value.getLong();
      byte[] producer = new byte[HASH_BYTES];
      byte[] id = new byte[HASH_BYTES];
      value.get(producer).get(id);
      return new Known(
          number, stampMillis, producer, id, new StreamId(value.getLong(), value.getLong()));
    }

    byte[] encode() {
      ByteBuffer row = ByteBuffer.allocate(25 + 2 * HASH_BYTES).put(FORMAT).putLong(stampMillis);
      return row.put(producer).put(id).putLong(entry.millis()).putLong(entry.sequence()).array();
    }
  }

  private final Keyspace keyspace;
  private final StreamValue stream;
  private final Summary summary;

  IdempotentIds(Keyspace keyspace, StreamValue stream, Summary summary) {
    this.keyspace = keyspace;
    this.stream = stream;
    this.summary = summary;
  }

  /** How long an id is remembered. */
  public long seconds() {
    return summary.seconds;
  }

  public long maxPerProducer() {
    return summary.maxPerProducer;
  }

  /** Sets the limits. If they change, all ids are forgotten, as in Redis. */
  public void configure(long seconds, long maxPerProducer) {
    if (seconds != summary.seconds || maxPerProducer != summary.maxPerProducer) {
      summary.seconds = seconds;
      summary.maxPerProducer = maxPerProducer;
      summary.firstValid = summary.addedCount;
      stream.save(summary);
    }
  }

  /**
   * If the producer has already used this idempotent id, counts a duplicate and returns the id of
   * the earlier entry. Otherwise returns null.
   */
  public @Nullable StreamId tryCountDuplicate(byte[] producer, byte[] id) {
    Known known = find(producerHash(producer), hash(id));
    if (known == null || isExpired(known)) {
      return null;
    }
    summary.duplicateCount++;
    stream.save(summary);
    return known.entry;
  }

  /**
   * Stores an id that is not a duplicate. If the producer is at its limit, its oldest id is
   * deleted.
   */
  public void add(byte[] producerName, byte[] idText, StreamId entry) {
    add(producerHash(producerName), hash(idText), entry, keyspace.context().stampMillis());
  }

  private void add(byte[] producer, byte[] id, StreamId entry, long stampMillis) {
    Known expired = find(producer, id);
    if (expired != null) {
      delete(expired);
    } else if (countOf(producer) >= summary.maxPerProducer) {
      delete(oldestOf(producer));
    }
    long number = summary.addedCount++;
    Known known = new Known(number, stampMillis, producer, id, entry);
    stream.putRow(rawKey(BY_ID, producer, id), rowOf(number));
    stream.putRow(rawKey(BY_PRODUCER, producer, bytesOf(number)), new byte[] {FORMAT});
    stream.putRow(rawKey(BY_NUMBER, NONE, bytesOf(number)), known.encode());
    count(producer, 1);
  }

  /** Changes with the settings. The hashes of producers depend on it. */
  long generation() {
    return summary.firstValid;
  }

  /** Takes the generation of another stream. False if this one has ids of its own generation. */
  boolean tryAdopt(long generation) {
    if (generation != summary.firstValid && summary.idCount > 0) {
      return false;
    }
    summary.firstValid = generation;
    summary.addedCount = Math.max(summary.addedCount, generation);
    stream.save(summary);
    return true;
  }

  /** Stores an id of another stream with this generation, unless it has expired. */
  void restore(byte[] producer, byte[] id, StreamId entry, long stampMillis) {
    long now = keyspace.context().stampMillis();
    if (stampMillis > now - summary.seconds * 1000) {
      add(producer, id, entry, Math.min(stampMillis, now));
    }
  }

  /** The valid ids with this number or a higher one, the oldest first. */
  List<Known> page(long from, int count) {
    List<Known> page = new ArrayList<>();
    byte[] end = KeyLayout.after(rawKey(BY_NUMBER, NONE, NONE));
    try (Cursor cursor = keyspace.reads().scan(rawKey(BY_NUMBER, NONE, bytesOf(from)), end)) {
      while (page.size() < count && cursor.next()) {
        keyspace.budget().onRow();
        Known known = Known.decode(lastLong(cursor.key()), cursor.value());
        if (!isExpired(known)) {
          keyspace.clock().dependOn(expiryOf(known));
          page.add(known);
        }
      }
    }
    return page;
  }

  /** Deletes a few expired ids. */
  public void sweep() {
    List<Known> expired = new ArrayList<>();
    forEachExpired(each -> expired.add(each) && expired.size() < SWEEP_IDS);
    expired.forEach(this::delete);
  }

  public Statistics statistics() {
    Map<ByteBuffer, Long> expiredCounts = new HashMap<>();
    forEachExpired(
        each -> {
          if (expiredCounts.merge(ByteBuffer.wrap(each.producer), 1L, Long::sum) == 1) {
            keyspace.meter().requireFree((long) expiredCounts.size() * PRODUCER_BYTES);
          }
          return true;
        });
    long producerCount = summary.producerCount;
    long idCount = summary.idCount;
    for (Map.Entry<ByteBuffer, Long> each : expiredCounts.entrySet()) {
      producerCount -= each.getValue() == countOf(each.getKey().array()) ? 1 : 0;
      idCount -= each.getValue();
    }
    return new Statistics(producerCount, idCount, summary.addedCount, summary.duplicateCount);
  }

  long rowCount() {
    return summary.producerCount + 3 * summary.idCount;
  }

  private void forEachExpired(Predicate<Known> visitor) {
    if (summary.idCount == 0) {
      return;
    }
    byte[] prefix = rawKey(BY_NUMBER, NONE, NONE);
    try (Cursor cursor = keyspace.reads().scan(prefix, KeyLayout.after(prefix))) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        Known known = Known.decode(lastLong(cursor.key()), cursor.value());
        if (!isExpired(known)) {
          keyspace.clock().dependOn(expiryOf(known));
          return;
        } else if (!visitor.test(known)) {
          return;
        }
      }
    }
  }

  private boolean isExpired(Known known) {
    return known.number < summary.firstValid || keyspace.clock().isDue(expiryOf(known));
  }

  private long expiryOf(Known known) {
    return known.stampMillis + summary.seconds * 1000;
  }

  private @Nullable Known find(byte[] producer, byte[] id) {
    Row row = summary.idCount == 0 ? null : keyspace.reads().get(rawKey(BY_ID, producer, id));
    return row == null ? null : numbered(lastLong(row.value()));
  }

  private Known oldestOf(byte[] producer) {
    byte[] prefix = rawKey(BY_PRODUCER, producer, NONE);
    try (Cursor cursor = keyspace.reads().scan(prefix, KeyLayout.after(prefix))) {
      if (!cursor.next()) {
        throw new IllegalStateException("a producer has a count, but no idempotent id");
      }
      return numbered(lastLong(cursor.key()));
    }
  }

  private Known numbered(long number) {
    Row row = keyspace.reads().get(rawKey(BY_NUMBER, NONE, bytesOf(number)));
    return Known.decode(number, requireNonNull(row).value());
  }

  private void delete(Known known) {
    stream.deleteRow(rawKey(BY_ID, known.producer, known.id));
    stream.deleteRow(rawKey(BY_PRODUCER, known.producer, bytesOf(known.number)));
    stream.deleteRow(rawKey(BY_NUMBER, NONE, bytesOf(known.number)));
    count(known.producer, -1);
  }

  private long countOf(byte[] producer) {
    Row row = keyspace.reads().get(rawKey(PRODUCER, producer, NONE));
    return row == null ? 0 : lastLong(row.value());
  }

  private void count(byte[] producer, int more) {
    long before = countOf(producer);
    if (before + more == 0) {
      stream.deleteRow(rawKey(PRODUCER, producer, NONE));
      summary.producerCount--;
    } else {
      stream.putRow(rawKey(PRODUCER, producer, NONE), rowOf(before + more));
      summary.producerCount += before == 0 ? 1 : 0;
    }
    summary.idCount += more;
    stream.save(summary);
  }

  /**
   * The hash that identifies a producer in row keys. It changes with the settings, so that older
   * ids do not count toward the producer's limit.
   */
  private byte[] producerHash(byte[] name) {
    return producerHash(name, summary.firstValid);
  }

  public static byte[] producerHash(byte[] name, long generation) {
    return hash(
        ByteBuffer.allocate(HASH_BYTES + Long.BYTES).put(hash(name)).putLong(generation).array());
  }

  /** The hash that identifies an idempotent id in row keys. */
  public static byte[] hash(byte[] bytes) {
    return Arrays.copyOf(KeyLayout.sha256(bytes), HASH_BYTES);
  }

  private byte[] rawKey(byte kind, byte[] producer, byte[] rest) {
    byte[] head = KeyLayout.elementPosition(stream.entry().objectId(), StreamLayout.IDEMPOTENT_ID);
    ByteBuffer raw = ByteBuffer.allocate(head.length + 1 + producer.length + rest.length);
    return raw.put(head).put(kind).put(producer).put(rest).array();
  }

  private static byte[] rowOf(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(FORMAT).putLong(number).array();
  }

  private static byte[] bytesOf(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static long lastLong(ByteBuffer bytes) {
    return bytes.getLong(bytes.limit() - Long.BYTES);
  }
}
