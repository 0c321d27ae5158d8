package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.DocumentCodec;
import heartwood.engine.search.schema.Documents;
import heartwood.engine.search.schema.Field;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * What a REWIND would mean for the indexes. It only reads, so it works on a snapshot too.
 * Stateless.
 */
final class RewindEffects implements KeyIndexes {
  static final KeyIndexes READER = new RewindEffects();

  private RewindEffects() {}

  @Override
  public long bytesToRewind(Keyspace present, Keyspace then, KeyEntry was) {
    return bytesOf(Catalog.of(present).all(), present, then, was);
  }

  /** The same for indexes that are known already. */
  static long bytesOf(List<Index> indexes, Keyspace present, Keyspace then, KeyEntry was) {
    long bytes = 0;
    for (Index index : indexes) {
      if (index.definition().covers(was.key)) {
        bytes += bytesOf(index, then, was) + bytesOf(index, present, present.find(was.key));
      }
    }
    return bytes;
  }

  private static long bytesOf(Index index, Keyspace moment, KeyEntry entry) {
    RowMeter reading = new RowMeter(moment);
    Document document = Documents.extract(index.definition(), moment, entry);
    if (document == null) {
      return 0;
    }
    long bytes = (2 + reading.rows()) * ROW_BYTES + 2L * entry.key.length;
    if (document.failure() == null) {
      bytes += DocumentCodec.encode(index.definition(), document).length;
      for (Map.Entry<byte[], byte[]> row :
          new Postings(moment, index, 0).wanted(document, index.definition().fields()).entrySet()) {
        bytes += ROW_BYTES + row.getKey().length + row.getValue().length;
      }
      for (Field field : index.definition().fields()) {
        bytes += document.vectors(field).stream().mapToLong(vector -> vector.length).sum();
      }
    }
    return bytes;
  }

  @Override
  public List<byte[]> lost(Keyspace present, Keyspace then, Keyspace until) {
    return Catalog.of(then).all().stream()
        .map(Index::name)
        .filter(name -> !Catalog.of(until).isTaken(name) && !Catalog.of(present).isTaken(name))
        .map(name -> name.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }
}
