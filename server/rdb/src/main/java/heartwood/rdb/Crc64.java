package heartwood.rdb;

/** Redis' checksum: CRC-64 with the Jones polynomial, reflected, starting at 0. Stateless. */
public final class Crc64 {
  private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

  /** Slicing-by-8: part n has the checksum of each byte that n zero bytes follow. */
  private static final long[] TABLE = new long[8 * 256];

  static {
    for (int i = 0; i < TABLE.length; i++) {
      long crc = i < 256 ? i : TABLE[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : POLYNOMIAL);
      }
      TABLE[i] = crc;
    }
  }

  private Crc64() {}

  public static long update(long before, byte[] bytes, int from, int to) {
    long crc = before;
    int i = from;
    for (; i <= to - 8; i += 8) {
      int low = (int) crc;
      int high = (int) (crc >>> 32);
      crc =
          TABLE[0x700 + ((low ^ bytes[i]) & 0xff)]
              ^ TABLE[0x600 + (((low >> 8) ^ bytes[i + 1]) & 0xff)]
              ^ TABLE[0x500 + (((low >> 16) ^ bytes[i + 2]) & 0xff)]
              ^ TABLE[0x400 + (((low >> 24) ^ bytes[i + 3]) & 0xff)]
              ^ TABLE[0x300 + ((high ^ bytes[i + 4]) & 0xff)]
              ^ TABLE[0x200 + (((high >> 8) ^ bytes[i + 5]) & 0xff)]
              ^ TABLE[0x100 + (((high >> 16) ^ bytes[i + 6]) & 0xff)]
              ^ TABLE[((high >> 24) ^ bytes[i + 7]) & 0xff];
    }
    for (; i < to; i++) {
      crc = TABLE[(int) (crc ^ bytes[i]) & 0xff] ^ (crc >>> 8);
    }
    return crc;
  }
}
