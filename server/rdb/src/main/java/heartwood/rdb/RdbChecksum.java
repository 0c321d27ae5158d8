package heartwood.rdb;

/** Verifies a whole file's checksum without decoding the file. Confined to one thread. */
public final class RdbChecksum {
  private long crc;

  /** Adds the next bytes of the file. The last ones are its checksum. */
  public void add(byte[] bytes) {
    crc = Crc64.update(crc, bytes, 0, bytes.length);
  }

  /** The CRC of any bytes that are followed by their own CRC is 0. */
  public boolean isRight() {
    return crc == 0;
  }
}
