package heartwood.engine.search.index;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.DiscardException;
import heartwood.engine.keyspace.GarbageQueue;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyWriter;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds and drops the indexes and aliases of one namespace, the prefix of a database's rows.
 * Confined to the thread of its keyspace, valid within one command.
 */
public final class CatalogWriter {
  /** Every write compares its key with the prefixes of all indexes. */
  private static final int MAX_INDEXES = 256;

  /** Limits the rows that a write or a delete of one key changes. */
  private static final int MAX_INDEXES_OF_KEY = 16;

  /**
   * About the most that one document's rows take. The sweep of an expired field rewrites them in
   * all indexes of its key and cannot fail, so a small budget allows fewer indexes.
   */
  private static final int MAX_DOCUMENT_BYTES = 8 << 20;

  private static final int MIN_INDEXES_OF_KEY = 4;
  private static final int BYTES_A_STEP = 32;
  private static final int MAX_ALIASES = 1024;
  private static final int MAX_ALIAS_BYTES = 256;

  private record Prefix(String text, String index) {}

  private final Keyspace keyspace;
  private final Indexer indexer;
  private final Catalog catalog;

  /** For the selected database. */
  public CatalogWriter(Keyspace keyspace) {
    this(keyspace, keyspace.databases().counts().namespace);
  }

  CatalogWriter(Keyspace keyspace, int namespace) {
    keyspace.participants().importMode().requireWritable();
    this.keyspace = keyspace;
    indexer = Indexer.of(keyspace);
    catalog = new Catalog(keyspace.reads(), namespace);
  }

  /** Adds an index whose name is free. It has no documents until its {@link Backfill} runs. */
  public Index create(IndexDefinition definition) {
    long affordable = keyspace.meter().budgetBytes() / MAX_DOCUMENT_BYTES;
    requireCapacity(
        definition, Math.max(MIN_INDEXES_OF_KEY, Math.min(affordable, MAX_INDEXES_OF_KEY)));
    requireMemory(definition.heapBytes());
    return add(definition);
  }

  /** Every node keeps all definitions in its heap. */
  private void requireMemory(long addedBytes) {
    long bytes = indexer.all().stream().mapToLong(each -> each.definition().heapBytes()).sum();
    keyspace.budget().onSteps(bytes / BYTES_A_STEP);
    if (bytes + addedBytes > keyspace.meter().budgetBytes() / 4) {
      throw new CommandException(
          "ERR the definitions of all indexes can take at most a quarter of the command-budget");
    }
  }

  private void requireCapacity(IndexDefinition added, long maxOfKey) {
    if (indexer.all().size() >= MAX_INDEXES) {
      throw new CommandException("ERR a cluster can have at most " + MAX_INDEXES + " indexes");
    }
    List<Prefix> prefixes =
        Stream.concat(
                Stream.of(added), indexer.in(catalog.namespace()).stream().map(Index::definition))
            .flatMap(each -> each.prefixes().stream().map(text -> new Prefix(text, each.name())))
            .sorted(Comparator.comparing(Prefix::text))
            .toList();
    keyspace.budget().willVisit(prefixes.size());
    // The key with the most indexes is one of the prefixes, and its own prefixes sort before it.
    List<Prefix> covering = new ArrayList<>();
    for (Prefix prefix : prefixes) {
      covering.removeIf(each -> !prefix.text().startsWith(each.text()));
      if (covering.stream().noneMatch(each -> each.index().equals(prefix.index()))) {
        covering.add(prefix);
      }
      if (covering.size() > maxOfKey) {
        throw new CommandException("ERR at most " + maxOfKey + " indexes can cover one key");
      }
    }
  }

  /** Gives an index more fields, whose rows its {@link Backfill} adds. It keeps its aliases. */
  public Index replace(Index old, IndexDefinition definition) {
    requireMemory(definition.heapBytes() - old.definition().heapBytes());
    if (!keyspace.has(Feature.INCREMENTAL_INDEXES)) {
      dropRows(old);
      return add(definition);
    }
    Index index = new Index(old.id(), old.namespace(), definition);
    indexer.edit().replaceAll(each -> each.id() == index.id() ? index : each);
    keyspace.writer().rows().putRow(catalog.indexKey(index.name()), Catalog.encode(index));
    Rebuild.of(keyspace, old).restarted(index).write(keyspace, index);
    return index;
  }

  private Index add(IndexDefinition definition) {
    KeyWriter writer = keyspace.writer();
    Index index = new Index(writer.rows().newObjectId(), catalog.namespace(), definition);
    indexer.edit().add(index);
    writer.rows().putRow(catalog.indexKey(index.name()), Catalog.encode(index));
    byte[] start = KeyLayout.directoryPosition(index.namespace(), 0, 0);
    writer
        .rows()
        .putIndexRow(
            IndexLayout.of(index, IndexLayout.HEAD), new IndexSummary(0, 0, 0, 1, start).encode());
    if (keyspace.has(Feature.INCREMENTAL_INDEXES)) {
      Rebuild.finished(index).write(keyspace, index);
    }
    return index;
  }

  /** Drops an index and its aliases. The next sweeps delete its rows. */
  public void drop(Index index) {
    dropRows(index);
    catalog.aliasesOf(index).forEach(this::dropAlias);
    keyspace.writer().rows().deleteRow(catalog.indexKey(index.name()));
  }

  private void dropRows(Index index) {
    indexer.edit().removeIf(each -> each.id() == index.id());
    indexer.vectors().drop(index.id());
    GarbageQueue.addIndex(keyspace.command().writes(), index.id());
  }

  /** Adds or moves an alias, which must not be the name of an index. */
  public void putAlias(String alias, String name) {
    if (alias.length() > MAX_ALIAS_BYTES) {
      throw new CommandException("ERR an alias can have at most " + MAX_ALIAS_BYTES + " bytes");
    }
    int count = catalog.aliases().size();
    keyspace.budget().willVisit(count);
    if (count >= MAX_ALIASES && !catalog.isTaken(alias)) {
      throw new CommandException("ERR a database can have at most " + MAX_ALIASES + " aliases");
    }
    keyspace.writer().rows().putRow(catalog.aliasKey(alias), Catalog.encodeAlias(alias, name));
  }

  public void dropAlias(String alias) {
    keyspace.writer().rows().deleteRow(catalog.aliasKey(alias));
  }

  /** See {@link KeyIndexes#restore}. */
  void restore(Catalog then, Catalog until) {
    // A write ends the views of the past, so all is read first.
    Predicate<String> isLost = name -> !until.isTaken(name) && !catalog.isTaken(name);
    List<Index> indexes = then.all().stream().filter(each -> isLost.test(each.name())).toList();
    SortedMap<String, String> aliases = then.aliases();
    aliases.keySet().removeIf(isLost.negate());
    try {
      for (Index index : indexes) { // A budget that has fallen since must not prevent a restore.
        requireCapacity(index.definition(), MAX_INDEXES_OF_KEY);
        add(index.definition());
      }
      aliases.forEach(
          (alias, name) -> {
            Index index = catalog.find(name);
            if (index != null) {
              putAlias(alias, index.name());
            }
          });
    } catch (CommandException e) {
      throw new DiscardException(e.reply() + ". Drop some, so that the old ones can be restored");
    }
  }

  /** Drops what another catalog does not have. */
  void dropAllBut(Catalog kept) {
    List<Index> indexes = catalog.all().stream().filter(each -> !kept.has(each)).toList();
    SortedMap<String, String> aliases = catalog.aliases();
    aliases.entrySet().removeAll(kept.aliases().entrySet());
    aliases.keySet().forEach(this::dropAlias);
    indexes.forEach(this::drop);
  }
}
