package heartwood.engine.history.summary;

import heartwood.engine.keyspace.RevisionMeter;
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

  /** The objects of an entry take this much more memory than its part of the reply. */
  private static final int OBJECT_BYTES = 130;

  /**
   * @param isCut whether it has only the beginning of a name or value
   */
  public record Entry(int database, byte[] key, PartChange change, boolean isCut) {}

  private final List<Entry> entries = new ArrayList<>();
  private final RevisionMeter meter;
  private long bytes;

  /** The entries may take three quarters of the command budget. The rest is for comparing. */
  private long freeBytes;

  public Listing(RevisionMeter meter) {
    this.meter = meter;
    freeBytes = meter.limitBytes() / 4 * 3;
  }

  /** Wraps a source, so that each change that it reports is also added to this listing. */
  public ChangeSource adding(int database, ChangeSource source) {
    return (key, visitor) -> {
      boolean isComplete = source.visit(key, visitor.andThen(each -> add(database, key, each)));
      return isComplete && !isOverfull();
    };
  }

  private void add(int database, byte[] key, PartChange change) {
    PartChange shown = change.cut(MAX_VALUE_BYTES);
    long entryBytes = BYTES_PER_ENTRY + key.length + shown.textBytes();
    bytes += entryBytes;
    freeBytes -= entryBytes + OBJECT_BYTES;
    if (!isOverfull()) {
      meter.keep(entryBytes + OBJECT_BYTES);
      entries.add(new Entry(database, key, shown, shown.textBytes() < change.textBytes()));
    }
  }

  private boolean isOverfull() {
    return bytes > MAX_BYTES || freeBytes < 0;
  }

  static int lengthOf(byte @Nullable [] value) {
    return value == null ? 0 : value.length;
  }

  public boolean isFull() {
    return bytes >= PAGE_BYTES || isOverfull();
  }

  public List<Entry> entries() {
    return entries;
  }
}
