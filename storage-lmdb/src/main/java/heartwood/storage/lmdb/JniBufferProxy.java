package heartwood.storage.lmdb;

import com.kenai.jffi.MemoryIO;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.ByteBufferProxy;

/**
 * Passes direct buffers to and from LMDB through JNI, so the JVM needs no {@code --add-opens}. It
 * allocates a buffer object for each key and value that is read. The binding's own proxy reuses one
 * object, but needs access to the JDK's internals. Stateless.
 */
final class JniBufferProxy extends BufferProxy<ByteBuffer> {
  private static final MemoryIO MEMORY = MemoryIO.getInstance();
  private static final ByteBuffer EMPTY = ByteBuffer.allocateDirect(0);

  /** The binding's proxy if the JVM's flags allow it, otherwise this one. */
  static BufferProxy<ByteBuffer> orFaster() {
    Module base = ByteBuffer.class.getModule();
    Module binding = BufferProxy.class.getModule();
    return UnsafeAccess.IS_ALLOWED
            && base.isOpen("java.nio", binding)
            && base.isExported("sun.nio.ch", binding)
        ? ByteBufferProxy.PROXY_OPTIMAL
        : new JniBufferProxy();
  }

  @Override
  protected ByteBuffer allocate() {
    return EMPTY; // A placeholder: out() replaces it.
  }

  @Override
  protected void deallocate(ByteBuffer buffer) {}

  @Override
  protected byte[] getBytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  @Override
  protected Comparator<ByteBuffer> getSignedComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  protected Comparator<ByteBuffer> getUnsignedComparator() {
    return Comparator.comparing(this::getBytes, Arrays::compareUnsigned);
  }

  @Override
  protected @Nullable Pointer in(ByteBuffer buffer, Pointer mdbVal) {
    return in(buffer, buffer.remaining(), mdbVal);
  }

  /** Returns null, because the caller's buffer keeps the memory alive. */
  @Override
  protected @Nullable Pointer in(ByteBuffer buffer, int bytes, Pointer mdbVal) {
    if (!buffer.isDirect()) {
      throw new ByteBufferProxy.BufferMustBeDirectException();
    }
    mdbVal.putLong(STRUCT_FIELD_OFFSET_SIZE, bytes);
    mdbVal.putLong(
        STRUCT_FIELD_OFFSET_DATA, MEMORY.getDirectBufferAddress(buffer) + buffer.position());
    return null;
  }

  @Override
  protected ByteBuffer out(ByteBuffer previous, Pointer mdbVal) {
    return MEMORY.newDirectByteBuffer(
        mdbVal.getLong(STRUCT_FIELD_OFFSET_DATA),
        Math.toIntExact(mdbVal.getLong(STRUCT_FIELD_OFFSET_SIZE)));
  }
}
