package heartwood.storage.version;

import static heartwood.testsupport.Texts.remaining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Applied;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes rows of text, and reads them as {@code key=value@revision}. Stateless. */
final class RowText {
  static final byte[] UNBOUNDED = new byte[0];

  private RowText() {}

  static void put(Store store, long revision, String... keysAndValues) {
    try (WriteTxn txn = store.write(revision)) {
      for (int i = 0; i < keysAndValues.length; i += 2) {
        txn.put(key(keysAndValues[i]), bytes(keysAndValues[i + 1]));
      }
      txn.commit();
    }
  }

  /** Ends entry {@code index} of term 1 with the present revision and digest. */
  static void applied(VersionedStore store, long index) {
    long revision;
    try (StoreSnapshot snapshot = store.snapshot()) {
      revision = snapshot.revision();
    }
    store.applied(
        new Applied(index, 1, revision, index * 10, store.digest(), new byte[] {1, 2, 3}));
  }

  static @Nullable String get(ReadTxn txn, String key) {
    Row row = txn.get(key(key));
    return row == null ? null : text(row.value()) + "@" + row.born();
  }

  static List<String> rows(ReadTxn txn) {
    return walk(txn.scan(UNBOUNDED, UNBOUNDED));
  }

  static List<String> reversed(ReadTxn txn) {
    return walk(txn.scanReverse(UNBOUNDED, UNBOUNDED));
  }

  static List<String> scan(ReadTxn txn, String from, String to) {
    return walk(txn.scan(bound(from), bound(to)));
  }

  static List<String> scanReverse(ReadTxn txn, String from, String to) {
    return walk(txn.scanReverse(bound(from), bound(to)));
  }

  static List<String> walk(Cursor cursor) {
    List<String> rows = new ArrayList<>();
    try (cursor) {
      while (cursor.next()) {
        rows.add(keyText(cursor.key()) + "=" + text(cursor.value()) + "@" + cursor.born());
      }
      assertThat(cursor.next()).isFalse();
    }
    return rows;
  }

  /** Ends with a byte that no text here contains, so that no key is a prefix of another. */
  static byte[] key(String text) {
    return bytes(text + "\0");
  }

  private static byte[] bound(String text) {
    return text.isEmpty() ? UNBOUNDED : key(text);
  }

  static String keyText(ByteBuffer key) {
    return text(key.slice(key.position(), key.remaining() - 1));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static String text(ByteBuffer buffer) {
    return new String(remaining(buffer), StandardCharsets.ISO_8859_1);
  }
}
