package heartwood.rdb;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of FUNCTION DUMP and FUNCTION RESTORE. Stateless.
 *
 * <pre>
 *   for each library: F5 │ its source code as a string;   then the footer of a {@link DumpPayload}
 * </pre>
 */
public final class FunctionPayload {
  private FunctionPayload() {}

  /** A payload with the source code of each library. */
  public static byte[] encode(List<byte[]> libraries) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbWriter writer = RdbWriter.ofPayload(bytes, RdbFormat.PORTABLE);
    libraries.forEach(writer::function);
    writer.finish();
    return bytes.toByteArray();
  }

  /** The source code of each library in a payload. */
  public static List<byte[]> decode(DumpPayload payload, MemoryLimit memory) throws RdbException {
    RdbInput input = payload.body(memory);
    List<byte[]> libraries = new ArrayList<>();
    while (!input.isAtEnd()) {
      long offset = input.offset();
      int code = input.unsignedByte();
      if (code == Codes.FUNCTION_PRE_GA) {
        throw preReleaseFormat(offset);
      }
      if (code != Codes.FUNCTION) {
        throw new RdbException(
            RdbException.Kind.DAMAGED, "the type " + code + " is not a function", offset);
      }
      libraries.add(input.string());
    }
    return libraries;
  }

  static RdbException preReleaseFormat(long offset) {
    return UnsupportedData.failure("a function from a release candidate of Redis 7.0", offset);
  }
}
