package heartwood.engine.search.index;

import heartwood.engine.command.DiscardException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the indexes of a keyspace up to date. A write only notes its key, and the end of the
 * command updates the rows. Confined to the thread of its keyspace.
 */
public final class Indexer implements KeyIndexes {
  private record Change(byte[] key, @Nullable List<byte[]> editedParts) {}

  private final Keyspace keyspace;
  private final VectorCopy vectors;

  /** The changed keys that an index covers, by their raw keys, in the order of their writes. */
  private Map<ByteBuffer, Change> noted = new LinkedHashMap<>();

  /** The indexes of all databases, by id. Null until they are read, which counts as no work. */
  private @Nullable List<Index> indexes;

  /** The indexes at the last commit, if this revision has changed them; else null. */
  private @Nullable List<Index> keptIndexes;

  /** Follows {@link #indexes}. Null until it is needed. */
  private @Nullable Coverage coverage;

  /** What this revision has spent on indexing. */
  private long steps;

  public Indexer(Keyspace keyspace) {
    this(keyspace, new VectorCopy());
  }

  /** For the keyspace whose snapshots search with this copy. */
  public Indexer(Keyspace keyspace, VectorCopy vectors) {
    this.keyspace = keyspace;
    this.vectors = vectors;
  }

  VectorCopy vectors() {
    return vectors;
  }

  @Override
  public KeyIndexes forSnapshot() {
    return vectors.snapshot(RewindEffects.READER);
  }

  static Indexer of(Keyspace keyspace) {
    return (Indexer) keyspace.participants().indexes();
  }

  List<Index> all() {
    if (indexes == null) {
      indexes = Catalog.readAll(keyspace.history().latest());
      indexes.sort(Comparator.comparingLong(Index::id));
    }
    return indexes;
  }

  List<Index> in(int namespace) {
    return all().stream().filter(index -> index.namespace() == namespace).toList();
  }

  /** The list of all indexes, for a change. Called before the catalog's rows change. */
  List<Index> edit() {
    coverage = null;
    if (keptIndexes == null) {
      keptIndexes = List.copyOf(all());
    }
    return all();
  }

  @Override
  public boolean isEmpty() {
    return all().isEmpty();
  }

  private Coverage coverage() {
    if (coverage == null) {
      coverage = new Coverage(all());
    }
    return coverage;
  }

  @Override
  public boolean mayCover(byte[] key) {
    return coverage().mayCover(key);
  }

  @Override
  public void onSave(int namespace, byte[] key, byte[] rawKey, @Nullable List<byte[]> editedParts) {
    // A revision that changes indexes uses no coverage, or a script could have it built often.
    if (keptIndexes == null && !mayCover(key)) {
      return;
    }
    Change change =
        new Change(
            key,
            keptIndexes == null && keyspace.has(Feature.INCREMENTAL_INDEXES) ? editedParts : null);
    for (Index index : all()) {
      if (concerns(index, namespace, change)) {
        noted.merge(ByteBuffer.wrap(rawKey), change, (first, second) -> new Change(key, null));
        return;
      }
    }
  }

  private boolean concerns(Index index, int namespace, Change change) {
    List<byte[]> parts = change.editedParts();
    return index.covers(namespace, change.key())
        && (parts == null || coverage().readsAny(index, parts));
  }

  @Override
  public long update() {
    if (noted.isEmpty()) {
      return 0;
    }
    RowMeter work = new RowMeter(keyspace);
    noted.forEach(
        (rawKey, change) ->
            metered(() -> update(rawKey.getInt(1), change, KeyLayout.bytes(rawKey))));
    noted = new LinkedHashMap<>(); // Clearing would take as long as its largest size ever.
    return work.rows();
  }

  /**
   * Indexes one key or slice, unless the command has used up its steps. A transaction of short
   * writes could otherwise read large documents for hours. The first key always fits, so any key
   * can be deleted.
   */
  void metered(Runnable indexing) {
    long maxSteps = keyspace.meter().maxLimitedSteps();
    if (steps > maxSteps && keyspace.meter().isOn()) {
      throw new DiscardException(
          "ERR indexing used up its budget of " + maxSteps + " steps, nothing was written");
    }
    RowMeter work = new RowMeter(keyspace);
    indexing.run();
    steps += work.rows() * ReadBudget.STEPS_A_ROW;
  }

  private void update(int namespace, Change change, byte[] rawKey) {
    for (Index index : all()) {
      if (concerns(index, namespace, change)) {
        IndexWriter writer = new IndexWriter(keyspace, index);
        if (writer.head().hasReached(rawKey)) {
          writer.update(change.key(), rawKey, false);
          writer.finish(writer.head().position());
        }
      }
    }
  }

  @Override
  public boolean dropAll(int namespace) {
    List<Index> dropped = in(namespace);
    dropped.forEach(new CatalogWriter(keyspace, namespace)::drop);
    return !dropped.isEmpty();
  }

  @Override
  public long bytesToRewind(Keyspace present, Keyspace then, KeyEntry was) {
    return RewindEffects.bytesOf(in(present.databases().counts().namespace), present, then, was);
  }

  @Override
  public void restore(Keyspace then, Keyspace until) {
    new CatalogWriter(keyspace).restore(Catalog.of(then), Catalog.of(until));
  }

  @Override
  public List<byte[]> lost(Keyspace present, Keyspace then, Keyspace until) {
    return RewindEffects.READER.lost(present, then, until);
  }

  @Override
  public void dropChangedSince(Keyspace then) {
    new CatalogWriter(keyspace).dropAllBut(Catalog.of(then));
  }

  @Override
  public void afterCommit() {
    steps = 0;
    keptIndexes = null;
  }

  @Override
  public void onDiscard() {
    steps = 0;
    noted.clear();
    if (keptIndexes != null) {
      indexes = new ArrayList<>(keptIndexes);
      coverage = null;
      keptIndexes = null;
    }
  }

  @Override
  public void onLoad(ReadTxn txn) {
    onDiscard();
    vectors.clear();
    coverage = null;
    indexes = null;
  }
}
