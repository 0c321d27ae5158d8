package heartwood.engine.history.patch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Hash64;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys on which one patch has acted, each with its {@link KeyRecord}. Every patch rewrites one
 * row, so its versions leave the history together with those of the keys. An object of this class
 * holds only the hashes of the keys. Confined to the thread of its keyspace.
 *
 * <pre>
 *   01 │ 2C   →   revision 8 │ job 8 │ oldest revision 8 │ database 4 │ user │ client │
 *                 count 4 │ hash of a key 8 … │ end of its entry 4 … │ entry …
 * </pre>
 */
public final class PatchRecord {
  private static final byte[] ROW = KeyLayout.metaKey(KeyLayout.META_PATCH);

  /**
   * What the patch has done with one key. Immutable.
   *
   * @param base see {@link KeyPatch#base}
   * @param elements the edits of a list, as they were applied
   */
  public record Entry(long base, List<ListEdit> elements, KeyRecord record) {}

  public final long revision;

  /** The revision before the oldest write that a key's record names. */
  public final long oldestRevision;

  public final @Nullable Author author;
  final long job;
  private final int database;
  private final long[] hashes;

  /** The position of the ends in the row. */
  private final int endsOffset;

  private PatchRecord(ByteBuffer in) {
    revision = in.getLong();
    job = in.getLong();
    oldestRevision = in.getLong();
    database = in.getInt();
    String user = StateWriter.textIn(in);
    String client = StateWriter.textIn(in);
    author = user == null ? null : new Author(user, client);
    hashes = new long[in.getInt()];
    in.asLongBuffer().get(hashes);
    endsOffset = in.position() + Long.BYTES * hashes.length;
  }

  public static long hashOf(byte[] key) {
    return Hash64.hash(0, key);
  }

  /** Records a patch of the selected database. */
  static void write(Keyspace keyspace, long job, List<KeyPatch> applied) {
    NavigableMap<Long, byte[]> records = new TreeMap<>();
    for (KeyPatch each : applied) {
      StateWriter entry = new StateWriter().varint(each.base() - KeyPatch.PRESENT);
      entry.list(each.elements(), edit -> edit.encode(entry)).rest(ByteBuffer.wrap(each.record()));
      records.put(hashOf(each.key()), entry.toBytes());
    }
    long oldest =
        applied.stream()
            .mapToLong(each -> KeyRecord.decode(ByteBuffer.wrap(each.record())).oldestRevision())
            .min()
            .orElseThrow();
    Author author = keyspace.context().author();
    StateWriter out =
        new StateWriter().number(keyspace.context().revision()).number(job).number(oldest);
    out.count(keyspace.databases().selected());
    out.text(author == null ? null : author.user()).text(author == null ? null : author.client());
    out.count(records.size());
    records.keySet().forEach(out::number);
    int end = 0;
    for (byte[] record : records.values()) {
      end += record.length;
      out.count(end);
    }
    records.values().forEach(record -> out.rest(ByteBuffer.wrap(record)));
    keyspace.writer().rows().putRow(ROW, out.toBytes());
  }

  /** The last patch of any database in {@code after < r <= last} that history has; or null. */
  static @Nullable PatchRecord last(Keyspace keyspace, long after, long last) {
    long floor = Math.max(after, keyspace.history().past().horizon());
    keyspace.budget().onRow();
    Row row = last <= floor ? null : keyspace.history().past().at(last).get(ROW);
    boolean isInside = row != null && row.value().getLong(row.value().position()) > floor;
    return row != null && isInside ? new PatchRecord(row.value().slice()) : null;
  }

  boolean isOf(Keyspace keyspace) {
    return database == keyspace.databases().selected();
  }

  public boolean has(long keyHash) {
    return Arrays.binarySearch(hashes, keyHash) >= 0;
  }

  long heapBytes() {
    return (long) Long.BYTES * hashes.length;
  }

  /** The entry of a key that the patch {@link #has}. */
  public Entry entryOf(Keyspace keyspace, long keyHash) {
    ByteBuffer row =
        requireNonNull(keyspace.history().past().at(revision).get(ROW)).value().slice();
    int position = Arrays.binarySearch(hashes, keyHash);
    int from = position == 0 ? 0 : row.getInt(endsOffset + Integer.BYTES * (position - 1));
    byte[] bytes = new byte[row.getInt(endsOffset + Integer.BYTES * position) - from];
    row.get(endsOffset + Integer.BYTES * hashes.length + from, bytes);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Entry(
        Varint.get(in) + KeyPatch.PRESENT,
        StateWriter.listIn(in, () -> ListEdit.decode(in)),
        KeyRecord.decode(in));
  }
}
