package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.ScalarType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import org.jspecify.annotations.Nullable;

/**
 * A key at a revision. Most values are in their event, so it opens a view of the past only for the
 * others. Valid within one command.
 */
final class KeyVersion {
  /** A longer string or document is compared as a whole, and shown by its size. */
  private static final int MAX_TEXT_BYTES = 16 << 20;

  final long revision;
  final HistoryEvent event;

  private final Keyspace present;
  private final byte[] key;
  private @Nullable Keyspace view;
  private @Nullable KeyEntry entry;

  /**
   * @param revision one that can be read, and at which the key is as the event has left it
   */
  KeyVersion(Keyspace present, byte[] key, long revision, HistoryEvent event) {
    this.present = present;
    this.key = key;
    this.revision = revision;
    this.event = event;
  }

  KeyVersion absent() {
    return new KeyVersion(present, key, revision, HistoryEvent.absence(revision));
  }

  /** The same, or its absence if it has expired by a time. */
  KeyVersion at(long stampMillis) {
    return event.isThereAt(stampMillis) ? this : absent();
  }

  /** The same value with another expiry, which an undo may give it. */
  KeyVersion withExpiry(long expiry) {
    HistoryEvent renewed =
        new HistoryEvent(
            event.revision(),
            event.type(),
            event.objectId(),
            event.size(),
            expiry,
            expiry,
            event.value(),
            event.packed());
    return new KeyVersion(present, key, revision, renewed);
  }

  /** Null if it is absent. */
  @Nullable KeyType type() {
    return event.type();
  }

  @Nullable PackedElements packed() {
    return event.packed();
  }

  Keyspace view() {
    if (view == null) {
      view = present.at(revision, 0);
    }
    return view;
  }

  KeyEntry entry() {
    if (entry == null) {
      entry = type() == null ? KeyEntry.absent(key) : view().find(key);
      entry.detach();
    }
    return entry;
  }

  /** The bytes of a string or document; null for other values, and if they are too many. */
  byte @Nullable [] text() {
    if (!(type() instanceof ScalarType scalar) || event.size() > MAX_TEXT_BYTES) {
      return null;
    } else if (event.value() != null) {
      return event.value();
    }
    long mark = view().meter().collectedBytes();
    byte[] text = scalar.bytesOf(view(), entry());
    view().meter().dropCollectedSince(mark);
    present.budget().onSteps(text.length);
    return text;
  }

  /** The whole value as a summary shows it; null if it is absent. */
  byte @Nullable [] shown() {
    KeyType type = type();
    byte[] text = text();
    return type == null || text != null ? text : sizeText(type, event.size());
  }

  static byte[] sizeText(KeyType type, long size) {
    String unit = type instanceof ScalarType ? " byte" : " element";
    return (size + unit + (size == 1 ? "" : "s")).getBytes(US_ASCII);
  }
}
