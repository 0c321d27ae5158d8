package heartwood.rdb;

import heartwood.rdb.RdbException.Kind;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Function;

/**
 * A payload of DUMP whose version and checksum are right. It is a view of the caller's array.
 * Immutable.
 *
 * <pre>
 *   type 1 │ value │ version 2 │ checksum of all earlier bytes 8      little-endian
 * </pre>
 *
 * From Redis' version 15 on, the checksum may be 0: Redis omits it when it replicates a template
 * hash.
 */
public final class DumpPayload {
  private static final int FOOTER_BYTES = 10;

  private final byte[] array;
  private final int offset;
  private final int bodyBytes;
  private final Dialect dialect;
  private final boolean readsDocuments;

  private DumpPayload(
      byte[] array, int offset, int bodyBytes, Dialect dialect, boolean readsDocuments) {
    this.array = array;
    this.offset = offset;
    this.bodyBytes = bodyBytes;
    this.dialect = dialect;
    this.readsDocuments = readsDocuments;
  }

  /**
   * Checks the version and the checksum, but not the value. Logged commands call this, so it takes
   * only the versions 1 to 15 and 80.
   */
  public static DumpPayload of(byte[] array, int offset, int length) throws RdbException {
    DumpPayload payload = ofAnyVersion(array, offset, length);
    if (payload.dialect.isNewer()) {
      throw Dialect.unknownVersion(payload.version(), payload.bodyBytes);
    }
    return payload;
  }

  /**
   * Returns a payload of DUMP or FUNCTION DUMP in a version that {@link #of} takes. One of a newer
   * version is read first, and fails unless all of it is known. Any other is returned as it is.
   */
  public static byte[] downgrade(byte[] bytes) throws RdbException {
    DumpPayload payload = ofAnyVersion(bytes, 0, bytes.length);
    if (!payload.dialect.isNewer()) {
      return bytes;
    }
    if (payload.bodyBytes > 0 && NewerRecords.isEvictionFlag(bytes[0] & 0xff, payload.dialect)) {
      payload = new DumpPayload(bytes, 1, payload.bodyBytes - 1, payload.dialect, true);
    }
    payload.requireKnown();
    return payload.withVersion(
        payload.dialect.isValkey() ? Dialect.VALKEY_VERSION : Dialect.REDIS_15_VERSION);
  }

  private void requireKnown() throws RdbException {
    try {
      if (bodyBytes == 0 || (array[offset] & 0xff) == Codes.FUNCTION) {
        FunctionPayload.decode(this, MemoryLimit.NONE);
      } else {
        read(MemoryLimit.NONE, new ValueVisitor() {});
      }
    } catch (RdbException e) {
      throw e.kind() == Kind.DAMAGED || e.kind() == Kind.TRUNCATED
          ? e.inNewerVersion(version())
          : e;
    }
  }

  private byte[] withVersion(int version) {
    byte[] copy = new byte[bodyBytes + FOOTER_BYTES];
    ByteBuffer out = ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN);
    out.put(array, offset, bodyBytes).putShort((short) version);
    out.putLong(Crc64.update(0, copy, 0, out.position()));
    return copy;
  }

  private int version() {
    return (array[offset + bodyBytes] & 0xff) | (array[offset + bodyBytes + 1] & 0xff) << 8;
  }

  private static DumpPayload ofAnyVersion(byte[] array, int offset, int length)
      throws RdbException {
    if (length < FOOTER_BYTES) {
      throw new RdbException(Kind.TRUNCATED, "truncated: the payload ends", length);
    }
    int bodyBytes = length - FOOTER_BYTES;
    ByteBuffer footer =
        ByteBuffer.wrap(array, offset + bodyBytes, FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    int version = Short.toUnsignedInt(footer.getShort());
    long checksum = footer.getLong();
    // A payload does not name its server. Valkey leaves the versions below 80 to Redis.
    boolean isValkey = version >= Dialect.VALKEY_VERSION;
    boolean isOmitted = checksum == 0 && version >= Dialect.REDIS_15_VERSION && !isValkey;
    if (!isOmitted && checksum != Crc64.update(0, array, offset, offset + bodyBytes + 2)) {
      throw new RdbException(Kind.CHECKSUM, "damaged: wrong checksum", bodyBytes + 2L);
    }
    return new DumpPayload(
        array, offset, bodyBytes, Dialect.of(version, isValkey, bodyBytes), true);
  }

  /** This payload, for which a JSON document is as unsupported as any other module's value. */
  public DumpPayload withoutDocuments() {
    return new DumpPayload(array, offset, bodyBytes, dialect, false);
  }

  public boolean hasVersion15() {
    return dialect == Dialect.REDIS_15;
  }

  public ValueType type() throws RdbException {
    RdbInput input = body(MemoryLimit.NONE);
    int code = input.unsignedByte();
    if (mayBeDocument(code)) {
      requireDocumentId(input);
      return ValueType.JSON;
    }
    return typeOf(code, input);
  }

  /** Reads the value. May be called again, for example to check it first and store it then. */
  public void read(MemoryLimit memory, ValueVisitor visitor) throws RdbException {
    readByType(memory, type -> visitor);
  }

  /** Like {@link #read}, with a visitor that depends on the value's type. */
  public void readByType(MemoryLimit memory, Function<ValueType, ValueVisitor> visitors)
      throws RdbException {
    RdbInput input = body(memory);
    int code = input.unsignedByte();
    if (mayBeDocument(code)) {
      JsonEncoding.read(requireDocumentId(input), input, visitors.apply(ValueType.JSON));
    } else {
      ValueType type = typeOf(code, input);
      new ValueReader(input, dialect, new HashTemplates(input), visitors.apply(type))
          .read(type, code);
    }
    if (!input.isAtEnd()) {
      throw input.damaged("bytes after the end of the value");
    }
  }

  private boolean mayBeDocument(int code) {
    return readsDocuments && code == Codes.MODULE_2;
  }

  private static long requireDocumentId(RdbInput input) throws RdbException {
    long moduleId = input.number();
    if (!JsonEncoding.canRead(moduleId)) {
      throw UnsupportedData.failure(JsonEncoding.skipOther(moduleId, input), 0);
    }
    return moduleId;
  }

  private ValueType typeOf(int code, RdbInput input) throws RdbException {
    if (code == Codes.KEY_META && !dialect.isValkey()) {
      throw UnsupportedData.failure(UnsupportedData.skipKeyMetadata(input), 0);
    }
    if (UnsupportedData.isValue(code, dialect)) {
      throw UnsupportedData.failure(UnsupportedData.skipValue(code, dialect, input), 0);
    }
    return ValueReader.typeOf(code, dialect, input);
  }

  RdbInput body(MemoryLimit memory) {
    return new RdbInput(new ByteArrayInputStream(array, offset, bodyBytes), bodyBytes, memory);
  }
}
