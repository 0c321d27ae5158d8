package heartwood.engine.search.schema;

import heartwood.storage.history.Varint;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An indexed document as bytes, without its vectors: a VECTOR field that is present decodes to an
 * empty list. Decoding leaves the buffer's position unchanged. Stateless.
 *
 * <pre>
 *   for each field   varint: 0 if it is missing, otherwise 1 + length │ its {@link ValuesCodec values}
 * </pre>
 */
public final class DocumentCodec {
  private static final byte[] NOTHING = {};

  private DocumentCodec() {}

  public static byte[] encode(IndexDefinition definition, Document document) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteBuffer head = ByteBuffer.allocate(Varint.MAX_BYTES);
    for (Field field : definition.fields()) {
      FieldValues values = document.values(field);
      byte[] encoded =
          values == null || field.type() == FieldType.VECTOR ? NOTHING : ValuesCodec.encode(values);
      Varint.put(head.clear(), values == null ? 0 : 1L + encoded.length);
      out.write(head.array(), 0, head.position());
      out.writeBytes(encoded);
    }
    return out.toByteArray();
  }

  /** Copies the bytes. The document decodes each field when it is first used. */
  public static Document decode(IndexDefinition definition, ByteBuffer encoded) {
    byte[] bytes = copy(encoded, encoded.position(), encoded.remaining());
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int[] offsets = new int[definition.fields().size()];
    int[] lengths = new int[offsets.length];
    for (int i = 0; i < offsets.length; i++) {
      lengths[i] = skip(in);
      offsets[i] = in.position() - lengths[i];
    }
    return Document.decodedOnDemand(
        offsets.length,
        field -> {
          int length = lengths[field.position()];
          return length < 0
              ? null
              : ValuesCodec.decode(field, bytes, offsets[field.position()], length);
        });
  }

  /** Decodes only one field. Null if it is missing. */
  public static @Nullable FieldValues decodeField(Field field, ByteBuffer encoded) {
    ByteBuffer in = encoded.duplicate();
    for (int i = 0; i < field.position(); i++) {
      skip(in);
    }
    int length = skip(in);
    return length < 0
        ? null
        : ValuesCodec.decode(field, copy(in, in.position() - length, length), 0, length);
  }

  private static byte[] copy(ByteBuffer source, int offset, int length) {
    byte[] bytes = new byte[length];
    source.get(offset, bytes);
    return bytes;
  }

  /** Moves past a field. Returns the length of its values, or -1 if it is missing. */
  private static int skip(ByteBuffer in) {
    // A document that is older than an FT.ALTER ends before the new fields.
    int length = in.hasRemaining() ? (int) Varint.get(in) - 1 : -1;
    in.position(in.position() + Math.max(0, length));
    return length;
  }
}
