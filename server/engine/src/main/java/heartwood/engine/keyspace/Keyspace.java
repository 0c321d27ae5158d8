package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;

/**
 * The keys of a store as one command sees them, at one timestamp. A command {@linkplain #find
 * finds} a key, reads its rows, and changes it through the {@link #writer}. Confined to one thread.
 *
 * <p>Commands on data need nothing else. Commands on history ask {@link #history} and {@link #at}.
 * A {@link KeyspaceLifecycle} owns the keyspace, and begins and commits its revisions.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A key exists at a stamp if its metadata row has no expiry or a later one, and at least one
 *       of its elements, if it has any, has no expiry or a later one.
 *   <li>Every write to a key's elements rewrites the key's metadata row within the same revision.
 *   <li>The expiry index has exactly one row for each metadata row of a key that will expire. The
 *       index of field expiries has exactly one for each metadata row of a hash with fields that
 *       expire. Neither has other rows.
 *   <li>Each object id is in exactly one metadata row, one row of the dead queue or one part of a
 *       {@code Job}, or it has no elements.
 *   <li>The counts of a {@linkplain Namespaces namespace} are those of its metadata rows, expired
 *       ones included.
 *   <li>A command throws only before its first write, unless the server has a bug.
 * </ol>
 */
public final class Keyspace {
  public static final int DEFAULT_DATABASES = 16;

  private final KeyTypes types;
  private final RunningCommand command = new RunningCommand();
  private final KeyspaceHistory history = new KeyspaceHistory(command);
  private final Databases databases = new Databases(this);
  private final KeyWriter writer = new KeyWriter(this, command);
  private final Participants participants = new Participants(command, writer, history);

  /** The keyspace whose history this one shows, or this one itself. */
  Keyspace present = this;

  Keyspace(KeyTypes types) {
    this.types = types;
  }

  // Keys.

  /** Finds a key of the selected database. */
  public KeyEntry find(byte[] key) {
    return find(databases.counts(), key);
  }

  /** Finds a key of any database. */
  public KeyEntry find(int database, byte[] key) {
    return find(databases.counts(database), key);
  }

  /** Like {@link #find(byte[])}, for a command that Redis does not count as a use of its key. */
  public KeyEntry peek(byte[] key) {
    return find(key, CacheAccess.Lookup.IGNORED);
  }

  /** Like {@link #find(byte[])}, for TOUCH, which is a use even after CLIENT NO-TOUCH. */
  public KeyEntry touch(byte[] key) {
    return find(key, CacheAccess.Lookup.USE);
  }

  private KeyEntry find(byte[] key, CacheAccess.Lookup lookup) {
    CacheAccess.Lookup before = participants.cache().lookups(lookup);
    try {
      return find(key);
    } finally {
      participants.cache().lookups(before);
    }
  }

  private KeyEntry find(NamespaceCounts counts, byte[] key) {
    rights().requireAccess(key);
    writer.flush();
    byte[] rawKey = layout().metadataKey(counts.namespace, key);
    writer.recorder().onFind(rawKey);
    command.beforeLookup(counts, key);
    KeyEntry entry = new KeyEntry(key, rawKey, counts);
    Row row = reads().get(rawKey);
    MomentGuard guard = history.guard();
    if (guard != null) {
      guard.requireAskable(rawKey, key, row);
    }
    if (row != null) {
      entry.load(row, clock().expiredUntilMillis(), types);
      if (entry.goneAt() != KeyEntry.NO_EXPIRY) {
        clock().dependOn(entry.goneAt());
      }
    }
    command.afterLookup(entry);
    participants.cache().onLookup(entry);
    return entry;
  }

  /** Walks over the keys of the selected database. */
  public KeyScan scan() {
    writer.flush();
    return new KeyScan(this, databases.counts().namespace);
  }

  public Databases databases() {
    return databases;
  }

  public KeyWriter writer() {
    return writer;
  }

  /** The collector for keyspace notifications and published messages. */
  public KeyspaceEvents events() {
    return participants.events;
  }

  // Rows.

  /** The rows as the command sees them, with its own writes. */
  public ReadTxn reads() {
    return command.reads();
  }

  /** Whether the command may write. */
  public boolean isWriting() {
    return command.isWriting();
  }

  /** Builds the raw keys that need the cluster's secret. */
  public KeyLayout layout() {
    return command.state().layout();
  }

  /** The key of the row that {@link #find(int, byte[])} would read first. */
  public byte[] rowKey(int database, byte[] key) {
    return layout().metadataKey(databases.counts(database).namespace, key);
  }

  /** The types that keys may have. */
  public KeyTypes types() {
    return types;
  }

  // What all nodes must agree on: time, randomness, rights and limits.

  public CommandContext context() {
    return command.context();
  }

  /** What the command's user may do. */
  public Rights rights() {
    return context().rights();
  }

  public CommandClock clock() {
    return command.clock;
  }

  public CommandRandom random() {
    return command.random;
  }

  /** Whether the cluster version has a feature. Every change of what a write does must ask. */
  public boolean has(Feature feature) {
    return command.has(feature);
  }

  /** Limits the rows that the command visits, and what it computes. */
  public ReadBudget budget() {
    return command.budget;
  }

  /** Limits the memory that the command holds. */
  public RevisionMeter meter() {
    return command.meter;
  }

  // History.

  public KeyspaceHistory history() {
    return history;
  }

  /**
   * The keys as they were at a revision, with the same database selected. Valid until the next
   * write.
   *
   * @param stampMillis hides keys and fields that have expired by this time; 0 hides none
   */
  public Keyspace at(long revision, long stampMillis) {
    return KeyspaceLifecycle.readMoment(this, revision, stampMillis);
  }

  /** The keyspace from which {@link #at} has opened this one, or else this one itself. */
  public Keyspace present() {
    return present;
  }

  // What few commands need.

  /** The command's transaction, its cluster version and its counts of lookups. */
  public RunningCommand command() {
    return command;
  }

  /** Scripts, indexes, the cache and the other features that have state in memory. */
  public Participants participants() {
    return participants;
  }
}
