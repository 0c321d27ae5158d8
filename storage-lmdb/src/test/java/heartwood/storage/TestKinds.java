package heartwood.storage;

import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Rows that begin with N have no history. Those that begin with k are listed. Those that begin with
 * P are floors: the value is a revision in eight bytes, and a longer value means a floor that is
 * not urgent. The list of changes stores a listed key's k as s.
 */
public final class TestKinds {
  public static final RowKinds KINDS =
      new RowKinds() {
        @Override
        public boolean hasPast(byte[] key) {
          return key[0] != 'N' && key[0] != 'P';
        }

        @Override
        public boolean isListed(byte[] key) {
          return key[0] == 'k';
        }

        @Override
        public byte[] shorten(byte[] key) {
          return withFirstByte(ByteBuffer.wrap(key), 's').array();
        }

        @Override
        public UnaryOperator<ByteBuffer> expander(Function<byte[], @Nullable ByteBuffer> rows) {
          return listed -> withFirstByte(listed, 'k');
        }

        @Override
        public byte rising() {
          return 'k';
        }

        @Override
        public byte floors() {
          return 'P';
        }

        @Override
        public long urgentFloorOf(ByteBuffer value) {
          return value.remaining() == 8 ? floorOf(value) : 0;
        }

        @Override
        public long floorOf(ByteBuffer value) {
          return value.getLong(value.position());
        }
      };

  private TestKinds() {}

  private static ByteBuffer withFirstByte(ByteBuffer key, char first) {
    return ByteBuffer.allocate(key.remaining()).put(key.duplicate()).put(0, (byte) first).flip();
  }
}
