package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.CallListener;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.EntrySteps;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import java.util.ArrayList;
import java.util.List;

/**
 * The features that have state in memory and take part in every revision. {@link KeyspaceLifecycle}
 * calls them in the order in which they join here. Confined to the thread of its keyspace.
 */
public final class Participants {
  /**
   * Invariant: the participants of the constructor come first, so their positions are the same in
   * every keyspace.
   */
  final List<RevisionParticipant> all = new ArrayList<>();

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
    join(writer); // First, because it saves the last key, which the others must see.
    events = join(new KeyspaceEvents(command));
    changes = join(new KeyspaceChanges());
    scripts = join(new ScriptState(command));
    importMode = join(new ImportMode(command, writer.rows()));
    cache = join(new CacheAccess(command));
    destructiveWrites = join(new DestructiveWrites());
    steps = join(new EntrySteps());
    scriptClock = join(new ScriptClock(command));
    join(history);
  }

  private <T extends RevisionParticipant> T join(T participant) {
    all.add(participant);
    return participant;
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
