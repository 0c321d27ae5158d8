package heartwood.engine.command;

import java.nio.ByteBuffer;

/** Makes payloads for RESTORE without the writer of the module {@code rdb}. Stateless. */
public final class Payloads {
  private Payloads() {}

  /** Appends Redis' CRC-64 to a value and its version. */
  public static byte[] withChecksum(byte[] bytes) {
    long crc = 0;
    for (byte each : bytes) {
      crc ^= each & 0xff;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : 0x95ac9329ac4bc9b5L);
      }
    }
    return ByteBuffer.allocate(bytes.length + 8).put(bytes).putLong(Long.reverseBytes(crc)).array();
  }
}
