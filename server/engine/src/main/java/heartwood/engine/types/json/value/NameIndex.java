package heartwood.engine.types.json.value;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the position of a member in a large object. It uses linear hashing (Litwin, 1980): the
 * number of buckets follows from the number of members, and one bucket is split or merged at a
 * time. A lookup reads one bucket. Confined to the thread of its keyspace.
 *
 * <pre>
 *   page root + 2^43 (bucket + 1)   03 │ for each member: hash of its name 4 │ position 4
 * </pre>
 *
 * @param root the page of the object's {@link PageTree}
 * @param size the number of members before a change
 */
record NameIndex(Pages pages, long root, int size) {
  private static final int MEMBERS_A_BUCKET = 128;
  private static final byte BUCKET = 3;
  private static final int SLOT_BYTES = 8;

  void create(Iterable<JsonValue> members) {
    Bytes[] buckets = new Bytes[bucketCount(size)];
    pages.meter.requireFree(2L * SLOT_BYTES * size);
    Arrays.setAll(buckets, each -> emptyBucket());
    for (JsonValue member : members) {
      int hash = pages.hash(member.requireName());
      buckets[bucketOf(hash, buckets.length)].next(SLOT_BYTES).putInt(hash).putInt(member.index());
    }
    for (int i = 0; i < buckets.length; i++) {
      pages.create(page(i), buckets[i].finish());
    }
  }

  /**
   * @param memberAt returns the member at a position
   */
  @Nullable JsonValue find(byte[] name, IntFunction<JsonValue> memberAt) {
    int hash = pages.hash(name);
    ByteBuffer bucket = ByteBuffer.wrap(pages.get(page(bucketOf(hash, bucketCount(size)))));
    pages.meter.steps(bucket.limit() / SLOT_BYTES);
    for (int at = 1; at < bucket.limit(); at += SLOT_BYTES) {
      if (bucket.getInt(at) == hash) {
        JsonValue member = memberAt.apply(bucket.getInt(at + Integer.BYTES));
        if (member.hasName(name)) {
          return member;
        }
      }
    }
    return null;
  }

  /** Adds a member at the end. */
  void add(byte[] name) {
    move(name, -1, size);
    int count = bucketCount(size);
    if (bucketCount(size + 1) > count) {
      long source = page(count - Integer.highestOneBit(count));
      byte[] slots = pages.get(source);
      Bytes kept = emptyBucket();
      Bytes moved = emptyBucket();
      for (int at = 1; at < slots.length; at += SLOT_BYTES) {
        boolean isMoved = bucketOf(ByteBuffer.wrap(slots).getInt(at), count + 1) == count;
        (isMoved ? moved : kept).add(slots, at, at + SLOT_BYTES);
      }
      pages.set(source, kept.finish());
      pages.create(page(count), moved.finish());
    }
  }

  /** Removes a member, and gives its position to the last one. */
  void remove(JsonValue member, JsonValue last) {
    move(member.requireName(), member.index(), -1);
    if (last.index() != member.index()) {
      move(last.requireName(), last.index(), member.index());
    }
    int count = bucketCount(size - 1);
    if (count < bucketCount(size)) {
      long target = page(count - Integer.highestOneBit(count));
      byte[] slots = pages.get(page(count));
      Bytes merged = new Bytes(pages.meter, 0).add(pages.get(target)).add(slots, 1, slots.length);
      pages.set(target, merged.finish());
      pages.delete(page(count));
    }
  }

  void forEachPage(LongConsumer visitor) {
    for (int i = 0; i < bucketCount(size); i++) {
      visitor.accept(page(i));
    }
  }

  /** Changes the position of a name. The position -1 means that it has none. */
  private void move(byte[] name, int from, int to) {
    int hash = pages.hash(name);
    long page = page(bucketOf(hash, bucketCount(size)));
    byte[] slots = pages.get(page);
    pages.meter.steps(slots.length / 2);
    int at = from < 0 ? slots.length : 1;
    while (at < slots.length && ByteBuffer.wrap(slots).getInt(at + Integer.BYTES) != from) {
      at += SLOT_BYTES;
    }
    Bytes out = new Bytes(pages.meter, slots.length + SLOT_BYTES).add(slots, 0, at);
    out.add(slots, Math.min(slots.length, at + SLOT_BYTES), slots.length);
    if (to >= 0) {
      out.next(SLOT_BYTES).putInt(hash).putInt(to);
    }
    pages.set(page, out.finish());
  }

  private Bytes emptyBucket() {
    return new Bytes(pages.meter, 1 + SLOT_BYTES * Math.min(size, MEMBERS_A_BUCKET)).add(BUCKET);
  }

  private long page(int bucket) {
    return root + ((bucket + 1L) << Pages.COUNT_BITS);
  }

  private static int bucketCount(int members) {
    return 1 + members / MEMBERS_A_BUCKET;
  }

  private static int bucketOf(int hash, int bucketCount) {
    int half = Integer.highestOneBit(bucketCount);
    int bucket = hash & (2 * half - 1);
    return bucket < bucketCount ? bucket : bucket - half;
  }
}
