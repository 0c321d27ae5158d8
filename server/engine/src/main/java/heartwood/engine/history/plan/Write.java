package heartwood.engine.history.plan;

import heartwood.engine.history.ChangeFinder;
import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.author.WriteMark.Reach;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.storage.Sender;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one revision did to a key. Each fact costs a lookup, so it is read only when it is needed,
 * and before the next write is read. Confined to the thread of its keyspace.
 */
final class Write implements WriteSelector.Write {
  /** A write of more parts is not listed part by part. */
  static final int MAX_PARTS = 10_000;

  /** A limit that leaves only that of the memory. */
  static final int ALL_PARTS = Integer.MAX_VALUE - 1;

  /** What a write did to one part. */
  enum Effect {
    /** It set or removed the part, whatever it held. */
    SETS,
    /** It added an amount to a number. */
    ADDS,
    /** It may have built on the part's content in any way. */
    AMENDS
  }

  private static final long UNKNOWN = -1;

  final long revision;

  /** Whether it is a patch that this undo takes back. That always holds for all its parts. */
  boolean isWithdrawn;

  final Version newer;

  /** The previous version, even if it has expired since. */
  final Version stored;

  private final Keyspace present;
  private final int namespace;
  private final boolean isReset;
  private final ChangeFinder changes;
  private final Verb.Table table;

  private long stampMillis = UNKNOWN;
  private ChangeFinder.@Nullable Found change;
  private @Nullable WriteMark mark;
  private @Nullable List<Integer> commands;
  private @Nullable CommandRecord record;

  /**
   * @param namespace that of the database after the revision
   * @param isReset whether the revision flushed or swapped the database
   */
  Write(
      Version stored,
      Version newer,
      int namespace,
      boolean isReset,
      ChangeFinder changes,
      Verb.Table table) {
    this.namespace = namespace;
    this.stored = stored;
    this.newer = newer;
    this.isReset = isReset;
    this.changes = changes;
    this.table = table;
    revision = newer.revision;
    present = newer.present;
  }

  /** The value that the write found. */
  Version older() {
    return hasPassed(stored.event.goneAt()) ? stored.absent() : stored;
  }

  /** The version that has the type of the written parts. */
  Version written() {
    return newer.exists() ? newer : older();
  }

  /** Whether an expiry had passed at the write. The first test saves most lookups of its time. */
  boolean hasPassed(long expiry) {
    return present.clock().isDue(expiry) && expiry <= stampMillis();
  }

  long stampMillis() {
    stampMillis = stampMillis == UNKNOWN ? present.history().stampOf(revision) : stampMillis;
    return stampMillis;
  }

  WriteMark mark() {
    if (mark == null) {
      mark = isReset ? WriteMark.of(Reach.REPLACES_KEY) : table.markIn(change().operation());
    }
    return mark;
  }

  boolean isReset() {
    return isReset;
  }

  // ---- Its parts ----

  /** The written parts, without the expiry. Null if there may be more than {@code maxCount}. */
  @Nullable Set<PartId> parts(int maxCount) {
    Version older = older();
    if (isOfExpiry()) {
      return new TreeSet<>();
    }
    return refills(older) ? newer.partsWith(older, maxCount) : newer.writtenSince(older, maxCount);
  }

  /** Whether its commands have removed the last member, and then written each one that is there. */
  private boolean refills(Version older) {
    return newer.type() instanceof MemberType
        && older.type() == newer.type()
        && older.event.objectId() != newer.event.objectId()
        && !mark().writesAll()
        && !isRewind();
  }

  /** Whether it has left a part with the content that it had. An object has no content to save. */
  boolean savesAgain(PartId part) {
    Content is = newer.get(part);
    return !part.isExpiry()
        && older().exists()
        && (is == null || !newer.isContainer(is))
        && newer.isSame(part, stored.get(part), is);
  }

  boolean removesMemberOfRoot(Set<PartId> parts) {
    return newer instanceof DocumentVersion
        && parts.stream().anyMatch(part -> part.names.size() == 1 && newer.get(part) == null);
  }

  /** Whether it has replaced the text of a JSON object by another one. */
  boolean editsText() {
    return newer instanceof TextVersion
        && older() instanceof TextVersion
        && mark().writesAll()
        && !mark().isTarget()
        && !isReset;
  }

  /** Whether it wrote the key's expiry. Creating or emptying a key does not. */
  boolean writesExpiry() {
    Version older = older();
    if (mark().setsExpiry() || commands().stream().anyMatch(each -> verbOf(each) == Verb.EXPIRE)) {
      return true;
    }
    // Several commands may have emptied the key and filled it again, which drops any expiry.
    boolean mayBeNew =
        newer.event.objectId() == KeyEntry.NO_OBJECT
            ? !(newer instanceof DocumentVersion)
            : older.exists() && newer.event.objectId() != older.event.objectId();
    return newer.exists()
        && (older.event.expiry() != newer.event.expiry()
            || (mayBeNew && mark().readsKey() && hasRecord() && !hasOnly(Verb::adds)));
  }

  Effect effectOn(PartId part) {
    if (part.isExpiry()) {
      return mark().setsExpiry() || mark().replacesKey() ? Effect.SETS : Effect.AMENDS;
    } else if (editsText() || isMerge()) {
      return Effect.SETS;
    } else if (mark().isIncrement()
        || (commandsOn(part).stream().allMatch(each -> verbOf(each).adds()) && !hidesCommands())) {
      return Effect.ADDS;
    }
    CommandRecord all = record();
    return mark().replacesUnits() || (all != null && all.setsOthers())
        ? Effect.SETS
        : Effect.AMENDS;
  }

  /** Whether a part's folded content must be an integer for this write to add to it. */
  boolean addsInteger(PartId part) {
    return commandsOn(part).stream().anyMatch(each -> verbOf(each) == Verb.ADD_INTEGER);
  }

  // ---- Its commands ----

  /** The commands that may have written a part. There is at least one. */
  List<Integer> commandsOn(PartId part) {
    CommandRecord all = record();
    if (all == null || (part.isExpiry() && mark().writesAll() && !hasVerb(Verb.EXPIRE))) {
      return commands();
    }
    Predicate<Verb> mayWrite;
    if (part.isExpiry()) {
      mayWrite = verb -> verb == Verb.EXPIRE;
    } else if (!all.tellsParts() || part.names.isEmpty()) {
      mayWrite = verb -> verb != Verb.EXPIRE;
    } else {
      byte[] name = part.names.get(part.names.size() - 1);
      int hash =
          (newer.exists() ? newer : stored) instanceof TreeVersion
              ? PartNames.hashOfPathTo(name)
              : PartNames.hashOfField(name);
      // The record knows the parts only of the additions whose mark is that of an increment.
      boolean isAdded = all.addedParts().contains(hash);
      mayWrite = verb -> verb != Verb.EXPIRE && isIncrement(verb) == isAdded;
    }
    List<Integer> found = commands().stream().filter(each -> mayWrite.test(verbOf(each))).toList();
    return found.isEmpty() ? commands() : found;
  }

  private static boolean isIncrement(Verb verb) {
    return verb == Verb.ADD_INTEGER || verb == Verb.ADD_NUMBER;
  }

  /** Whether all its commands are of one kind, apart from those that change the expiry. */
  boolean hasOnly(Predicate<Verb> kind) {
    return commands().stream()
        .map(this::verbOf)
        .allMatch(verb -> kind.test(verb) || verb == Verb.EXPIRE);
  }

  /** Whether it has changed only the expiry of the key. */
  boolean isOfExpiry() {
    return newer.exists() && hasOnly(Verb.EXPIRE::equals) && !hidesCommands();
  }

  boolean isMerge() {
    return newer instanceof DocumentVersion && hasOnly(Verb.MERGE::equals) && !hidesCommands();
  }

  boolean isOfFieldExpiry() {
    return hasVerb(Verb.EXPIRE_FIELDS) && hasOnly(Verb.EXPIRE_FIELDS::equals);
  }

  boolean hasVerb(Verb verb) {
    return commands().stream().anyMatch(each -> verbOf(each) == verb);
  }

  /** Whether it ran several commands on the key, or is a script that has read the key first. */
  boolean hasRecord() {
    return record() != null;
  }

  /** Whether it must have run commands that history lacks, as before cluster version 12. */
  boolean hidesCommands() {
    return !isReset
        && !hasRecord()
        && (!table.mayLeave(command(), mark())
            || (verbOf(command()) == Verb.EXPIRE && newer.mayHaveOtherValueThan(stored)));
  }

  @Override
  public int command() {
    int own = change().operation();
    return AmendingMark.removeFrom(own == ChangeFinder.NOT_LISTED ? change().first() : own);
  }

  @Override
  public List<Integer> commands() {
    if (commands == null) {
      record = CommandRecords.find(present, revision, rawKey());
      List<Integer> own = record == null ? List.of(command()) : record.commands();
      int reset = AmendingMark.removeFrom(change().first());
      commands = isReset ? Stream.concat(Stream.of(reset), own.stream()).distinct().toList() : own;
    }
    return commands;
  }

  private @Nullable CommandRecord record() {
    commands();
    return record;
  }

  private Verb verbOf(int command) {
    return table.verbOf(command);
  }

  boolean isSweep() {
    return verbOf(command()) == Verb.SWEEP;
  }

  @Override
  public boolean isRewind() {
    return verbOf(command()) == Verb.REWIND;
  }

  @Override
  public Removal removal() {
    return newer.exists() ? Removal.NONE : Removal.by(mark());
  }

  @Override
  public @Nullable Author author() {
    return change().author();
  }

  @Override
  public Sender sender() {
    return change().sender();
  }

  private ChangeFinder.Found change() {
    change = change == null ? changes.find(revision, this::rawKey) : change;
    return change;
  }

  private byte[] rawKey() {
    return present.layout().metadataKey(namespace, newer.key);
  }
}
