package heartwood.engine.keyspace;

import java.nio.ByteBuffer;

/**
 * The oldest revision of a key, or of an object, that can be read. Its older history is gone.
 * Immutable.
 *
 * <pre>
 *   43 │ metadata key, or 03 │ object id 8   →   format 1 (1 byte) │ reason 1 │ revision 8 │
 *                                                 its stamp 8 │ purged revision 8
 * </pre>
 *
 * <p>While floors exist, a historical read costs one more lookup for each key, and a historical
 * DBSIZE scans the keys.
 *
 * @param reason why the floor was raised
 * @param revision the first one that can be read
 * @param purgedRevision how far a purge has raised the floor, or 0. The history below it must leave
 *     the disk soon
 */
public record Floor(FloorReason reason, long revision, long stampMillis, long purgedRevision) {
  private static final byte FORMAT = 1;

  /** A floor that is not stored. */
  public Floor(FloorReason reason, long revision, long stampMillis) {
    this(reason, revision, stampMillis, 0);
  }

  public static Floor of(ByteBuffer row) {
    int position = row.position();
    if (row.get(position) != FORMAT) {
      throw new IllegalStateException("format of a floor's row: " + row.get(position));
    }
    return new Floor(
        FloorReason.of(row.get(position + 1)),
        row.getLong(position + 2),
        row.getLong(position + 10),
        row.getLong(position + 18));
  }

  byte[] encode() {
    byte[] row = new byte[26];
    row[0] = FORMAT;
    row[1] = reason.code();
    KeyLayout.putLong(row, 2, revision);
    KeyLayout.putLong(row, 10, stampMillis);
    KeyLayout.putLong(row, 18, purgedRevision);
    return row;
  }
}
