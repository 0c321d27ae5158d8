package heartwood.storage.snapshot;

import heartwood.raft.message.NodeId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a snapshot file. Immutable, unless the caller changes the array.
 *
 * @param node the node that staged the snapshot
 * @param index the last entry that the state includes (Raft §7)
 * @param term the term of that entry
 * @param lengthBytes the length of the file
 * @param sha256 the file's SHA-256, or at least its first 8 bytes; only those are compared with a
 *     received file
 * @deprecated use {@link heartwood.raft.message.SnapshotId}
 */
@Deprecated(since = "0.2.0")
public record SnapshotId(int node, long index, long term, long lengthBytes, byte[] sha256) {
  heartwood.raft.message.SnapshotId toRaftId() {
    if (sha256.length < Long.BYTES) {
      throw new IllegalArgumentException(
          "sha256: " + sha256.length + " bytes (expected: 8 or more)");
    }
    return new heartwood.raft.message.SnapshotId(
        new NodeId(node), index, term, lengthBytes, ByteBuffer.wrap(sha256).getLong());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SnapshotId that
        && node == that.node
        && index == that.index
        && term == that.term
        && lengthBytes == that.lengthBytes
        && Arrays.equals(sha256, that.sha256);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(sha256);
  }

  @Override
  public String toString() {
    String digest = HexFormat.of().formatHex(sha256, 0, Math.min(8, sha256.length));
    return index + "/" + term + " of n" + node + " " + lengthBytes + "B " + digest;
  }
}
