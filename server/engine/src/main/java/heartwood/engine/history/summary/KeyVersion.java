package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.history.Excerpt;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.ScalarType;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import org.jspecify.annotations.Nullable;

/**
 * A key's value at a revision. A short value is in the {@link HistoryEvent} itself, so a view of
 * the past is opened only for other values. Valid within one command.
 */
final class KeyVersion {
  /** A longer string or document is compared as a whole, and shown by its size. */
  private static final int MAX_STORED_BYTES = 16 << 20;

  final long revision;
  final HistoryEvent event;

  private final Keyspace present;
  private final byte[] key;
  private @Nullable Keyspace view;
  private @Nullable KeyEntry entry;

  /**
   * @param revision a readable revision at which the key has the value of the event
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

  /** This version, or the key's absence if it has expired by the given time. */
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

  /** Null if the key is absent. */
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

  /** The longest text that is compared. Two must fit into the command budget, beside the rows. */
  static int maxTextBytes(Keyspace present) {
    return (int) (present.meter().limitBytes() / 3);
  }

  private boolean mayHaveText() {
    return type() instanceof ScalarType
        && event.size() <= Math.min(MAX_STORED_BYTES, maxTextBytes(present));
  }

  /** The bytes of a string or JSON document. Null for other types, and if it is too long. */
  byte @Nullable [] text() {
    if (!(type() instanceof ScalarType scalar) || !mayHaveText()) {
      return null;
    } else if (event.value() != null) {
      return event.value();
    }
    byte[] text;
    if (scalar instanceof TreeType trees) {
      Excerpt excerpt = trees.textOf(view(), entry(), maxTextBytes(present));
      text = excerpt.isCut() ? null : excerpt.start();
    } else {
      text = scalar.bytesOf(view(), entry());
    }
    present.budget().onSteps(text == null ? 0 : text.length);
    return text;
  }

  /** Whether this is a document that may have a {@link #text}, and is stored in several rows. */
  boolean isPagedTree() {
    return type() instanceof TreeType && mayHaveText() && entry().hasElementRows();
  }

  /**
   * The value as a summary shows it: the beginning of its text, or its size as in {@code 3
   * elements}. Null if the key is absent.
   */
  byte @Nullable [] shown() {
    KeyType type = type();
    if (type instanceof TreeType trees && mayHaveText()) {
      return trees.textOf(view(), entry(), Listing.MAX_VALUE_BYTES + 1).start();
    }
    byte[] text = text();
    if (text != null) {
      return Part.shortened(text);
    }
    return type == null ? null : sizeText(type, event.size());
  }

  static byte[] sizeText(KeyType type, long size) {
    String unit = type instanceof ScalarType ? " byte" : " element";
    return (size + unit + (size == 1 ? "" : "s")).getBytes(US_ASCII);
  }
}
