package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.CallListener;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.EntrySteps;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.storage.WriteTxn;
import java.util.ArrayList;
import java.util.List;

/**
 * The features that have state in memory and take part in every revision. {@link KeyspaceLifecycle}
 * calls them in the order in which they join here. Confined to the thread of its keyspace.
 */
public final class Participants {
  /** How many of the first participants {@link #beforeCommit} and {@link #afterCommit} name. */
  private static final int NAMED_COUNT = 9;

  /**
   * Invariant: the participants of the constructor come first, so their positions are the same in
   * every keyspace.
   */
  final List<RevisionParticipant> all = new ArrayList<>();

  private final KeyWriter writer;
  final KeyspaceEvents events;
  private final KeyspaceChanges changes;
  private final ScriptState scripts;
  private final ImportMode importMode;
  private final CacheAccess cache;
  private final DestructiveWrites destructiveWrites;
  private final EntrySteps steps;
  private final ScriptClock scriptClock;
  KeyIndexes indexes = KeyIndexes.NONE;
  CallListener calls = CallListener.NONE;

  Participants(RunningCommand command, KeyWriter writer, KeyspaceHistory history) {
    this.writer = join(writer); // First, because it saves the last key, which the others must see.
    events = join(new KeyspaceEvents(command));
    changes = join(new KeyspaceChanges());
    scripts = join(new ScriptState(command));
    importMode = join(new ImportMode(command, writer.rows()));
    cache = join(new CacheAccess(command));
    destructiveWrites = join(new DestructiveWrites());
    steps = join(new EntrySteps());
    scriptClock = join(new ScriptClock(command));
    if (all.size() != NAMED_COUNT) {
      throw new IllegalStateException(
          "participants above this check: %d (expected: the %d that a commit calls by name)"
              .formatted(all.size(), NAMED_COUNT));
    }
    // A new feature joins here.
    join(history);
  }

  private <T extends RevisionParticipant> T join(T participant) {
    all.add(participant);
    return participant;
  }

  /*
   * Every write passes the next two methods. The JIT compiler inlines a call only if it meets one
   * or two classes, and a single loop over all participants cost a short script 3 % of its time.
   */

  void beforeCommit(WriteTxn txn) {
    writer.beforeCommit(txn);
    events.beforeCommit(txn);
    changes.beforeCommit(txn);
    scripts.beforeCommit(txn);
    importMode.beforeCommit(txn);
    cache.beforeCommit(txn);
    destructiveWrites.beforeCommit(txn);
    steps.beforeCommit(txn);
    scriptClock.beforeCommit(txn);
    for (int i = NAMED_COUNT; i < all.size(); i++) {
      all.get(i).beforeCommit(txn);
    }
  }

  void afterCommit() {
    writer.afterCommit();
    events.afterCommit();
    changes.afterCommit();
    scripts.afterCommit();
    importMode.afterCommit();
    cache.afterCommit();
    destructiveWrites.afterCommit();
    steps.afterCommit();
    scriptClock.afterCommit();
    for (int i = NAMED_COUNT; i < all.size(); i++) {
      all.get(i).afterCommit();
    }
  }

  /** The keys that the open revision changes, for client-side caching and blocked clients. */
  public KeyspaceChanges changes() {
    return changes;
  }

  public ScriptState scripts() {
    return scripts;
  }

  public ImportMode importMode() {
    return importMode;
  }

  public CacheAccess cache() {
    return cache;
  }

  public DestructiveWrites destructiveWrites() {
    return destructiveWrites;
  }

  public EntrySteps steps() {
    return steps;
  }

  public ScriptClock scriptClock() {
    return scriptClock;
  }

  /** Hears of the commands inside scripts and transactions. Ask the {@link Keyspace#present}. */
  public CallListener calls() {
    return calls;
  }

  public KeyIndexes indexes() {
    return indexes;
  }
}
