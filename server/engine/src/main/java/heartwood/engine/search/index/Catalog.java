package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.DefinitionCodec;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the indexes and aliases of one namespace, the prefix of a database's rows. Their own rows
 * have history, so the transaction may show the past. Confined to the thread of its transaction.
 *
 * <pre>
 *   01 │ 1C │ namespace 4 │ name …    → format 1 (1 byte) │ index id 8 │ definition
 *   01 │ 1D │ namespace 4 │ alias …   → length of the alias, a Varint │ alias │ name of its index
 * </pre>
 *
 * Invariant: each alias names an index, and no index has the name of an alias.
 */
public record Catalog(ReadTxn txn, int namespace) {
  private static final byte FORMAT = 1;

  /** The catalog of the selected database. */
  public static Catalog of(Keyspace keyspace) {
    return new Catalog(keyspace.reads(), keyspace.databases().counts().namespace);
  }

  /** The index that has a name or an alias, or null. */
  public @Nullable Index find(String name) {
    Row row = txn.get(indexKey(name));
    if (row != null) {
      return decode(namespace, row.value());
    }
    String target = targetOf(name);
    return target == null ? null : find(target);
  }

  /** Whether an index or an alias has this name. */
  public boolean isTaken(String name) {
    return txn.get(indexKey(name)) != null || txn.get(aliasKey(name)) != null;
  }

  /** Whether this very index is here: it was neither dropped nor altered. */
  public boolean has(Index index) {
    Row row = txn.get(indexKey(index.name()));
    return row != null
        && row.value().getLong(row.value().position() + 1) == index.id()
        && decode(namespace, row.value()).definition().fields().size()
            == index.definition().fields().size();
  }

  /** All indexes, by name. */
  public List<Index> all() {
    return read(txn, KeyLayout.metaKey(KeyLayout.META_INDEX, namespace));
  }

  /** The indexes of all namespaces. */
  static List<Index> readAll(ReadTxn txn) {
    return read(txn, KeyLayout.metaKey(KeyLayout.META_INDEX));
  }

  private static List<Index> read(ReadTxn txn, byte[] prefix) {
    List<Index> indexes = new ArrayList<>();
    try (Cursor rows = txn.scan(prefix, KeyLayout.after(prefix))) {
      while (rows.next()) {
        indexes.add(decode(rows.key().getInt(rows.key().position() + 2), rows.value()));
      }
    }
    return indexes;
  }

  /** The name of an alias's index, or null. */
  public @Nullable String targetOf(String alias) {
    Row row = txn.get(aliasKey(alias));
    return row == null ? null : decodeAlias(row.value()).getValue();
  }

  /** Each alias, with the name of its index. */
  public SortedMap<String, String> aliases() {
    SortedMap<String, String> aliases = new TreeMap<>();
    byte[] prefix = KeyLayout.metaKey(KeyLayout.META_ALIAS, namespace);
    try (Cursor rows = txn.scan(prefix, KeyLayout.after(prefix))) {
      while (rows.next()) {
        Map.Entry<String, String> alias = decodeAlias(rows.value());
        aliases.put(alias.getKey(), alias.getValue());
      }
    }
    return aliases;
  }

  public List<String> aliasesOf(Index index) {
    return aliases().entrySet().stream()
        .filter(alias -> alias.getValue().equals(index.name()))
        .map(Map.Entry::getKey)
        .toList();
  }

  byte[] indexKey(String name) {
    return key(KeyLayout.META_INDEX, name);
  }

  byte[] aliasKey(String alias) {
    return key(KeyLayout.META_ALIAS, alias);
  }

  private byte[] key(byte kind, String name) {
    return KeyLayout.namedKey(KeyLayout.metaKey(kind, namespace), ByteStrings.bytes(name));
  }

  static byte[] encode(Index index) {
    byte[] head = IndexLayout.numbered(new byte[] {FORMAT}, index.id());
    return IndexLayout.join(List.of(head, DefinitionCodec.encode(index.definition())));
  }

  private static Index decode(int namespace, ByteBuffer value) {
    ByteBuffer row = value.slice();
    if (row.get() != FORMAT) {
      throw new IllegalStateException("format of an index: " + row.get(0));
    }
    return new Index(row.getLong(), namespace, DefinitionCodec.decode(row));
  }

  static byte[] encodeAlias(String alias, String name) {
    return IndexLayout.sized(ByteStrings.bytes(alias), ByteStrings.bytes(name));
  }

  private static Map.Entry<String, String> decodeAlias(ByteBuffer value) {
    ByteBuffer row = value.slice();
    return Map.entry(
        ByteStrings.of(IndexLayout.takeSized(row)), ByteStrings.of(KeyLayout.bytes(row)));
  }
}
