package heartwood.engine.history.diff;

import heartwood.storage.history.Varint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Where the next page of a revision's changes begins. It is valid on every node. Immutable.
 *
 * <pre>
 *   in hexadecimal:   checksum 4 │ varint 2 × number, + 1 if single │ each position: varint length │ bytes
 * </pre>
 *
 * @param number the number of the change within its revision, as in the ids of the feed
 * @param isSingle whether the pages end with that change
 * @param positions where the page begins within that change: see {@link DiffPage}
 */
public record DiffCursor(long number, boolean isSingle, List<byte[]> positions) {
  /** The cursor that requests the first page, and that follows the last. */
  public static final String NONE = "0";

  private static final int MAX_LENGTH = 16 << 10;

  /** Returns null unless the text is a cursor of this revision. */
  public static @Nullable DiffCursor tryDecode(String text, long revision) {
    if (text.equals(NONE)) {
      return new DiffCursor(1, false, List.of());
    } else if (text.length() > MAX_LENGTH) {
      return null;
    }
    try {
      ByteBuffer source = ByteBuffer.wrap(HexFormat.of().parseHex(text));
      source.getInt();
      long head = Varint.get(source);
      List<byte[]> positions = new ArrayList<>();
      while (source.hasRemaining()) {
        byte[] position = new byte[Math.floorMod(Varint.get(source), MAX_LENGTH)];
        source.get(position);
        positions.add(position);
      }
      DiffCursor cursor = new DiffCursor(head / 2, head % 2 == 1, positions);
      return cursor.number > 0 && cursor.encode(revision).equals(text) ? cursor : null;
    } catch (IllegalArgumentException | IllegalStateException | BufferUnderflowException e) {
      return null;
    }
  }

  public String encode(long revision) {
    int maxBytes = positions.stream().mapToInt(each -> Varint.MAX_BYTES + each.length).sum();
    ByteBuffer target =
        ByteBuffer.allocate(Long.BYTES + Varint.MAX_BYTES + maxBytes).putLong(revision);
    Varint.put(target, 2 * number + (isSingle ? 1 : 0));
    for (byte[] position : positions) {
      Varint.put(target, position.length);
      target.put(position);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(target.flip());
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits((int) checksum.getValue())
        + hex.formatHex(target.array(), Long.BYTES, target.limit());
  }
}
