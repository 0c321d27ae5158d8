package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.storage.history.Varint;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives one part of a key a content, or removes it. Callers must not change its arrays.
 *
 * @param id the key of the part's row after the object id. It is empty for a string's value, a
 *     stream's last id, and a member of a document
 * @param names the name of a field or member, or the path in a document
 * @param source the revision at which the key had the content; 0 if it has a text, or is removed
 * @param text a content that the key has never had, as commands show it
 * @param expiry a field's own expiry beside a text
 * @param found the number that the plan has found, if clients may go on adding to it
 */
@SuppressWarnings("ArrayRecordComponent") // Edits are never compared.
public record PartEdit(
    byte[] id,
    List<byte[]> names,
    long source,
    byte @Nullable [] text,
    long expiry,
    @Nullable BigDecimal found) {

  public boolean isRemoval() {
    return source == 0 && text == null;
  }

  void encode(StateWriter out) {
    out.bytes(id).list(names, out::bytes).varint(source).flag(text != null);
    if (text != null) {
      out.bytes(text).varint(expiry).text(found == null ? null : found.toString());
    }
  }

  static PartEdit decode(ByteBuffer in) {
    byte[] id = StateWriter.bytesIn(in);
    List<byte[]> names = StateWriter.listIn(in, () -> StateWriter.bytesIn(in));
    long source = Varint.get(in);
    if (!StateWriter.flagIn(in)) {
      return new PartEdit(id, names, source, null, KeyEntry.NO_EXPIRY, null);
    }
    byte[] text = StateWriter.bytesIn(in);
    long expiry = Varint.get(in);
    String found = StateWriter.textIn(in);
    return new PartEdit(
        id, names, source, text, expiry, found == null ? null : new BigDecimal(found));
  }
}
