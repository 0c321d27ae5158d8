package heartwood.engine.types.string;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.util.HexFormat;

/** The digest of a string, as Redis defines it: XXH3 with 64 bits, in hexadecimal. Stateless. */
final class StringDigest {
  static final int DIGITS = 16;

  private StringDigest() {}

  static String of(StringValue string) {
    HashStream64 hash = Hashing.xxh3_64().hashStream();
    for (long from = 0; from < string.length(); from += StringValue.PAGE_BYTES) {
      hash.putBytes(string.page(from));
    }
    return HexFormat.of().toHexDigits(hash.getAsLong());
  }
}
