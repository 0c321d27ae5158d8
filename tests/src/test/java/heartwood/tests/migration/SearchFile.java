package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;

/** Builds an RDB file with the module data of RediSearch. Confined to one thread. */
final class SearchFile {
  private final ByteBuffer bytes = ByteBuffer.allocate(1 << 16).put("REDIS0012".getBytes(UTF_8));

  /** Each word is an item: an integer, a number with a point, or a string. {@code ''} is empty. */
  SearchFile module(String type, int encoding, String items) {
    byte[] name = Base64.getUrlDecoder().decode(type + "AAA");
    bytes.put((byte) 0xf7).put((byte) 0x81).putLong(ByteBuffer.wrap(name).getLong() | encoding);
    for (String item : ("1 " + items).strip().split("\\s+", -1)) {
      if (item.matches("-?\\d+")) {
        bytes.put((byte) 2).put((byte) 0x81).putLong(Long.parseLong(item));
      } else if (item.matches("\\d+\\.\\d+")) {
        long bits = Double.doubleToLongBits(Double.parseDouble(item));
        bytes.put((byte) 4).putLong(Long.reverseBytes(bits));
      } else {
        byte[] string = (item.replace("''", "") + "\0").getBytes(UTF_8);
        bytes.put((byte) 5).put((byte) string.length).put(string);
      }
    }
    bytes.put((byte) 0);
    return this;
  }

  /** Ends the file with the hash {@code u:1}, whose field {@code n} is 7. */
  Path writeTo(Path directory) throws IOException {
    bytes.put("\4\3u:1\1\1n\0017\377".getBytes(ISO_8859_1)).putLong(0);
    return Files.write(
        directory.resolve("search.rdb"), Arrays.copyOf(bytes.array(), bytes.position()));
  }
}
