package heartwood.engine.history.summary;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of TIMELINE SUMMARY LIST: single changes, each with its key. Its memory is bounded. */
public final class Listing {
  /** A longer name or value is cut. */
  public static final int MAX_VALUE_BYTES = 4096;

  /** A page ends after the key with which it reaches this size. */
  private static final int PAGE_BYTES = 1 << 20;

  /** A page cannot end within a key, so the changes beyond this size are left out. */
  private static final int MAX_BYTES = 32 << 20;

  private static final int BYTES_PER_ENTRY = 150;

  /**
   * @param isCut whether it has only the beginning of a name or value
   */
  public record Entry(int database, byte[] key, PartChange change, boolean isCut) {}

  private final List<Entry> entries = new ArrayList<>();
  private long bytes;

  /** Wraps a source, so that each change that it reports is also added to this listing. */
  public ChangeSource adding(int database, ChangeSource source) {
    return (key, visitor) -> {
      boolean isComplete = source.visit(key, visitor.andThen(each -> add(database, key, each)));
      return isComplete && bytes <= MAX_BYTES;
    };
  }

  private void add(int database, byte[] key, PartChange change) {
    PartChange shown = change.cut(MAX_VALUE_BYTES);
    bytes += BYTES_PER_ENTRY + key.length + bytesOf(shown);
    if (bytes <= MAX_BYTES) {
      entries.add(new Entry(database, key, shown, bytesOf(shown) < bytesOf(change)));
    }
  }

  private static long bytesOf(PartChange change) {
    long nameBytes = change.part().names().stream().mapToLong(String::length).sum();
    return nameBytes + lengthOf(change.before()) + lengthOf(change.after());
  }

  static int lengthOf(byte @Nullable [] value) {
    return value == null ? 0 : value.length;
  }

  public boolean isFull() {
    return bytes >= PAGE_BYTES;
  }

  public List<Entry> entries() {
    return entries;
  }
}
