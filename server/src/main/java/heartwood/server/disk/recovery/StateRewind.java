package heartwood.server.disk.recovery;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Moment;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.rewind.ExactRewind;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Exclusions;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.limit.ImportRunningException;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.types.DataTypes;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.Applied;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Takes a state back to a moment in its history. A restore needs it if no backup begins before the
 * moment. Confined to one thread.
 */
final class StateRewind {
  private final VersionedStore store;
  private final KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
  private final Keyspace keyspace = lifecycle.keyspace();
  private final Timeline.Point point;
  private final boolean endsEviction;
  private final List<String> omissions = new ArrayList<>();

  /**
   * Finds a moment in the state's history.
   *
   * @param mayMissKeys whether to go on if the history lacks something
   * @throws UnusableDirectoryException if the history does not have the moment
   */
  StateRewind(VersionedStore store, Moment moment, boolean mayMissKeys) {
    this.store = store;
    Applied base = store.applied();
    lifecycle.load(store);
    lifecycle.begin(store.read(), new CommandContext(base.stamp(), 0, base.revision()));
    String tooEarly =
        "the moment is before @"
            + base.revision()
            + " ("
            + Timeline.iso(base.stamp())
            + "), where the backup begins";
    try {
      point = new Timeline(keyspace).find(moment, base.stamp());
    } catch (CommandException e) {
      throw new UnusableDirectoryException(tooEarly + ", and not in its history: " + e.reply());
    }
    if (point.revision() == 0) {
      throw new UnusableDirectoryException("the moment is before the cluster's first write");
    }
    ExactRewind keys = new ExactRewind(keyspace, point.revision(), point.stampMillis());
    KeyList unknown = new KeyList();
    keys.visitUnknownKeys(unknown::add);
    omissions.addAll(unknown.lines("keys whose history was trimmed, purged or excluded:"));
    for (Exclusions.Span each : keys.exclusions()) {
      String pattern = KeyList.quoted(each.pattern());
      if (each.reason() == FloorReason.EXCLUDED) {
        omissions.add("any deleted keys that match the history-exclude-pattern " + pattern);
      } else if (each.reason() == FloorReason.FORMER_CACHE) {
        omissions.add(
            "any deleted keys of the former cache "
                + (each.database() < 0 ? pattern : "in database " + each.database()));
      }
    }
    for (String name : new FunctionLibraries(keyspace).loadedAfter(point.revision())) {
      omissions.add("the function library " + name + ", which was loaded or replaced later");
    }
    if (!mayMissKeys && !omissions.isEmpty()) {
      throw new UnusableDirectoryException(
          tooEarly
              + ". Its history has the moment, except for:\n  "
              + String.join("\n  ", omissions)
              + "\nTo restore it without these, use --allow-missing.");
    }
    if (keys.exclusions().stream().anyMatch(each -> each.reason() == FloorReason.CACHE)) {
      omissions.add("the cache keys that were written or deleted after the moment");
    }
    // The later settings stay, and a wrong pattern among them would evict the restored keys again.
    CacheSettings cache = keyspace.history().rules().cache();
    CacheSettings then = CacheSettings.read(store.past().at(point.revision()));
    endsEviction = cache.maxBytes() > 0 && !Arrays.equals(cache.encode(), then.encode());
    if (endsEviction) {
      omissions.add(
          "the settings of the cache, which were changed later. Check cache-keys and cache-databases, and then set cache-max-bytes again");
    }
  }

  Timeline.Point point() {
    return point;
  }

  /** What the history lacks of the moment, in lines for the user. */
  List<String> omissions() {
    return omissions;
  }

  /** Rewinds the state. Returns how many keys of the moment had expired when the backup began. */
  long run(Runnable betweenEntries) {
    lifecycle.load(store); // Entries may have been applied since the moment was found.
    beginEntry();
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    libraries.loadedAfter(point.revision()).forEach(libraries::remove);
    if (endsEviction) {
      new RuleChanges(keyspace).change(keyspace.history().rules().cache().withMaxBytes(0));
    }
    try {
      long expiredKeyCount =
          new ExactRewind(keyspace, point.revision(), point.stampMillis())
              .run(
                  () -> {
                    endEntry();
                    betweenEntries.run();
                    beginEntry();
                  });
      endEntry();
      return expiredKeyCount;
    } catch (ImportRunningException e) {
      lifecycle.discard();
      throw new UnusableDirectoryException(
          "the backup was made during an import, so it cannot be rewound");
    }
  }

  private void beginEntry() {
    long revision = store.applied().revision() + 1;
    lifecycle.begin(
        store.write(revision, SlicedRewind.REWIND),
        new CommandContext(store.applied().stamp(), 0, revision));
  }

  private void endEntry() {
    lifecycle.commit();
    Applied at = store.applied();
    long revision = at.revision() + 2;
    try (WriteTxn counts = store.write(revision)) {
      lifecycle.endEntry(counts, 0, store.horizon() + 1);
      counts.commit();
    }
    store.applied(
        new Applied(
            at.index() + 1, at.term(), revision, at.stamp(), store.digest(), at.configuration()));
    if (store.isFull()) {
      store.checkpoint();
    }
  }
}
