package heartwood.engine.keyspace;

import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.AuthorTable;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.version.Feature;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.Sender;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;

/**
 * What a keyspace knows about its store's history: the revisions that can be read, their times and
 * authors, and the rules that limit it. Confined to the thread of its keyspace.
 *
 * <p>A keyspace shows either the current state, or a moment of another keyspace's history. Only the
 * first has a {@link #past}, and only the second may have a {@link #guard}.
 */
public final class KeyspaceHistory implements RevisionParticipant {
  final RunningCommand command;

  /** The transaction that the state was read from. */
  private @Nullable ReadTxn loaded;

  private @Nullable Past past;
  private @Nullable MomentGuard guard;

  /** Null until it is needed: a keyspace that only reads never loads it. */
  private @Nullable AuthorTable authors;

  KeyspaceHistory(RunningCommand command) {
    this.command = command;
  }

  void showCurrent(ReadTxn txn, @Nullable Past ofStore) {
    loaded = txn;
    past = ofStore;
    guard = null;
    authors = null;
  }

  void showMoment(KeyspaceHistory present, long revision) {
    past = null;
    guard = MomentGuard.isOpen(present) ? null : new MomentGuard(present, revision);
    authors = null;
  }

  /** The settings of history and of the cache, and the keys that have no history. */
  public HistoryRules rules() {
    return command.rules();
  }

  /** Whether this keyspace shows the present, so that its past can be read. */
  public boolean hasPast() {
    return past != null;
  }

  /** The store's history. Only the present has one. */
  public Past past() {
    Past ofPresent = past;
    if (ofPresent == null) {
      throw new IllegalStateException("a view of the past has no past of its own");
    }
    return ofPresent;
  }

  /** Hides purged, trimmed and excluded keys in a moment; null if the keyspace shows every key. */
  public @Nullable MomentGuard guard() {
    return guard;
  }

  /** The last revision that can be read: the one before the revision being written. */
  public long lastRevision() {
    return command.context().revision() - (command.isWriting() ? 1 : 0);
  }

  /** The time of a revision, which may belong to the entry that is being applied. */
  public long stampOf(long revision) {
    boolean isOfWholeEntry = revision <= past().revisionAt(Long.MAX_VALUE);
    return isOfWholeEntry ? past().stampOf(revision) : command.context().stampMillis();
  }

  /** The namespaces of the databases at a revision. */
  public Namespaces namespacesAt(long revision) {
    return command.state().namespaces().asOf(past().at(revision), revision);
  }

  /** The latest rows of the store, even while no command is running. */
  public ReadTxn latest() {
    ReadTxn latest = command.isWriting() ? command.writes() : loaded;
    if (latest == null) {
      throw new IllegalStateException("the state was never initialized");
    }
    return latest;
  }

  /**
   * The revision below which rows with this prefix were purged or trimmed; null if none were. Only
   * the present has floors.
   */
  public @Nullable Floor floor(byte[] beginning) {
    if (!rules().hasFloors()) {
      return null;
    }
    Row row = latest().get(KeyLayout.floorKey(beginning));
    return row == null ? null : Floor.of(row.value());
  }

  /** Identifies the cluster: 32 bits that are the same on all of its nodes. */
  public long incarnation() {
    return command.state().incarnation();
  }

  /** The revisions that recoveries have skipped. */
  public RevisionGaps gaps() {
    return command.state().gaps();
  }

  public AuthorTable authors() {
    if (authors == null) {
      authors = new AuthorTable(latest());
    }
    return authors;
  }

  /** The sender that history records for the running write. */
  public Sender sender() {
    return rules().recordsAddresses()
        ? command.context().sender()
        : command.context().sender().withoutAddress();
  }

  /** Records the author of a revision that has changed keys. */
  @Override
  public void beforeCommit(WriteTxn txn) {
    Author author = command.context().author();
    HistorySettings settings = rules().settings();
    if (author != null
        && command.has(Feature.AUTHORS)
        && !settings.isOff()
        && txn.hasListedChanges()) {
      txn.author(
          authors()
              .numberOf(author, txn, command.context().stampMillis(), settings.retentionMillis()));
      txn.sender(sender());
    }
  }

  /**
   * Where the history of a key begins after its last exclusion; null if no exclusion ends after the
   * given revision.
   */
  public @Nullable Floor floorOfExclusion(long revision, int database, byte[] key) {
    Exclusions exclusions = rules().exclusions();
    Exclusion last = exclusions.lastOf(database, key);
    long until = last == null ? 0 : Math.min(last.untilRevision(), lastRevision());
    return last == null || until <= revision
        ? null
        : new Floor(exclusions.reasonOf(last, database), until, stampOf(until));
  }
}
