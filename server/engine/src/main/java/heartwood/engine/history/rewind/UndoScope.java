package heartwood.engine.history.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an undo takes back, and how it treats conflicts. It takes back the <i>bad writes</i>: those
 * in {@code toRevision < r <= untilRevision} that the selector matches. All other writes are
 * <i>good</i>. Immutable.
 *
 * @param toStampMillis the time that TO names, at which the data was still right
 * @param isOnlyRewound whether only the writes of REWIND are bad, as when an undo is taken back
 * @param patterns the pattern of MATCH, and then those of EXCLUDE; empty if the command names its
 *     keys
 * @param requeues whether a deleted list gets its elements back beside newer ones
 */
public record UndoScope(
    long toRevision,
    long toStampMillis,
    long untilRevision,
    Policy policy,
    OnExpired onExpired,
    WriteSelector selector,
    boolean isOnlyRewound,
    UndoRules rules,
    List<GlobPattern> patterns,
    ListedKeys keys,
    Parts parts,
    boolean requeues) {
  /**
   * Flags in the stored byte after the client. Without lists, a scope has the bytes of version 10.
   */
  private static final int IS_ONLY_REWOUND = 1;

  private static final int HAS_LISTS = 2;
  private static final int HAS_KEYS = 4;
  private static final int HAS_PARTS = 8;
  private static final int REQUEUES = 16;

  /** The bits from here on hold the selector's {@link Removal}. */
  private static final int REMOVAL_SHIFT = 5;

  /** The values of ONCONFLICT: what happens to a key in which a good write followed a bad one. */
  public enum Policy {
    KEEP,
    RESTORE,
    MERGE,
    /** Merges, and subtracts the bad writes from integers that good writes only added to. */
    SUBTRACT;

    public boolean merges() {
      return this == MERGE || this == SUBTRACT;
    }
  }

  /** What an undo must know about the commands in the history, which it sees as operation ids. */
  public interface Operations {
    /** False for an expiry or an eviction, which no client has asked for. */
    boolean isCommand(int operation);

    boolean isRewind(int operation);

    boolean isMove(int operation);

    /** Whether the command sends a complete new value, as SET and JSON.SET do. */
    boolean isSet(int operation);

    /** Whether the command acts on keys as a whole, as DEL does and SREM does not. */
    boolean isOfWholeKeys(int operation);

    boolean isIncrement(int operation);

    /** Whether the command changes only the expiry of its key. */
    boolean isOfExpiry(int operation);

    /** Whether this command alone can have produced the mark. */
    boolean mayLeave(int operation, WriteMark mark);

    /** Whether the command sets the position of a consumer group, as XGROUP SETID does. */
    boolean movesGroup(int operation);

    /** What the command does to a list. */
    QueueStep queueStepOf(int operation);

    // Only for LegacyRules.

    /** Whether the command builds on the value of a key, as RPUSH does and SET does not. */
    boolean amendsKeys(int operation);

    /** Whether the command builds on a field or member, as HINCRBY does and HSET does not. */
    boolean amendsUnits(int operation);
  }

  /**
   * Whether only some writes of the interval are bad, because of a selector, ONLYREWOUND, FIELD or
   * PATH. The undo must then read each write. Otherwise the values at both ends are enough.
   */
  public boolean isSelective() {
    return !selector.isAll() || isOnlyRewound || hasParts();
  }

  public boolean hasParts() {
    return !parts.isAll();
  }

  public boolean renews() {
    return onExpired == OnExpired.RENEW;
  }

  /**
   * Whether the undo takes back a revision that flushed or swapped a database. An undo of only some
   * parts or listed keys never counts.
   */
  public boolean takesReset(Keyspace keyspace, RevisionAuthors authors, long revision) {
    return !hasParts()
        && keys.isAll()
        && selector.matches(
            new RevisionWrite(
                authors,
                revision,
                each -> KeyHistory.firstOperationOf(keyspace, each),
                command -> false));
  }

  /** Whether this undo's selector certainly matches every write that the other undo's matches. */
  public boolean coversSelectorOf(UndoScope other) {
    return isOnlyRewound == other.isOnlyRewound && selector.contains(other.selector);
  }

  /** Whether all bad writes of another undo are bad for this one. Keys and parts are ignored. */
  public boolean contains(UndoScope other) {
    return toRevision <= other.toRevision
        && other.untilRevision <= untilRevision
        && coversSelectorOf(other);
  }

  /** The same scope, limited to the keys that match a pattern and none of the excluded ones. */
  public UndoScope within(GlobPattern match, List<GlobPattern> excluded) {
    return with(Stream.concat(Stream.of(match), excluded.stream()).toList());
  }

  /** The same scope, with a later start. */
  public UndoScope after(long revision) {
    return copy(revision, policy, patterns, requeues);
  }

  UndoScope with(List<GlobPattern> otherPatterns) {
    return copy(toRevision, policy, otherPatterns, requeues);
  }

  /** The same scope, with another treatment of conflicts. */
  public UndoScope with(Policy otherPolicy, boolean withRequeue) {
    return copy(toRevision, otherPolicy, patterns, withRequeue);
  }

  private UndoScope copy(
      long otherTo, Policy otherPolicy, List<GlobPattern> otherPatterns, boolean withRequeue) {
    return new UndoScope(
        otherTo,
        toStampMillis,
        untilRevision,
        otherPolicy,
        onExpired,
        selector,
        isOnlyRewound,
        rules,
        otherPatterns,
        keys,
        parts,
        withRequeue);
  }

  /** Whether the patterns or the listed keys keep a key out of the rewind. */
  public boolean leavesOut(byte[] key, Keyspace keyspace) {
    return !keys.contain(key)
        || IntStream.range(0, patterns.size())
            .anyMatch(i -> patterns.get(i).matches(key, keyspace.budget()) == (i > 0));
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  public ByteBuffer toBuffer() {
    StateWriter out = new StateWriter();
    out.number(toRevision).number(toStampMillis).number(untilRevision);
    String choices = policy.name() + (onExpired == OnExpired.KEEP ? "" : " " + onExpired.name());
    out.text(choices).text(selector.user()).text(selector.client());
    out.flags(
        (isOnlyRewound ? IS_ONLY_REWOUND : 0)
            | (selector.hasLists() ? HAS_LISTS : 0)
            | (keys.isAll() ? 0 : HAS_KEYS)
            | (hasParts() ? HAS_PARTS : 0)
            | (requeues ? REQUEUES : 0)
            | selector.removal().ordinal() << REMOVAL_SHIFT);
    if (selector.hasLists()) {
      selector.encodeLists(out);
    }
    if (rules.storesFindings()) {
      out.patterns(patterns);
    }
    if (!keys.isAll()) {
      out.bytes(keys.hashes().array());
    }
    if (hasParts()) {
      parts.encode(out);
    }
    return out.toBuffer();
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  public static UndoScope decode(ByteBuffer in, UndoRules rules) {
    long toRevision = in.getLong();
    long toStampMillis = in.getLong();
    long untilRevision = in.getLong();
    String[] choices = requireNonNull(StateWriter.textIn(in)).split(" ", -1);
    String user = StateWriter.textIn(in);
    String client = StateWriter.textIn(in);
    int flags = in.get();
    return new UndoScope(
        toRevision,
        toStampMillis,
        untilRevision,
        Policy.valueOf(choices[0]),
        choices.length == 1 ? OnExpired.KEEP : OnExpired.valueOf(choices[1]),
        WriteSelector.decode(
            user, client, (flags & HAS_LISTS) != 0, Removal.values()[flags >> REMOVAL_SHIFT], in),
        (flags & IS_ONLY_REWOUND) != 0,
        rules,
        rules.storesFindings() ? StateWriter.patternsIn(in) : List.of(),
        (flags & HAS_KEYS) == 0
            ? ListedKeys.ALL
            : new ListedKeys(ByteBuffer.wrap(StateWriter.bytesIn(in))),
        (flags & HAS_PARTS) == 0 ? Parts.ALL : Parts.decode(in),
        (flags & REQUEUES) != 0);
  }
}
