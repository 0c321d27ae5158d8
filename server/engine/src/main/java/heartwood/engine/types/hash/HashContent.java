package heartwood.engine.types.hash;

import heartwood.engine.command.data.DocumentType;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A hash as indexes see it. An identifier is the name of a field. Valid until the next write. */
record HashContent(Keyspace keyspace, HashValue hash) implements DocumentType.Content {
  @Override
  public void visit(byte[] identifier, DocumentType.Visitor visitor) {
    ByteBuffer value = hash.get(identifier);
    if (value != null) {
      visitor.string(value);
    }
  }

  @Override
  public byte @Nullable [] shown(byte[] identifier, boolean asArray) {
    ByteBuffer value = hash.get(identifier);
    return value == null ? null : copyOf(value);
  }

  @Override
  public void forEachShown(boolean asArray, BiConsumer<byte[], byte[]> action) {
    hash.forEach((field, value) -> action.accept(field, copyOf(value)));
  }

  private byte[] copyOf(ByteBuffer value) {
    keyspace.meter().requireFree(value.remaining());
    return KeyLayout.bytes(value);
  }
}
