package heartwood.engine.keyspace;

import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.WriteRecorder;
import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.event.DeletedKeys;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.event.WriteListener;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes keys: writes their metadata rows and elements, and keeps the indexes, counts and dead
 * queue up to date. Confined to the thread of its keyspace.
 *
 * <p>A command changes a {@link KeyEntry} and then calls {@link #save}. This always writes the
 * metadata row. It updates the expiry indexes and the counts only if the entry's times have
 * changed, and queues the old object as dead if the entry no longer refers to it.
 *
 * <p>A type writes its elements through {@link #putElement} and {@link #deleteElement}, after a
 * {@link #touch}: that saves the entry once, before the next key is read.
 */
public final class KeyWriter implements RevisionParticipant {
  /**
   * The most bytes that one revision may change in cluster versions 1 and 2. Later versions have
   * the {@link RevisionMeter}.
   */
  private static final long MAX_REVISION_BYTES = 256 << 20;

  private final Keyspace keyspace;
  private final RunningCommand command;
  private final RowWriter rows;

  /** A key whose elements were written, but whose metadata row was not. */
  private @Nullable KeyEntry pending;

  /** Metadata rows that may have too many old versions. */
  private final List<byte[]> grown = new ArrayList<>();

  /** Objects in which the current revision has {@linkplain Rewrites rewritten} a value. */
  private final Set<Long> rewritten = new HashSet<>();

  /** Objects that have got a new value in the current revision, which it has then dropped. */
  private final List<Long> temporary = new ArrayList<>();

  private final ElementJournals journals;
  private final Footprints footprints;
  private final WriteRecorder recorder = new WriteRecorder();
  private final DeletedKeys deletedKeys = new DeletedKeys();
  private final UncountedRows uncountedRows = new UncountedRows();
  private final RecentCreations creations;
  private @Nullable BusiestKeys busiestKeys;

  /** The exclusions whose keys {@link #busiestKeys} has forgotten. */
  private Exclusions uncounted = Exclusions.NONE;

  private boolean hasSavedKey;

  /** Whether a command of this revision has computed a field or member from its old value. */
  private boolean isAmending;

  private final StoredCounter expiredKeys = new StoredCounter(0);
  private final StoredCounter expiredFields = new StoredCounter(0);

  KeyWriter(Keyspace keyspace, RunningCommand command) {
    this.keyspace = keyspace;
    this.command = command;
    this.rows = new RowWriter(command);
    this.journals = new ElementJournals(command, rows);
    this.footprints = new Footprints(keyspace);
    this.creations = new RecentCreations(command);
  }

  /** From now on, counts the bytes that each key with a history writes. */
  public void countIn(BusiestKeys keys) {
    busiestKeys = keys;
  }

  /** Whether this revision has written or deleted a single key. */
  public boolean hasSavedKey() {
    return hasSavedKey;
  }

  /** What this revision has deleted. */
  public DeletedKeys deletedKeys() {
    return deletedKeys;
  }

  void begin() {
    uncountedRows.begin();
    deletedKeys.clear();
    rows.begin();
    hasSavedKey = false;
    isAmending = false;
    rewritten.clear();
    temporary.clear();
    recorder.begin(
        command.isWriting() && command.has(Feature.WRITE_MARKS),
        command.isWriting() && command.has(Feature.UNDO_PARTS));
  }

  /**
   * Begins a command inside the present one, in the same revision.
   *
   * @param operation what HISTORY shows for the keys that the inner command writes
   */
  public void beginInner(int operation) {
    flush();
    if (command.isWriting()) {
      freeTemporaryValues();
      command.writes().operation(isAmending ? AmendingMark.addTo(operation) : operation);
    }
  }

  /**
   * Records that the running command computes a field or member from its old value, as HINCRBY
   * does.
   */
  public void markAmending(int operation) {
    if (command.isWriting()
        && command.has(Feature.MERGING_REWIND)
        && !command.has(Feature.WRITE_MARKS)) {
      isAmending = true;
      command.writes().operation(AmendingMark.addTo(operation));
    }
  }

  /** Gives a key a new value of the same type in its old object. The caller writes the rows. */
  public void beginRewrite(KeyEntry entry, KeyType type) {
    command.beforeChange();
    entry.setObject(type, entry.objectId());
    rewritten.add(entry.objectId());
    footprints.drop(entry.objectId());
  }

  /** Whether the current revision has created or rewritten the value in an object. */
  boolean hasNewValue(long objectId) {
    return objectId >= command.state().nextObjectId().kept()
        || (!rewritten.isEmpty() && rewritten.contains(objectId));
  }

  /**
   * Frees the rows of values that this revision has written and dropped again, since no read can
   * ever see them. Called between two inner commands and after the last, when no value is open.
   */
  private void freeTemporaryValues() {
    for (int i = 0; i < temporary.size(); i++) {
      long objectId = temporary.get(i);
      List<byte[]> rawKeys = new ArrayList<>();
      WriteTxn txn = command.writes();
      try (Cursor cursor =
          txn.scan(KeyLayout.objectPosition(objectId), KeyLayout.objectPosition(objectId + 1))) {
        while (cursor.next()) {
          if (cursor.born() == txn.revision()) { // A rewritten object has older rows too.
            rawKeys.add(KeyLayout.bytes(cursor.key()));
          }
        }
      }
      rawKeys.forEach(txn::delete);
    }
    temporary.clear();
  }

  /** Writes the rest of a command's changes. The next command may belong to the same revision. */
  public void flush() {
    if (pending != null) {
      save(pending);
    }
  }

  /** Saves the last key, and trims the history of keys with too many versions. */
  @Override
  public void beforeCommit(WriteTxn txn) {
    flush();
    keyspace.participants().indexes().update();
    if (!temporary.isEmpty() && command.has(Feature.PURGED_ORPHANS)) {
      freeTemporaryValues();
    }
    footprints.finish();
    recorder.separateRecords().forEach(this::queueRecord);
    if (!grown.isEmpty()) {
      VersionTrimmer trimming =
          new VersionTrimmer(
              keyspace.history(), rows, command.rules().settings().maxVersionsPerKey());
      grown.forEach(trimming::trim);
      grown.clear();
    }
  }

  private void queueRecord(long hashOfRawKey, byte[] record) {
    WriteTxn txn = command.writes();
    txn.put(KeyLayout.deadKey(txn.revision(), KeyLayout.DEAD_COMMANDS, hashOfRawKey), record);
    rows.onGarbage();
  }

  @Override
  public void afterCommit() {
    rows.storedItems.keep();
    expiredKeys.keep();
    expiredFields.keep();
    if (busiestKeys == null) {
      return;
    }
    busiestKeys.keep();
    if (command.rules().exclusions() != uncounted) {
      uncounted = command.rules().exclusions();
      busiestKeys.forget((database, key) -> uncounted.activeOf(database, key) != null);
    }
  }

  @Override
  public void onLoad(ReadTxn txn) {
    onDiscard();
  }

  @Override
  public void onDiscard() {
    pending = null;
    deletedKeys.clear();
    grown.clear();
    journals.reload();
    footprints.discard();
    rows.storedItems.discard();
    expiredKeys.discard();
    expiredFields.discard();
    if (busiestKeys != null) {
      busiestKeys.discard();
    }
  }

  /** The number of expired keys that committed revisions have deleted or overwritten. */
  public long expiredKeyCount() {
    return expiredKeys.kept();
  }

  /**
   * The number of expired fields that committed revisions have deleted or overwritten. Fields of a
   * deleted key do not count.
   */
  public long expiredFieldCount() {
    return expiredFields.kept();
  }

  /** Counts expired fields that were deleted or overwritten. */
  public void countExpiredFields(long more) {
    expiredFields.add(more);
  }

  // Keys.

  /** Deletes a key, in time that does not depend on its size. */
  public void remove(KeyEntry entry) {
    entry.setAbsent();
    save(entry);
  }

  /** Deletes a key whose last element was deleted, so no rows are left to sweep. */
  public void removeEmptied(KeyEntry entry) {
    command.beforeChange();
    footprints.drop(entry.objectId());
    entry.storedObjectId = KeyEntry.NO_OBJECT;
    remove(entry);
  }

  /**
   * Like {@link #remove}, but deletes {@link KnownRows} at once if no moment can show them. That
   * costs less than the sweep. The value must be unchanged in this revision, and not be open.
   *
   * @return how many element rows it has deleted: none, or all
   */
  public int removeWithRows(KeyEntry entry, int maxRows) {
    KnownRows known = entry.exists() ? entry.requireType().knownRows(entry) : null;
    if (known == null
        || known.count() > maxRows
        || !isHidden(entry, command.rules().exclusionOf(entry))
        // The sweep of a purged object also rewrites its floor.
        || keyspace.history().floor(KeyLayout.objectPosition(known.objectId())) != null) {
      remove(entry);
      return 0;
    }
    removeEmptied(entry);
    for (int i = 0; i < known.count(); i++) {
      command.writes().forget(KnownRows.rawKey(known.objectId(), known.kind(), i));
    }
    return known.count();
  }

  /** Whether no moment can show a key's stored object. */
  private static boolean isHidden(KeyEntry entry, @Nullable Exclusion exclusion) {
    return exclusion != null && exclusion.hidesObject(entry.storedObjectId, entry.storedIsMoved);
  }

  /** Moves the value and the expiry of one key to another and deletes the first. */
  public void rename(KeyEntry from, KeyEntry to) {
    announce(to, true, true);
    to.takeValueOf(from);
    Exclusion source = command.rules().exclusionOf(from);
    Exclusion target = command.rules().exclusionOf(to);
    if (!Objects.equals(source, target) && !isHiddenByBoth(from, source, target)) {
      maybeCountRows(from, source);
      if (target != null) {
        to.setMoved(); // The elements may belong to the history of another name.
      }
    }
    from.storedObjectId = KeyEntry.NO_OBJECT; // The object lives on.
    remove(from);
    save(to);
  }

  /** Whether no moment can show a key's object, under either of two exclusions. */
  private boolean isHiddenByBoth(
      KeyEntry entry, @Nullable Exclusion one, @Nullable Exclusion other) {
    return one != null
        && other != null
        && one.hidesObject(entry.objectId(), entry.isMoved())
        && other.hidesObject(entry.objectId(), entry.isMoved())
        && command.has(Feature.COUNTED_REMAINS);
  }

  /** Called when history will keep the rows of a key's stored object. */
  private void maybeCountRows(KeyEntry entry, @Nullable Exclusion exclusion) {
    if (exclusion != null
        && entry.storedObjectId != KeyEntry.NO_OBJECT
        && !entry.storedIsPacked
        && !entry.storedIsMoved // Each write of a moved object was counted.
        && command.has(Feature.COUNTED_REMAINS)) {
      uncountedRows.add(command.writes(), entry.storedObjectId, exclusion);
    }
  }

  /** Copies the value and the expiry of one key to another, without expired elements. */
  public void copy(KeyEntry from, KeyEntry to) {
    copy(from, command.reads(), to);
  }

  /** Copies a key whose elements are read elsewhere, such as in the past. */
  public void copy(KeyEntry from, ReadTxn elements, KeyEntry to) {
    announce(to, true, true);
    new KeyCopy(keyspace, from.linkedRows(elements)).copy(from, to);
  }

  /** Like {@link #copy}, for a key whose elements a job has already copied to a new object. */
  public void adopt(KeyEntry from, long objectId, long leftOutFields, KeyEntry to) {
    announce(to, true, true);
    to.takeValueOf(from);
    to.setObjectId(objectId);
    KeyCopy.save(keyspace, to, leftOutFields);
  }

  /**
   * Opens a value that a job builds for a key, and that no client sees. Types change it like any
   * entry, but only its elements are written. The job keeps its row, and {@link #adopt}s it at
   * last.
   *
   * @param row from {@link KeyEntry#encode}, or empty for a value that does not exist yet
   */
  public KeyEntry draft(KeyEntry of, byte[] row) {
    KeyEntry draft =
        row.length == 0
            ? new KeyEntry(of.key, of.rawKey, of.counts)
            : keyspace
                .types()
                .decode(of.key, of.rawKey, of.counts, new Row(0, ByteBuffer.wrap(row)), 0);
    draft.isDraft = true;
    return draft;
  }

  /** Writes the rows that belong to no key. */
  public RowWriter rows() {
    return rows;
  }

  public Footprints footprints() {
    return footprints;
  }

  public WriteRecorder recorder() {
    return recorder;
  }

  public ElementJournals journals() {
    return journals;
  }

  /**
   * Writes an entry's changes to the store: its row, the expiry indexes, the counts and the dead
   * queue.
   */
  public void save(KeyEntry entry) {
    if (entry.isDraft) {
      return;
    }
    command.beforeChange();
    keyspace.participants().importMode().requireWritable();
    if (pending == entry) {
      pending = null;
    }
    rows.onWrite();
    hasSavedKey = true;
    announce(entry, entry.exists(), false);
    keyspace.participants().changes().add(entry.key);
    WriteListener waiters = keyspace.participants().changes().writeListener();
    if (waiters != null) {
      waiters.onWrite(command.databaseOf(entry.counts), entry.key, entry.onlyGroup);
    }
    WriteTxn txn = command.writes();
    CommandClock clock = command.clock;
    if (clock.isDue(entry.goneAt())) {
      entry.setAbsent();
    }
    keyspace
        .participants()
        .indexes()
        .onSave(entry.counts.namespace, entry.key, entry.rawKey, entry.editedParts());
    if (entry.isStored && clock.isDue(entry.storedExpiry)) {
      expiredKeys.add(1);
    } else if (entry.isStored && clock.isDue(entry.storedGoneAt)) {
      expiredFields.add(entry.storedExpiringElements);
    }
    Exclusion exclusion = command.rules().exclusionOf(entry);
    byte[] commands =
        recorder.onSave(
            entry.rawKey,
            entry.isStored,
            entry.exists(),
            exclusion == null && !command.rules().settings().isOff(),
            txn);
    // A write that has fitted into the budget without that record must still fit.
    command.meter.onUncharged(recorder.grownBytes());
    byte[] row = null;
    if (entry.exists()) {
      // Before the first write, which makes the rows read so far invalid.
      row = entry.encode(commands, footprints.forRowOf(entry));
      rows.onBytes(row.length - (commands == null ? 0 : 1 + commands.length));
      entry.keepPayloadOf(row);
    }
    long formerGoneAt = entry.storedGoneAt;
    if (entry.isStored != (row != null) || entry.haveTimesChanged()) {
      saveTimesAndCounts(txn, entry, row != null);
    }
    boolean isFormerKept =
        entry.isStored
            ? exclusion == null || entry.storedVersion < exclusion.fromRevision()
            : isNewRowCounted(entry);
    if (entry.storedObjectId != entry.objectId()) {
      if (entry.storedObjectId != KeyEntry.NO_OBJECT && !entry.storedIsPacked) {
        // A purge finds a waiting object by the last version that held it.
        isFormerKept |= queueDead(txn, entry, exclusion) && command.has(Feature.PURGED_REMAINS);
        rows.onGarbage();
        footprints.drop(entry.storedObjectId);
        if (hasNewValue(entry.storedObjectId) && command.meter.isOn()) {
          temporary.add(entry.storedObjectId);
        }
      }
      entry.storedObjectId = entry.objectId();
    }

    keyspace.participants().cache().onSave(entry, row);
    if (row != null) {
      txn.put(entry.rawKey, row, isFormerKept);
      rows.storedItems.add(1);
    } else if (entry.isStored) {
      delete(txn, entry.rawKey, isFormerKept, entry.isSwept);
    }
    if (entry.isStored
        && exclusion == null
        && VersionTrimmer.isDue(command.rules().settings(), command.context(), entry.rawKey)) {
      grown.add(entry.rawKey);
    }
    int database = command.databaseOf(entry.counts);
    if (row != null) {
      deletedKeys.onOtherWrite(database);
    } else if (entry.isStored && exclusion == null && !clock.isDue(formerGoneAt)) {
      deletedKeys.onDeleted(database, entry.key, recorder.command(), entry.counts.keys());
    }
    creations.onSave(entry);
    entry.isStored = row != null;
    entry.storedIsPacked = entry.isPacked();
    count(entry, entry.rawKey.length + (row == null ? 0 : row.length));
  }

  /** A new row has no former version. But the store counts its bytes if it is told to keep one. */
  private boolean isNewRowCounted(KeyEntry entry) {
    return command.rules().exclusionOf(entry) == null
        || !command.has(Feature.LIGHT_EXCLUDED_WRITES);
  }

  private void count(KeyEntry entry, int bytes) {
    BusiestKeys keys = busiestKeys;
    if (keys != null && command.rules().exclusionOf(entry) == null && keys.isSampled(bytes)) {
      keys.sample(command.databaseOf(entry.counts), entry.key);
    }
  }

  /**
   * Emits the events that precede the command's own event: that the key has expired, or that it is
   * new.
   *
   * @param isReplaced whether the key is new even if it existed, because it gets the value of
   *     another
   */
  private void announce(KeyEntry entry, boolean willExist, boolean isReplaced) {
    if (entry.isAnnounced) {
      return;
    }
    entry.isAnnounced = true;
    CommandClock clock = command.clock;
    KeyspaceEvents events = keyspace.events();
    if (entry.isStored && clock.isDue(entry.storedExpiry)) {
      events.ofKey(NotificationClass.EXPIRED, "expired", entry);
    } else if (entry.isStored && clock.isDue(entry.storedGoneAt)) {
      events.ofKey(NotificationClass.HASH, "hexpired", entry);
      events.ofKey(NotificationClass.GENERIC, "del", entry);
    }
    if (willExist && (isReplaced || entry.version() == 0)) {
      events.ofKey(NotificationClass.NEW, "new", entry);
    }
  }

  /**
   * Queues a dead object. If no read of the past can see it, it is swept without waiting for the
   * horizon.
   *
   * @return whether it waits for the horizon
   */
  private boolean queueDead(WriteTxn txn, KeyEntry entry, @Nullable Exclusion exclusion) {
    boolean isForgotten = isHidden(entry, exclusion);
    if (isForgotten) {
      GarbageQueue.addPurged(txn, entry.storedObjectId);
    } else {
      GarbageQueue.add(txn, KeyLayout.DEAD_OBJECT, entry.storedObjectId);
      maybeCountRows(entry, exclusion);
    }
    return !isForgotten;
  }

  private void saveTimesAndCounts(WriteTxn txn, KeyEntry entry, boolean exists) {
    saveGoneAt(txn, entry);
    saveFirstElementExpiry(txn, entry);
    int keysMore = (exists ? 1 : 0) - (entry.isStored ? 1 : 0);
    int expiringMore = one(entry.expiry()) - one(entry.storedExpiry);
    int elementsExpiringMore =
        one(entry.firstElementExpiry()) - one(entry.storedFirstElementExpiry);
    command.state().namespaces().add(entry.counts, keysMore, expiringMore, elementsExpiringMore);
    entry.keepTimes();
  }

  private static int one(long expiry) {
    return expiry == KeyEntry.NO_EXPIRY ? 0 : 1;
  }

  private void saveGoneAt(WriteTxn txn, KeyEntry entry) {
    long stored = entry.storedGoneAt;
    long goneAt = entry.goneAt();
    if (stored != KeyEntry.NO_EXPIRY && stored != goneAt) {
      deleteIndexRow(txn, entry, ExpiryIndex.KEYS.rawKey(entry.rawKey, stored), entry.isSwept);
    }
    boolean isSameKind = one(entry.storedExpiry) == one(entry.expiry());
    if (goneAt == KeyEntry.NO_EXPIRY || (stored == goneAt && isSameKind)) {
      return;
    }
    boolean isFormerKept = stored == goneAt || isNewRowCounted(entry);
    if (entry.expiry() == KeyEntry.NO_EXPIRY) {
      ExpiryIndex.KEYS.addByFields(txn, entry.rawKey, goneAt, isFormerKept);
    } else {
      ExpiryIndex.KEYS.add(txn, entry.rawKey, goneAt, isFormerKept);
    }
  }

  private void saveFirstElementExpiry(WriteTxn txn, KeyEntry entry) {
    long stored = entry.storedFirstElementExpiry;
    long first = entry.firstElementExpiry();
    if (stored == first) {
      return;
    }
    if (stored != KeyEntry.NO_EXPIRY) {
      deleteIndexRow(txn, entry, ExpiryIndex.FIELDS.rawKey(entry.rawKey, stored), false);
    }
    if (first != KeyEntry.NO_EXPIRY) {
      ExpiryIndex.FIELDS.add(txn, entry.rawKey, first, isNewRowCounted(entry));
    }
  }

  private void deleteIndexRow(WriteTxn txn, KeyEntry entry, byte[] rawKey, boolean exists) {
    delete(txn, rawKey, command.rules().isFormerKept(entry, rawKey, txn), exists);
  }

  private static void delete(WriteTxn txn, byte[] rawKey, boolean isFormerKept, boolean exists) {
    if (exists) {
      txn.deleteExisting(rawKey, isFormerKept);
    } else {
      txn.delete(rawKey, isFormerKept);
    }
  }

  // Elements.

  /** Announces writes to the elements of a key. Its metadata row is saved with them. */
  public void touch(KeyEntry entry) {
    if (pending != entry && !entry.isDraft) {
      command.beforeChange();
      flush();
      announce(entry, true, false);
      pending = entry;
      entry.detach();
    }
  }

  /** Writes an element row of a key's object. */
  public void putElement(KeyEntry entry, byte[] rawKey, byte[] value) {
    rows.onWrite();
    rows.onBytes(value.length);
    keyspace.participants().cache().onElement(entry, rawKey, value);
    command.writes().put(rawKey, value, isElementKept(entry, rawKey));
    rows.storedItems.add(1);
    journals.onWrite(rawKey);
    footprints.onWrite(entry, rawKey);
    count(entry, rawKey.length + value.length);
    requireRoom();
  }

  /**
   * Overwrites an element row without a new version of its key, so WATCH, the change feed and an
   * undo see no write. Only for changes that no diff shows. It needs no {@link #touch}.
   */
  public void refreshElement(KeyEntry entry, byte[] rawKey, byte[] value) {
    keyspace.participants().importMode().requireWritable();
    rows.onWrite();
    rows.onBytes(value.length);
    keyspace.participants().cache().onElement(entry, rawKey, value);
    command.writes().put(rawKey, value, isElementKept(entry, rawKey));
    count(entry, rawKey.length + value.length);
  }

  /**
   * Throws if a revision of cluster version 1 or 2 has changed too much. Deleted elements count
   * too.
   */
  public void requireRoom() {
    if (command.writes().bytes() > MAX_REVISION_BYTES
        && command.has(Feature.REVISION_LIMIT)
        && !command.has(Feature.COMMAND_BUDGET)) {
      throw LargeChangeException.overFixedLimit(MAX_REVISION_BYTES);
    }
  }

  public void deleteElement(KeyEntry entry, byte[] rawKey) {
    deleteExpiredElement(entry, rawKey);
    journals.onWrite(rawKey);
  }

  /** Like {@link #deleteElement}, but the store need not look whether the row exists. */
  public void deleteExistingElement(KeyEntry entry, byte[] rawKey) {
    deleteElementRow(entry, rawKey, true);
    journals.onWrite(rawKey);
  }

  /**
   * Removes the element rows {@code from <= key < to}, in time that does not depend on their
   * number. The type must keep the invariant of {@link UnlinkedRanges}. Footprints and journals get
   * no marks.
   *
   * @param isFirstOldest whether {@code from} is the key of a row, and no later row is older
   */
  public void unlinkElements(KeyEntry entry, byte[] from, byte[] to, boolean isFirstOldest) {
    long revision = command.writes().revision();
    Exclusion exclusion = command.rules().exclusionOf(entry);
    Floor floor = keyspace.history().floor(KeyLayout.objectPosition(entry.objectId()));
    boolean isExcluded =
        exclusion != null
            && !entry.isMoved()
            && (entry.objectId() >= exclusion.firstObjectId()
                || (isFirstOldest && !isElementKept(entry, from)));
    boolean isForgotten = isExcluded || (floor != null && floor.revision() >= revision);
    rows.onGarbage();
    keyspace.participants().cache().onUnlink(entry, from, to);
    if (!isForgotten
        && exclusion != null
        && !entry.isMoved()
        && command.has(Feature.COUNTED_REMAINS)) {
      UncountedRows.queue(command.writes(), rows.newObjectId(), exclusion, from, to);
    }
    UnlinkedRanges.add(
        rows, entry.objectId(), isForgotten ? GarbageQueue.PURGED : revision, from, to);
  }

  /** Deletes an element although no client has asked for that. */
  void deleteExpiredElement(KeyEntry entry, byte[] rawKey) {
    deleteElementRow(entry, rawKey, false);
  }

  private void deleteElementRow(KeyEntry entry, byte[] rawKey, boolean exists) {
    rows.onWrite();
    keyspace.participants().cache().onElement(entry, rawKey, null);
    delete(command.writes(), rawKey, isElementKept(entry, rawKey), exists);
    footprints.onWrite(entry, rawKey);
    count(entry, rawKey.length);
  }

  private boolean isElementKept(KeyEntry entry, byte[] rawKey) {
    return !entry.isDraft
        && (entry.isMoved() || command.rules().isFormerKept(entry, rawKey, command.reads()));
  }
}
