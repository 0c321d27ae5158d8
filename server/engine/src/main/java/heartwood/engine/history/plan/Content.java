package heartwood.engine.history.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.keyspace.KeyEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What one part of a key holds. Where a content is null, the part is absent. Immutable.
 *
 * @param kind what replies call the part, such as {@code field}
 * @param data the value as commands show it
 * @param expiry a field's own expiry, or {@link KeyEntry#NO_EXPIRY}
 * @param revision a revision at which the key had this content, or {@link #COMPUTED}
 * @param isSummary whether the data only sums the part up, as the length of a list does
 */
public record Content(
    String kind,
    ByteBuffer name,
    List<ByteBuffer> data,
    long expiry,
    long revision,
    boolean isSummary) {
  /** The revision of a content that the key has never had. */
  public static final long COMPUTED = 0;

  static final ByteBuffer NO_NAME = ByteBuffer.allocate(0);

  private static final int OVERHEAD_BYTES = 400;

  /** A part without a name, whose data is one number. */
  static Content ofNumber(String kind, long number, long revision, boolean isSummary) {
    return new Content(
        kind, NO_NAME, List.of(bytesOf(number)), KeyEntry.NO_EXPIRY, revision, isSummary);
  }

  static ByteBuffer bytesOf(Object text) {
    return ByteBuffer.wrap(text.toString().getBytes(US_ASCII));
  }

  /** Whether both are certainly equal. Equal summaries prove that only within one revision. */
  static boolean isSame(@Nullable Content left, @Nullable Content right) {
    if (left == null || right == null) {
      return left == null && right == null;
    }
    return left.expiry == right.expiry
        && left.hasDataOf(right)
        && (left.revision == right.revision || !(left.isSummary || right.isSummary));
  }

  /** The content, or null if its own expiry has passed. */
  static @Nullable Content alive(@Nullable Content content, LongPredicate hasPassed) {
    return content == null || hasPassed.test(content.expiry) ? null : content;
  }

  boolean hasDataOf(Content other) {
    return kind.equals(other.kind) && data.equals(other.data);
  }

  /** The first element of the data, which must be short. */
  String text() {
    return US_ASCII.decode(data.get(0).duplicate()).toString();
  }

  Content withText(Object text) {
    return new Content(kind, name, List.of(bytesOf(text)), expiry, COMPUTED, false);
  }

  Content withExpiry(long otherExpiry) {
    return new Content(kind, name, data, otherExpiry, COMPUTED, false);
  }

  /** About the memory that a fold needs to keep it. */
  long heapBytes() {
    return OVERHEAD_BYTES
        + 3L * name.remaining()
        + data.stream().mapToLong(ByteBuffer::remaining).sum();
  }
}
