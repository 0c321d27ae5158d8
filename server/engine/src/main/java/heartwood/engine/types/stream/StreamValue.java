package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyCopy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.keyspace.collection.SizeSample;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A stream: a row for each entry, in the order of ids, and a {@link StreamHead} in the metadata
 * row. {@link StreamGroup} has the rows of a consumer group. Confined to the thread of its
 * keyspace, valid within one command.
 *
 * <p>What each operation costs: adding an entry writes its row and the metadata row. An entry is
 * found by its id. A few old entries are deleted one by one. Many of them, or the rows of a group,
 * are unlinked: they stay stored for the history, and {@link LinkedRows} hides them. Unlike other
 * values, a stream may be empty.
 */
public final class StreamValue implements Value {
  /** Means that the number of entries is unknown. */
  public static final long UNKNOWN = -1;

  /**
   * The maximum number of entries in a block, which also applies if stream-node-max-entries is 0.
   * Redis' limit of 4 KB has about this effect.
   */
  private static final int MAX_BLOCK_SIZE = 512;

  /** About the memory that Redis needs for a pending entry. */
  private static final int PENDING_BYTES = 200;

  private static final int PAGE_ROWS = MAX_BLOCK_SIZE; // A page holds any block.

  private final Keyspace keyspace;
  private final KeyEntry entry;
  private final StreamHead head;
  private boolean isChanged;

  private StreamValue(Keyspace keyspace, KeyEntry entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    this.head = entry.exists() ? StreamHead.decode(entry.payload()) : new StreamHead();
  }

  /** The stream under a key, or an empty handle; throws WRONGTYPE. */
  public static StreamValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static StreamValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(StreamType.STREAM);
    return new StreamValue(keyspace, entry);
  }

  public boolean exists() {
    return entry.exists();
  }

  public KeyEntry entry() {
    return entry;
  }

  public long size() {
    return entry.size();
  }

  @Override
  public long estimatedBytes(long samples) {
    SizeSample sample = new SizeSample(8);
    forEach(StreamId.ZERO, StreamId.MAX, false, each -> sample.add(each.byteCount()) < samples);
    long pendingCount =
        keyspace.has(Feature.UNLINKED_RANGES) ? sumOverGroups(1, StreamConsumer::pendingCount) : 0;
    return sample.scaledTo(size()) + pendingCount * PENDING_BYTES;
  }

  /**
   * Sums over all groups, without keeping them in memory.
   *
   * @param ofReleased the amount for each released entry
   * @param ofConsumer the amount for a consumer
   */
  long sumOverGroups(long ofReleased, ToLongFunction<StreamConsumer> ofConsumer) {
    long sum = 0;
    try (Cursor rows =
        linkedRows()
            .scan(
                KeyLayout.elementPosition(entry.objectId(), StreamLayout.GROUP),
                KeyLayout.elementPosition(entry.objectId(), StreamLayout.PENDING))) {
      while (rows.next()) {
        keyspace.budget().onRow();
        sum +=
            StreamLayout.kindOf(rows.key()) == StreamLayout.GROUP
                ? ofReleased
                    * StreamGroup.decode(keyspace, this, rows.key(), rows.value()).releasedCount()
                : ofConsumer.applyAsLong(StreamConsumer.decode(rows.key(), rows.value()));
      }
    }
    return sum;
  }

  private ReadTxn linkedRows() {
    return LinkedRows.of(keyspace.reads(), entry.objectId(), head);
  }

  StreamHead head() {
    return head;
  }

  @Override
  public String encoding() {
    return "stream";
  }

  /** The highest id that the stream ever had. */
  public StreamId lastId() {
    return head.last;
  }

  /** The highest id that was deleted, but not by trimming; or 0-0. */
  public StreamId highestDeletedId() {
    return head.highestDeleted;
  }

  /** The id of the first entry, or 0-0. */
  public StreamId firstId() {
    return head.first();
  }

  public long entriesAdded() {
    return head.entriesAdded;
  }

  /** How many blocks there are, see {@link StreamHead}. */
  public long blockCount() {
    return size() == 0 ? 0 : head.blockCount();
  }

  /** The most entries that a block has. */
  public int blockSize() {
    return head.blockSize;
  }

  // Reading.

  public boolean contains(StreamId id) {
    return find(id) != null;
  }

  /** An entry, valid until the next write; null if there is none. */
  public @Nullable StreamEntry find(StreamId id) {
    if (size() == 0 || head.first().isAfter(id)) {
      return null;
    }
    Row row = keyspace.reads().get(StreamLayout.entryKey(entry.objectId(), id));
    return row == null ? null : StreamEntry.decode(id, row.value());
  }

  /** The id of the last entry, or 0-0. */
  public StreamId lastEntryId() {
    StreamId[] found = {StreamId.ZERO};
    forEach(
        StreamId.ZERO,
        StreamId.MAX,
        true,
        last -> {
          found[0] = last.id();
          return false;
        });
    return found[0];
  }

  /** Whether there is an entry with a higher id. */
  public boolean hasAfter(StreamId id) {
    StreamId next = head.last.isAfter(id) ? id.next() : null;
    return next != null && firstFrom(next) != null;
  }

  /**
   * Visits the entries {@code from <= id <= to} until the visitor returns false.
   *
   * @param isReverse whether to begin with the highest id
   */
  public void forEach(
      StreamId from, StreamId to, boolean isReverse, Predicate<StreamEntry> visitor) {
    // No entry exists outside these bounds.
    StreamId first = head.first().isAfter(from) ? head.first() : from;
    StreamId last = to.isAfter(head.last) ? head.last : to;
    if (size() == 0 || first.isAfter(last)) {
      return;
    }
    byte[] begin = StreamLayout.entryKey(entry.objectId(), first);
    byte[] end = KeyLayout.after(StreamLayout.entryKey(entry.objectId(), last));
    try (Cursor cursor =
        isReverse ? keyspace.reads().scanReverse(begin, end) : keyspace.reads().scan(begin, end)) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        StreamId id = StreamLayout.idOf(cursor.key());
        if (!visitor.test(StreamEntry.decode(id, cursor.value()))) {
          return;
        }
      }
    }
  }

  /**
   * The number of entries ever added up to and including an id, or {@link #UNKNOWN} if that cannot
   * be determined without counting.
   */
  long countUntil(StreamId id) {
    if (head.entriesAdded == 0) {
      return 0;
    }
    int toLast = id.compareTo(head.last);
    if (size() == 0 && toLast <= 0) {
      return head.entriesAdded;
    }
    boolean isBeforeGap = !id.equals(StreamId.ZERO) && head.highestDeleted.isAfter(id);
    if (toLast > 0 || isBeforeGap) {
      return UNKNOWN;
    }
    if (toLast == 0) {
      return head.entriesAdded;
    }
    int toFirst = id.compareTo(head.first());
    if (toFirst > 0 || !hasNoGaps()) {
      return UNKNOWN;
    }
    return head.entriesAdded - size() + (toFirst == 0 ? 1 : 0);
  }

  /** Whether no entry was deleted after the first one. */
  boolean hasNoGaps() {
    return head.highestDeleted.equals(StreamId.ZERO) || head.first().isAfter(head.highestDeleted);
  }

  /** Whether an entry at or after an id may have been deleted. */
  boolean hasGapFrom(StreamId id) {
    return size() > 0
        && !head.highestDeleted.equals(StreamId.ZERO)
        && !id.isAfter(head.highestDeleted);
  }

  // Writing.

  /** Makes an empty stream if there is none. */
  public void create() {
    if (!entry.exists()) {
      entry.setObject(StreamType.STREAM, keyspace.writer().rows().newObjectId());
      save(0);
    }
  }

  /**
   * Adds an entry.
   *
   * @param id must be higher than the last one
   * @param parts a field, its value, the next field, and so on
   */
  public void add(StreamId id, List<ByteBuffer> parts) {
    create();
    if (size() == 0) {
      long setting = SharedLimit.STREAM_BLOCK_SIZE.read(keyspace.reads());
      head.blockSize = (int) (setting == 0 ? MAX_BLOCK_SIZE : Math.min(setting, MAX_BLOCK_SIZE));
    }
    maybeRecordGaps();
    putRow(StreamLayout.entryKey(entry.objectId(), id), StreamEntry.encode(head.add(id), parts));
    save(size() + 1);
  }

  /** Replaces an entry's fields and values. Returns false if there is no such entry. */
  boolean replace(StreamId id, List<ByteBuffer> parts) {
    StreamEntry found = find(id);
    if (found != null) {
      putRow(StreamLayout.entryKey(entry.objectId(), id), StreamEntry.encode(found.place(), parts));
    }
    return found != null;
  }

  /**
   * Prepares this merged stream to replace the current one. It will generate no id that any of the
   * three streams has used, and it keeps the current idempotent ids.
   *
   * @param old the stream at the moment that the undo goes back to
   */
  void prepareToReplace(StreamValue old, StreamValue present) {
    if (!exists() && !present.exists()) {
      return;
    }
    create();
    setPast(
        Collections.max(List.of(head.last, old.head.last, present.head.last)),
        present.head.entriesAdded + Math.max(0, size() - present.size()),
        present.head.highestDeleted);
    if (present.head.idempotentIds != null) {
      long object = present.entry.objectId();
      byte[] from = KeyLayout.elementPosition(object, StreamLayout.IDEMPOTENT_ID);
      new KeyCopy(keyspace, keyspace.reads()).copyElements(object, from, entry);
      save(present.head.idempotentIds);
    }
  }

  /** Deletes an entry and returns whether it existed. */
  public boolean remove(StreamId id) {
    StreamEntry found = find(id);
    if (found == null) {
      return false;
    }
    delete(List.of(found));
    if (id.isAfter(head.highestDeleted)) {
      head.highestDeleted = id;
    }
    if (id.equals(head.first())) {
      head.setFirst(size() == 1 ? null : firstFrom(id));
    }
    save(size() - 1);
    return true;
  }

  @Nullable StreamEntry firstFrom(StreamId id) {
    @Nullable StreamEntry[] found = new StreamEntry[1];
    forEach(
        id,
        StreamId.MAX,
        false,
        first -> {
          found[0] = first;
          return false;
        });
    return found[0];
  }

  private void maybeRecordGaps() {
    if (keyspace.has(Feature.UNLINKED_RANGES)) {
      head.maybeRecordGaps(size());
    }
  }

  private void delete(List<StreamEntry> entries) {
    maybeRecordGaps();
    for (StreamEntry each : entries) {
      deleteRow(StreamLayout.entryKey(entry.objectId(), each.id()));
      head.remove(each.place());
    }
  }

  /**
   * Removes the oldest entries until at most {@code maxSize} are left and none is below {@code
   * minId}.
   */
  public long trim(long maxSize, StreamId minId) {
    long sizeBefore = size();
    if (keyspace.has(Feature.UNLINKED_RANGES)) {
      if (tryUnlink(StreamCut.find(this, maxSize, minId, sizeBefore, false))) {
        return sizeBefore - size();
      }
    } else {
      KeptEntries kept = fewKept(maxSize, minId);
      if (kept != null) {
        maybeMoveToNewObject(kept);
      }
    }
    List<StreamEntry> old = new ArrayList<>();
    do {
      old.clear();
      long size = size();
      StreamEntry rest =
          collect(old, each -> size - old.size() > maxSize || minId.isAfter(each.id()));
      removeFirst(old, rest);
    } while (!old.isEmpty());
    return sizeBefore - size();
  }

  /** Unlinks the entries before a cut, if there is one. */
  private boolean tryUnlink(@Nullable StreamCut cut) {
    if (cut == null) {
      return false;
    }
    StreamEntry kept = cut.kept();
    long keptCount = size() - cut.count();
    head.lastUnlinked = kept == null ? head.last : requireNonNull(kept.id().previous());
    byte[] from = StreamLayout.entryKey(entry.objectId(), head.first());
    head.setFirst(kept);
    if (kept == null || head.isInLastBlock(kept.place())) {
      head.setLastBlockCount(keptCount);
    }
    unlink(from, StreamLayout.entryKey(entry.objectId(), head.lastUnlinked), keptCount);
    return true;
  }

  /**
   * Unlinks the rows from the raw key {@code from} through the last row that begins with {@code
   * lastPrefix}.
   *
   * @param size the number of entries that remain
   */
  private void unlink(byte[] from, byte[] lastPrefix, long size) {
    head.hasUnlinkedRows = true;
    save(size);
    boolean areEntries = StreamLayout.kindOf(ByteBuffer.wrap(from)) == StreamLayout.ENTRY;
    keyspace.writer().unlinkElements(entry, from, KeyLayout.after(lastPrefix), areEntries);
  }

  /**
   * The entries that exact trimming keeps, counted up to half of the stream. Null if the stream is
   * short, or if trimming probably keeps more.
   */
  private @Nullable KeptEntries fewKept(long maxSize, StreamId minId) {
    long most = size() / 2;
    if (size() <= BulkRemoval.MANY_ELEMENTS || (maxSize >= most && leastBefore(minId) < most)) {
      return null;
    }
    KeptEntries kept = new KeptEntries();
    if (maxSize > 0) {
      forEach(minId, StreamId.MAX, true, each -> kept.add(each) < Math.min(maxSize, most + 1));
    }
    return kept;
  }

  /**
   * Below cluster version 7: copies the entries to keep to a new object if that is less work than
   * deleting the others. The old rows are left to the sweep.
   */
  private void maybeMoveToNewObject(KeptEntries kept) {
    long copiedRows = kept.count + idempotentIds().rowCount();
    for (StreamGroup group : groups()) {
      copiedRows += 2 * group.releasedCount();
      for (StreamConsumer consumer : group.consumers()) {
        copiedRows += consumer.pendingCount() + consumer.indexedCount();
        copiedRows += group.hasDeliveryIndex() ? consumer.pendingCount() : 0;
      }
    }
    if (copiedRows > (keyspace.has(Feature.BULK_REMOVAL) ? size() - kept.count : size() / 2)) {
      return;
    }
    if (keyspace.has(Feature.BULK_REMOVAL)
        && !BulkRemoval.hasFewerBytes(kept.bytes, size() - kept.count)) {
      return;
    }
    copyToNewObject(kept.first);
    head.setFirst(kept.first);
    head.setFirstBlockCount(StreamHead.NOT_COUNTED);
    head.setLastBlockCount(kept.lastBlockCount);
    save(kept.count);
    keyspace.writer().save(entry); // Queues the old rows for the sweep right away.
  }

  /**
   * Copies the groups to a new object id, together with the entries from {@code first} on unless
   * that is null. The caller saves the key.
   */
  private void copyToNewObject(@Nullable StreamEntry first) {
    long oldObject = entry.objectId();
    // The rows of groups follow those of entries.
    byte[] from =
        first == null
            ? KeyLayout.elementPosition(oldObject, StreamLayout.GROUP)
            : StreamLayout.entryKey(oldObject, first.id());
    KeyCopy copy = new KeyCopy(keyspace, linkedRows());
    keyspace.writer().touch(entry);
    entry.setObjectId(keyspace.writer().rows().newObjectId());
    copy.copyElements(oldObject, from, entry);
    head.hasUnlinkedRows = false;
    head.lastUnlinked = StreamId.ZERO;
  }

  /** Counts the entries that trimming keeps, from the last one to the first. */
  private final class KeptEntries {
    @Nullable StreamEntry first;
    long count;
    long bytes;
    long lastBlockCount;

    long add(StreamEntry earlier) {
      first = earlier;
      bytes += earlier.byteCount();
      lastBlockCount += head.isInLastBlock(earlier.place()) ? 1 : 0;
      return ++count;
    }

    /** Adds the earlier entries of the first entry's block. */
    void completeBlock() {
      StreamEntry last = first;
      StreamId before = last == null ? null : last.id().previous();
      if (last != null && before != null) {
        forEach(
            StreamId.ZERO,
            before,
            true,
            each -> head.isSameBlock(each.place(), last.place()) && add(each) > 0);
      }
    }
  }

  /** A lower bound on the number of entries below an id, computed from their places. */
  private long leastBefore(StreamId id) {
    if (!id.isAfter(head.first())) {
      return 0;
    }
    StreamEntry next = firstFrom(id);
    return next == null ? size() : head.leastBefore(next.place(), size());
  }

  /**
   * Like {@link #trim}, but removes only whole blocks, see {@link StreamHead}. So a stream that is
   * trimmed with each new entry is actually trimmed only once per block.
   *
   * @param limit how many entries to remove at most; 0: no limit
   */
  public long trimBlocks(long maxSize, StreamId minId, long limit) {
    long sizeBefore = size();
    long most = limit == 0 ? sizeBefore : limit;
    boolean mayUnlink = keyspace.has(Feature.UNLINKED_RANGES);
    KeptEntries kept =
        !mayUnlink && keyspace.has(Feature.BULK_REMOVAL) && most >= sizeBefore / 2
            ? fewKept(maxSize, minId)
            : null;
    if (kept != null) {
      kept.completeBlock();
      if (sizeBefore - kept.count <= most) {
        maybeMoveToNewObject(kept);
      }
    }
    while (size() > 0 && isFirstBlockOld(maxSize, minId)) {
      if (mayUnlink
          && size() == sizeBefore
          && tryUnlink(StreamCut.find(this, maxSize, minId, most, true))) {
        break;
      }
      List<StreamEntry> old = new ArrayList<>();
      StreamEntry rest = collect(old, each -> head.isInFirstBlock(each.place()));
      if (limit > 0 && sizeBefore - size() + old.size() > limit) {
        break;
      }
      removeFirst(old, rest);
    }
    return sizeBefore - size();
  }

  private boolean isFirstBlockOld(long maxSize, StreamId minId) {
    if (minId.isAfter(head.first())) {
      StreamEntry kept = firstFrom(minId);
      return kept == null || !head.isInFirstBlock(kept.place());
    }
    return size() > maxSize && size() - countFirstBlock() >= maxSize;
  }

  /** The number of entries in the first block. It is counted once and then cached. */
  private long countFirstBlock() {
    if (head.firstBlockCount() == StreamHead.NOT_COUNTED) {
      head.setFirstBlockCount(findFirstBlockCount());
      if (isChanged) { // Otherwise saving would create a key version with no visible change.
        save(size());
      }
    }
    return head.firstBlockCount();
  }

  /**
   * Counts the entries of the first block, without a scan if the stream has no gaps. That matters
   * because an XTRIM that removes nothing cannot cache the count, and job queues send one for each
   * job.
   */
  private long findFirstBlockCount() {
    long places = head.placesInFirstBlock();
    if (head.isDense(size()) && places < size()) {
      // A script's steps must be those of the scan, which also visits the entry after the block.
      keyspace.budget().willVisit(places + 1);
      return places;
    }
    List<StreamEntry> all = new ArrayList<>();
    collect(all, each -> head.isInFirstBlock(each.place()));
    return all.size();
  }

  /**
   * Collects up to a page of the oldest entries while they pass a test. Returns the next entry, or
   * null.
   */
  private @Nullable StreamEntry collect(List<StreamEntry> target, Predicate<StreamEntry> test) {
    @Nullable StreamEntry[] next = new StreamEntry[1];
    forEach(
        head.first(),
        StreamId.MAX,
        false,
        each -> {
          boolean isTaken = target.size() < PAGE_ROWS && test.test(each);
          if (isTaken) {
            target.add(each);
          } else {
            next[0] = each;
          }
          return isTaken;
        });
    return next[0];
  }

  private void removeFirst(List<StreamEntry> entries, @Nullable StreamEntry rest) {
    if (!entries.isEmpty()) {
      delete(entries);
      head.setFirst(rest);
      save(size() - entries.size());
    }
  }

  /**
   * Removes entries, given in the order of their ids. Unlike XDEL, this does not raise {@link
   * #highestDeletedId}.
   */
  void removeTrimmed(List<StreamEntry> entries) {
    if (!entries.isEmpty()) {
      delete(entries);
      if (entries.get(0).id().equals(head.first())) {
        head.setFirst(firstFrom(head.first()));
      }
      save(size() - entries.size());
    }
  }

  /**
   * Whether an entry begins a block that has more than a number of entries.
   *
   * @param previous the entry before it, or null
   */
  boolean beginsBlockOfMore(@Nullable StreamEntry previous, StreamEntry first, long count) {
    if (count >= head.blockSize
        || (previous != null && head.isSameBlock(previous.place(), first.place()))) {
      return false;
    }
    long[] found = {0};
    forEach(
        first.id(),
        StreamId.MAX,
        false,
        each -> head.isSameBlock(each.place(), first.place()) && ++found[0] <= count);
    return found[0] > count;
  }

  /** Sets the ids and the counter that XSETID names. The caller has checked them. */
  public void setPast(StreamId last, long entriesAdded, StreamId highestDeleted) {
    // Only an empty stream can get such an id. A sweep would delete the entries that follow it.
    boolean mustMove = head.lastUnlinked.isAfter(last);
    if (mustMove) {
      EarlyRefusal.requireRoom(
          keyspace,
          () -> StreamType.STREAM.leastCopyBytes(keyspace, entry),
          "an ID below trimmed entries copies the groups, so acknowledge their pending entries first");
      copyToNewObject(null);
    }
    head.last = last;
    head.entriesAdded = entriesAdded;
    head.highestDeleted = highestDeleted;
    save(size());
    if (mustMove) {
      keyspace.writer().save(entry); // Queues the old rows for the sweep right away.
    }
  }

  /** Stores the changed head in the entry, so that it is written with the metadata row. */
  private void save(long size) {
    isChanged = true;
    keyspace.writer().touch(entry);
    entry.setSize(size);
    head.forgetOldGaps(size);
    byte[] payload = head.encode();
    entry.setPayload(payload, 0, payload.length);
  }

  // Idempotent ids.

  /** Whether XADD IDMP or XCFGSET was ever used on this stream. */
  public boolean hasIdempotentIds() {
    return head.idempotentIds != null;
  }

  public IdempotentIds idempotentIds() {
    IdempotentIds.Summary stored = head.idempotentIds;
    return new IdempotentIds(keyspace, this, stored == null ? new IdempotentIds.Summary() : stored);
  }

  void save(IdempotentIds.Summary summary) {
    head.idempotentIds = summary;
    save(size());
  }

  // Consumer groups.

  public @Nullable StreamGroup group(byte[] name) {
    return entry.exists() ? StreamGroup.find(keyspace, this, name) : null;
  }

  /**
   * Like {@link #group}, and limits this command's wake-ups to the blocked clients of that group.
   * The command must neither add an entry nor change another group.
   */
  @Nullable StreamGroup onlyGroup(byte[] name) {
    entry.wakeOnly(name);
    return group(name);
  }

  /** All groups in the order of their names. */
  public List<StreamGroup> groups() {
    return entry.exists() ? StreamGroup.all(keyspace, this) : List.of();
  }

  /** Adds a group. It must not exist. */
  public void addGroup(byte[] name, StreamId lastDelivered, long entriesRead) {
    create();
    StreamGroup group = new StreamGroup(keyspace, this, name, takeNumber());
    group.setPosition(lastDelivered, entriesRead);
    group.save();
  }

  /** Allocates a number for the keys of a group's rows. A stream never reuses a number. */
  long takeNumber() {
    long number = head.takeNumber();
    save(size());
    return number;
  }

  // Rows of entries and of groups.

  void putRow(byte[] rawKey, byte[] row) {
    keyspace.writer().touch(entry);
    keyspace.writer().putElement(entry, rawKey, row);
  }

  void deleteRow(byte[] rawKey) {
    keyspace.writer().touch(entry);
    keyspace.writer().deleteElement(entry, rawKey);
    keyspace.writer().requireRoom();
  }

  /** Unlinks the rows with this prefix, which belong to a deleted group. */
  void unlinkRows(byte[] prefix) {
    try (Cursor rows = keyspace.reads().scan(prefix, KeyLayout.after(prefix))) {
      if (!rows.next()) {
        return;
      }
    }
    unlink(prefix, prefix, size());
  }

  void deleteRows(byte[] prefix) {
    byte[] from = prefix;
    List<byte[]> page = new ArrayList<>();
    do {
      page.clear();
      try (Cursor cursor = keyspace.reads().scan(from, KeyLayout.after(prefix))) {
        while (page.size() < PAGE_ROWS && cursor.next()) {
          from =
              KeyLayout.bytes(cursor.key()); // The next page skips the keys that this one deletes.
          page.add(from);
        }
      }
      page.forEach(this::deleteRow);
    } while (page.size() == PAGE_ROWS);
  }
}
