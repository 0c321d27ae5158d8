package heartwood.engine.keyspace.author;

import heartwood.storage.Hash64;
import heartwood.storage.WriteTxn;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives each key that a revision writes its {@link WriteMark}. A single command needs no memory for
 * that. In a transaction or script, it combines the commands on each key, and records them as
 * {@link CommandRecord}. Confined to the thread of its keyspace.
 */
public final class WriteRecorder {
  /** The budget limits only written keys. A script that uses more counts as having read all. */
  private static final int MAX_READ_KEYS = 100_000;

  private static final int NO_COMMAND = 0;

  /** The longest record that a metadata row holds. */
  private static final int MAX_INLINE_BYTES = 255;

  /** Stands in a metadata row for a record that has a row of its own. */
  private static final byte[] SEPARATE = {};

  /** What the revision has done with a key so far. */
  private static final class Use {
    /** The number of the first inner command that used it. */
    final long first;

    @Nullable WriteMark mark;
    boolean hasAdded;

    /** Whether a command did more than add to a number or change the expiry. */
    boolean hasOtherWrite;

    /** Whether a step would have left or found the key empty, without the units that it had. */
    boolean needsOtherUnits;

    /** The numbers of the last inner commands that looked it up, and that wrote it. */
    long lastLookup;

    long lastWrite;

    /** Whether a command of a script has looked it up without writing it. */
    boolean isRead;

    /** Null until it is written, and before cluster version 12. */
    @Nullable CommandLog log;

    boolean wasStored;

    /** The length of the record in its metadata row. */
    int inlineBytes;

    Use(long first) {
      this.first = first;
    }
  }

  /** By a hash of the raw key. It has 64 bits, and the raw key depends on the cluster's secret. */
  private Map<Long, Use> uses = new HashMap<>();

  /** The records that need a row of their own, by the same hash. */
  private final Map<Long, byte[]> separate = new TreeMap<>();

  private final PartNames names = new PartNames();
  private boolean isOn;
  private boolean recordsCommands;
  private int grownBytes;
  private long innerCount;
  private boolean isInScript;
  private boolean hasReadAll;
  private int command;
  private WriteKind kind = WriteKind.READS_KEY;
  private byte @Nullable [] source;

  /** Begins a revision or a read. */
  public void begin(boolean recordsMarks, boolean recordsKeyCommands) {
    isOn = recordsMarks;
    recordsCommands = recordsKeyCommands;
    separate.clear();
    innerCount = 0;
    isInScript = false;
    hasReadAll = false;
    beginWrite(NO_COMMAND, WriteKind.READS_KEY);
    if (!uses.isEmpty()) {
      uses = new HashMap<>();
    }
  }

  /** Begins a command inside another one. */
  public void beginInner(boolean ofScript) {
    innerCount++;
    isInScript = ofScript;
  }

  /** Says what the following writes are. */
  public void beginWrite(int commandId, WriteKind writeKind) {
    command = commandId;
    kind = writeKind;
    source = null;
    names.clear();
  }

  /** Where the running command reports the parts that it names; null if they are not needed. */
  public @Nullable PartNames names() {
    return recordsCommands && innerCount > 0 && !kind.first.readsKey() && !kind.first.writesAll()
        ? names
        : null;
  }

  /** The id of the command that is writing; 0 if there is none. */
  public int command() {
    return command;
  }

  /** For a command that treats its keys differently. */
  public void changeKind(WriteKind writeKind) {
    kind = writeKind;
  }

  /**
   * Says how many of the units that it names a command has changed. History will not show the
   * others.
   */
  public void onUnits(long changed, long named) {
    if (changed < named && !kind.first.writesAll()) {
      kind = WriteKind.READS_KEY;
    }
  }

  /** Called for each lookup of a key. */
  public void onFind(byte[] rawKey) {
    if (source == null && kind.isMove()) {
      source = rawKey;
    }
    if (isInScript && isOn) {
      hasReadAll = uses.size() >= MAX_READ_KEYS;
      if (!hasReadAll) {
        Use use = useOf(Hash64.hash(0, rawKey));
        use.isRead |= use.lastLookup != innerCount && use.lastLookup != use.lastWrite;
        use.lastLookup = innerCount;
      }
    }
  }

  /**
   * Called before a key's metadata row is written or deleted. Returns the record for that row, if
   * any.
   *
   * @param isKept whether the key has a history
   */
  public byte @Nullable [] onSave(
      byte[] rawKey, boolean isStored, boolean exists, boolean isKept, WriteTxn txn) {
    grownBytes = 0;
    if (!isOn || command == NO_COMMAND) {
      return null;
    }
    WriteMark mark = Arrays.equals(source, rawKey) ? kind.first : kind.others;
    if (kind == WriteKind.SETS_EXPIRY && !exists) {
      mark = WriteKind.REPLACES_KEY.first;
    } else if (kind == WriteKind.REMOVES_UNITS && !exists) {
      mark = mark.afterRead(); // The command may go on to units that it does not find.
    }
    if (innerCount == 0) {
      txn.operation(mark.addTo(command));
      return null;
    }
    long hash = Hash64.hash(0, rawKey);
    Use use = useOf(hash);
    if (recordsCommands && isKept && use.log == null) {
      use.log = new CommandLog();
      use.wasStored = isStored;
    }
    WriteMark combined = combine(use, mark);
    txn.operation(combined.addTo(command));
    CommandLog log = use.log;
    if (log == null) {
      return null;
    }
    if (use.lastWrite != innerCount && !isOfExpiry()) {
      log.onParts(mark, names, isInScript, isInScript && (hasReadAll || use.isRead));
    }
    use.lastWrite = innerCount;
    log.onCommand(command);
    // Without a record, a mark that the command cannot leave is taken for that of an older write.
    boolean isNeeded =
        log.hasSeveralCommands() || (!combined.equals(mark) && (exists || !mark.writesAll()));
    return place(use, hash, isNeeded ? log.encode() : null, exists);
  }

  private byte @Nullable [] place(Use use, long hash, byte @Nullable [] record, boolean exists) {
    boolean isSeparate =
        record != null && (exists ? record.length > MAX_INLINE_BYTES : use.wasStored);
    if (isSeparate) {
      separate.put(hash, record);
    } else {
      separate.remove(hash);
    }
    byte[] inline = !exists ? null : isSeparate ? SEPARATE : record;
    int bytes = inline == null ? 0 : 1 + inline.length;
    grownBytes = bytes - use.inlineBytes;
    use.inlineBytes = bytes;
    return inline;
  }

  /** By how many bytes the last {@link #onSave} has made the revision's records longer. */
  public int grownBytes() {
    return grownBytes;
  }

  /** The records that need a row of their own, by the hash of their key's row. */
  public Map<Long, byte[]> separateRecords() {
    return separate;
  }

  private boolean isOfExpiry() {
    return kind == WriteKind.SETS_EXPIRY || kind == WriteKind.AMENDS_EXPIRY;
  }

  private WriteMark combine(Use use, WriteMark mark) {
    WriteMark earlier = use.mark;
    boolean removes = kind == WriteKind.REMOVES_UNITS || mark.isSource();
    boolean isOfExpiry = isOfExpiry();
    use.needsOtherUnits |= removes || (isOfExpiry && !use.hasAdded);
    use.hasAdded |= !removes && !isOfExpiry;
    // A script can compute with any reply, and a moved value can come back.
    boolean isRead =
        (isInScript && (hasReadAll || use.first < innerCount))
            || (earlier != null && earlier.isSource());
    // History does not show a unit that came and went, or a key that was empty in between.
    boolean hidesSteps =
        (use.hasAdded && use.needsOtherUnits && !mark.writesAll())
            || (earlier != null && kind.isOfPath() && (use.log == null || !use.log.areNew(names)));
    WriteMark next = isRead || hidesSteps ? mark.afterRead() : mark;
    use.mark = earlier == null ? next : earlier.and(next);
    use.hasOtherWrite |= !(isOfExpiry || next.isIncrement());
    boolean isIncrement =
        use.hasAdded && !use.hasOtherWrite && use.mark.reach() == WriteMark.Reach.AMENDS_UNITS;
    return isIncrement ? WriteMark.ofIncrement(use.mark.setsExpiry()) : use.mark;
  }

  private Use useOf(long hashOfRawKey) {
    return uses.computeIfAbsent(hashOfRawKey, each -> new Use(innerCount));
  }
}
