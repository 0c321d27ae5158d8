package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.users.PasswordChange;
import heartwood.server.disk.backup.Backups.Point;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Says what a backup or a segment of the log contains. Big endian. Immutable.
 *
 * <pre>
 *   only in format 2: afterDigest(8)
 *   afterIndex(8) stateBytes(8) index(8) revision(8) digest(8) completeMillis(8)
 *   password change(8) origin, a space, the password's hash
 * </pre>
 *
 * @param afterIndex the entries follow this one, which is the last that the state includes
 * @param stateBytes the size of the state's file; 0 in a segment, which has only entries
 * @param end what the node had after the last entry
 * @param afterDigest the digest of the state that a segment continues. Only present if the archiver
 *     has proved that, which release 0.2.0 did not
 */
record Manifest(long afterIndex, long stateBytes, Point end, OptionalLong afterDigest) {
  /** The incarnation and the id of a cluster. */
  static final String ORIGIN = "i[0-9a-f]{8}-[0-9a-f]{16}";

  private static final int NUMBERS_BYTES = 7 * Long.BYTES;

  Manifest(long afterIndex, long stateBytes, Point end) {
    this(afterIndex, stateBytes, end, OptionalLong.empty());
  }

  /** The version of the {@link BackupFormat} that this manifest needs. */
  int format() {
    return afterDigest.isPresent() ? BackupFormat.VERSION : BackupFormat.FIRST_VERSION;
  }

  long incarnation() {
    return Long.parseLong(end.origin().substring(1, 9), 16);
  }

  long clusterId() {
    return Long.parseUnsignedLong(end.origin().substring(10), 16);
  }

  byte[] encode() {
    byte[] texts = (end.origin() + " " + end.password().requirepass()).getBytes(US_ASCII);
    ByteBuffer bytes =
        ByteBuffer.allocate(
            (afterDigest.isPresent() ? Long.BYTES : 0) + NUMBERS_BYTES + texts.length);
    afterDigest.ifPresent(bytes::putLong);
    bytes.putLong(afterIndex).putLong(stateBytes).putLong(end.index()).putLong(end.revision());
    bytes.putLong(end.digest()).putLong(end.completeMillis()).putLong(end.password().number());
    return bytes.put(texts).array();
  }

  static Manifest decode(int format, byte[] encoded) {
    ByteBuffer bytes = ByteBuffer.wrap(encoded);
    OptionalLong afterDigest =
        format == BackupFormat.FIRST_VERSION
            ? OptionalLong.empty()
            : OptionalLong.of(bytes.getLong());
    int offset = bytes.position() + NUMBERS_BYTES;
    String[] texts = new String(encoded, offset, encoded.length - offset, US_ASCII).split(" ", 2);
    return new Manifest(
        bytes.getLong(),
        bytes.getLong(),
        new Point(
            texts[0],
            bytes.getLong(),
            bytes.getLong(),
            bytes.getLong(),
            bytes.getLong(),
            new PasswordChange(bytes.getLong(), 0, 0, texts[1])),
        afterDigest);
  }
}
