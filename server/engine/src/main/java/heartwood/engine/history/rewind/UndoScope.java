package heartwood.engine.history.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes that a rewind undoes, and how it treats conflicts with later ones. These are the
 * writes after one revision and up to another, either all or those of a selector. Immutable.
 *
 * @param toStampMillis the time of the moment before the damage
 * @param selector the writes that it takes. Whoever made them is called the <i>author</i>
 * @param isOnlyRewound whether only REWIND counts as the author
 * @param patterns that of MATCH, and then those of EXCLUDE; empty if the command names its keys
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

  /** What happens to a key that was damaged and then written again. */
  public enum Policy {
    KEEP,
    RESTORE,
    MERGE,
    /** Merges, and also takes the damage out of integers to which good writes have only added. */
    SUBTRACT;

    boolean merges() {
      return this == MERGE || this == SUBTRACT;
    }
  }

  /** What the keyspace must know about the commands in its history. */
  public interface Operations {
    /** False for an expiry or an eviction, which no client has asked for. */
    boolean isCommand(int operation);

    boolean isRewind(int operation);

    boolean isMove(int operation);

    /** Whether the client sends the new value, even if the key keeps its expiry. */
    boolean isSet(int operation);

    /** Whether the command acts on keys as a whole, as DEL does and SREM does not. */
    boolean isOfWholeKeys(int operation);

    boolean isIncrement(int operation);

    /** Whether the command changes only the expiry of its key. */
    boolean isOfExpiry(int operation);

    /** Whether the command can leave a mark all by itself. */
    boolean mayLeave(int operation, WriteMark mark);

    /** What the command does to a list. */
    QueueStep queueStepOf(int operation);

    // Only for LegacyRules.

    /** Whether the command builds on the value of a key, as RPUSH does and SET does not. */
    boolean amendsKeys(int operation);

    /** Whether it builds on the value of a unit, as HINCRBY does and HSET does not. */
    boolean amendsUnits(int operation);
  }

  /**
   * Whether only some writes of the interval are undone, so that each must be read. With parts,
   * these are the writes to those parts.
   */
  public boolean hasAuthor() {
    return !selector.isAll() || isOnlyRewound || hasParts();
  }

  public boolean hasParts() {
    return !parts.isAll();
  }

  boolean renews() {
    return onExpired == OnExpired.RENEW;
  }

  /** Whether it takes a revision that flushed or swapped a database, for whole keys. */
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

  /** Whether every author of another undo is certainly one of this undo too. */
  boolean hasAuthorsOf(UndoScope other) {
    return isOnlyRewound == other.isOnlyRewound && selector.contains(other.selector);
  }

  /**
   * Whether every write that another undo takes back is one of this undo too. Parts do not count.
   */
  boolean contains(UndoScope other) {
    return toRevision <= other.toRevision
        && other.untilRevision <= untilRevision
        && hasAuthorsOf(other);
  }

  /** The same damage, for a rewind of only some keys. */
  public UndoScope within(GlobPattern match, List<GlobPattern> excluded) {
    return with(Stream.concat(Stream.of(match), excluded.stream()).toList());
  }

  /** The same scope, with a later start. */
  UndoScope after(long revision) {
    return new UndoScope(
        revision,
        toStampMillis,
        untilRevision,
        policy,
        onExpired,
        selector,
        isOnlyRewound,
        rules,
        patterns,
        keys,
        parts,
        requeues);
  }

  UndoScope with(List<GlobPattern> otherPatterns) {
    return new UndoScope(
        toRevision,
        toStampMillis,
        untilRevision,
        policy,
        onExpired,
        selector,
        isOnlyRewound,
        rules,
        otherPatterns,
        keys,
        parts,
        requeues);
  }

  /** The same damage, with another treatment of conflicts. */
  UndoScope with(Policy otherPolicy, boolean withRequeue) {
    return new UndoScope(
        toRevision,
        toStampMillis,
        untilRevision,
        otherPolicy,
        onExpired,
        selector,
        isOnlyRewound,
        rules,
        patterns,
        keys,
        parts,
        withRequeue);
  }

  /** Whether the patterns or the listed keys keep a key out of the rewind. */
  boolean leavesOut(byte[] key, Keyspace keyspace) {
    return !keys.contain(key)
        || IntStream.range(0, patterns.size())
            .anyMatch(i -> patterns.get(i).matches(key, keyspace.budget()) == (i > 0));
  }

  @SuppressWarnings("EnumOrdinal") // The enum says that they are stored.
  ByteBuffer toBuffer() {
    StateWriter out = new StateWriter();
    out.number(toRevision).number(toStampMillis).number(untilRevision);
    String choices = policy.name() + (onExpired == OnExpired.KEEP ? "" : " " + onExpired.name());
    for (String text : Arrays.asList(choices, selector.user(), selector.client())) {
      out.flag(text != null);
      if (text != null) {
        out.bytes(text.getBytes(StandardCharsets.UTF_8));
      }
    }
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

  @SuppressWarnings("EnumOrdinal") // The enum says that they are stored.
  static UndoScope decode(ByteBuffer in, UndoRules rules) {
    long toRevision = in.getLong();
    long toStampMillis = in.getLong();
    long untilRevision = in.getLong();
    String[] choices = requireNonNull(textIn(in)).split(" ", -1);
    String user = textIn(in);
    String client = textIn(in);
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

  private static @Nullable String textIn(ByteBuffer in) {
    return StateWriter.flagIn(in)
        ? new String(StateWriter.bytesIn(in), StandardCharsets.UTF_8)
        : null;
  }
}
