package heartwood.server.types.json.value;

import heartwood.server.keyspace.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where the last revision that edited a paged document has changed it. With that, a merge compares
 * two successive versions without reading all of them. Immutable.
 *
 * <pre>
 *   revision │ previous revision │ number of positions │ positions, all as varints
 * </pre>
 *
 * @param previous the revision of the edit before it, or 0
 * @param positions lead from the root to a value that contains all changes
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record LastEdit(long revision, long previous, int[] positions) {
  static final LastEdit NONE = new LastEdit(0, 0, new int[0]);

  /** Adds a change of a value. */
  LastEdit with(long editRevision, JsonValue value) {
    int[] path = new int[value.depth()];
    int level = path.length;
    for (JsonValue each = value; each != null && level > 0; each = each.parent()) {
      path[--level] = each.index();
    }
    if (editRevision != revision) {
      return new LastEdit(editRevision, revision, path);
    }
    int common = Arrays.mismatch(positions, path);
    return common < 0 ? this : new LastEdit(revision, previous, Arrays.copyOf(path, common));
  }

  void encode(Bytes out) {
    out.addVarint(revision).addVarint(previous).addVarint(positions.length);
    for (int position : positions) {
      out.addVarint(position);
    }
  }

  static LastEdit decode(ByteBuffer in) {
    LastEdit edit = new LastEdit(Varint.get(in), Varint.get(in), new int[(int) Varint.get(in)]);
    Arrays.setAll(edit.positions, each -> (int) Varint.get(in));
    return edit;
  }
}
