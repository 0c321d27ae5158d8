package heartwood.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;

/**
 * A value in one encoding, spelled out byte by byte without the module's writer.
 *
 * @param hex the type and the value
 */
record Sample(String name, int version, String hex, String events) {
  private static final String NODE =
      "01"
          + string(rawId(5))
          + listpack(
              "02", "01", "01", "8166", "00", // Two live entries, a deleted one, and the field f.
              "02", "00", "00", "8161", "04", // 5-0 f a
              "03", "01", "00", "8162", "04", // 6-0 is deleted.
              "00", "02", "00", "01", "8167", "8163", "06"); // 7-0 g c
  private static final String STATE = "02 0700 0500 0600 03";
  private static final String PENDING = rawId(5) + time(50) + "02";
  private static final String OWNED = "01" + rawId(5);
  private static final String GROUP_21 =
      "01 0167 0500 01 01" + PENDING + "01 0163" + time(60) + time(55) + OWNED;
  private static final String IDEMPOTENCE = "10 20 01 0170 01 0169 0500 01 00";
  private static final String ENTRIES = "STREAM; 5-0 f a; 7-0 g c; ";
  private static final String EVENTS_21 =
      ENTRIES + "state 7-0 3 6-0; group g 5-0 1; pending 5-0 50 2; consumer c 60 55; owned 5-0";

  static final List<Sample> ALL =
      List.of(
          new Sample("empty string", 1, "00 00", "STRING; "),
          new Sample("14-bit length", 1, "00 4001 61", "STRING; a"),
          new Sample("32-bit length", 1, "00 8000000001 61", "STRING; a"),
          new Sample("64-bit length", 8, "00 810000000000000001 61", "STRING; a"),
          new Sample("8-bit integer", 1, "00 c0ff", "STRING; -1"),
          new Sample("16-bit integer", 1, "00 c10080", "STRING; -32768"),
          new Sample("32-bit integer", 1, "00 c2ffffff7f", "STRING; 2147483647"),
          new Sample("LZF", 1, "00 c3 08 10 016162 2001 e00200", "STRING; ababaaaaaaaaaaaa"),
          new Sample("plain list", 1, "01 02 0161 c007", "LIST; a; 7"),
          new Sample("plain set", 1, "02 02 0162 0161", "SET; b; a"),
          new Sample(
              "scores as text",
              1,
              "03 03 0161 03312e35 0162 fe 0163 ff",
              "SORTED_SET; a 1.5; b Infinity; c -Infinity"),
          new Sample("plain hash", 1, "04 01 0166 0176", "HASH; f v 0"),
          new Sample("binary scores", 8, "05 01 0161 000000000000f83f", "SORTED_SET; a 1.5"),
          new Sample(
              "zipmap",
              2,
              "09" + string("02 0166 0102 76 0000 fe0100000067 0000 ff"),
              "HASH; f v 0; g  0"),
          new Sample(
              "ziplist",
              6,
              "0a"
                  + ziplist(
                      "0161",
                      "400162",
                      "800000000163",
                      "f1",
                      "fd",
                      "fe80",
                      "c00080",
                      "f0000080",
                      "d000000080",
                      "e00000000000000080"),
              "LIST; a; b; c; 0; 12; -128; -32768; -8388608; -2147483648; -9223372036854775808"),
          new Sample("intset", 2, "0b" + string("02000000 02000000 ffff 0500"), "SET; -1; 5"),
          new Sample(
              "wide intset",
              2,
              "0b" + string("08000000 01000000 0000000001000000"),
              "SET; 4294967296"),
          new Sample(
              "sorted ziplist",
              2,
              "0c" + ziplist("0161", "f3", "0162", "03696e66"),
              "SORTED_SET; a 2.0; b Infinity"),
          new Sample("hash ziplist", 4, "0d" + ziplist("0166", "f2"), "HASH; f 1 0"),
          new Sample("quicklist", 7, "0e 02" + ziplist("0161") + ziplist("0162"), "LIST; a; b"),
          new Sample(
              "first stream",
              9,
              "0f" + NODE + "02 0700 01 0167 0500 01" + PENDING + "01 0163" + time(60) + OWNED,
              ENTRIES
                  + "state 7-0 2 0-0; group g 5-0 1; pending 5-0 50 2; consumer c 60 60; owned 5-0"),
          new Sample("hash listpack", 10, "10" + listpack("8166", "8176"), "HASH; f v 0"),
          new Sample(
              "sorted listpack", 10, "11" + listpack("8161", "8431652d33"), "SORTED_SET; a 0.001"),
          new Sample(
              "second quicklist",
              10,
              "12 02 01 0161 02"
                  + listpack(
                      "7f",
                      "d000",
                      "e00162",
                      "f00100000063",
                      "f10080",
                      "f2000080",
                      "f300000080",
                      "f40000000000000080"),
              "LIST; a; 127; -4096; b; c; -32768; -8388608; -2147483648; -9223372036854775808"),
          new Sample(
              "second stream",
              10,
              "13" + NODE + STATE + "01 0167 0000 81ffffffffffffffff 00 00",
              ENTRIES + "state 7-0 3 6-0; group g 0-0 -1"),
          new Sample("set listpack", 11, "14" + listpack("8162", "8161"), "SET; b; a"),
          new Sample("third stream", 11, "15" + NODE + STATE + GROUP_21, EVENTS_21),
          new Sample("early field expiry", 12, "16 01 09 0166 0176", "HASH; f v 9"),
          new Sample(
              "early expiry listpack", 12, "17" + listpack("8166", "8176", "09"), "HASH; f v 9"),
          new Sample(
              "field expiry",
              12,
              "18" + time(100) + "02 03 0166 0176 00 0167 0177",
              "HASH; f v 102; g w 0"),
          new Sample(
              "expiry listpack",
              12,
              "19" + time(9) + listpack("8166", "8176", "09", "8167", "8177", "00"),
              "HASH; f v 9; g w 0"),
          new Sample("fourth stream", 13, "1a" + NODE + STATE + GROUP_21 + IDEMPOTENCE, EVENTS_21),
          new Sample(
              "fifth stream",
              14,
              "1b" + NODE + STATE + "01 0167 0500 01 01" + PENDING + "00" + OWNED + IDEMPOTENCE,
              ENTRIES + "state 7-0 3 6-0; group g 5-0 1; pending 5-0 50 2; released 5-0"),
          new Sample(
              "template listpack",
              15,
              "1d 00" + listpack("8166", "8167") + listpack("07", "8176", "09"),
              "HASH; f v 0; g 9 0"),
          new Sample(
              "template listpack with plain names",
              15,
              "1d 01 01 0166" + listpack("07", "8176"),
              "HASH; f v 0"),
          new Sample("template array", 15, "1f 01 02 0166 0167 0176 c009", "HASH; f v 0; g 9 0"),
          new Sample(
              "template array with packed names",
              15,
              "1f 00" + listpack("8166") + "0176",
              "HASH; f v 0"),
          new Sample(
              "Valkey's field expiry",
              80,
              "16 02 0166 0176" + time(9) + "0167 0177" + time(-1),
              "HASH; f v 9; g w 0"),
          new Sample("JSON as text", 10, "07 8145e25238df912c03 05 03 5b315d 00", "JSON; [1]"),
          new Sample(
              "JSON as CBOR",
              14,
              "07 8145e25238df912c04 05" + string("a2 6161 82 20f6 6162 d855 44 0000c03f") + "00",
              "JSON; {\"a\":[-1,null],\"b\":[150000e-5]}"));

  byte[] payload() {
    return payload(bytes(hex), version);
  }

  /** A file with this value under the key k. */
  byte[] file() {
    return file(version, hex.substring(0, 2) + "016b" + hex.substring(2));
  }

  static byte[] payload(byte[] body, int version) {
    return bytes(withChecksum(HexFormat.of().formatHex(body) + "%02x00".formatted(version)));
  }

  static byte[] file(int version, String records) {
    String header =
        version >= 80 ? "VALKEY%03d".formatted(version) : "REDIS%04d".formatted(version);
    String hex = HexFormat.of().formatHex(header.getBytes(ISO_8859_1)) + records + "ff";
    return bytes(version < 5 ? hex : withChecksum(hex));
  }

  private static String withChecksum(String hex) {
    byte[] bytes = bytes(hex);
    return hex + "%016x".formatted(Long.reverseBytes(Crc64.update(0, bytes, 0, bytes.length)));
  }

  static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  static String string(String hex) {
    return "%04x".formatted(0x4000 | bytes(hex).length) + hex;
  }

  static String listpack(String... elements) {
    StringBuilder hex = new StringBuilder();
    for (String element : elements) {
      hex.append(element).append("%02x".formatted(element.length() / 2));
    }
    return string("%02x000000 %02x00 %s ff".formatted(hex.length() / 2 + 7, elements.length, hex));
  }

  private static String ziplist(String... elements) {
    StringBuilder hex = new StringBuilder();
    int previous = 0;
    for (String element : elements) {
      hex.append("%02x".formatted(previous)).append(element);
      previous = 1 + element.length() / 2;
    }
    int length = hex.length() / 2 + 11;
    return string(
        "%02x000000 %02x000000 %02x00 %s ff"
            .formatted(length, length - 1 - previous, elements.length, hex));
  }

  static String time(long millis) {
    return "%016x".formatted(Long.reverseBytes(millis));
  }

  static String rawId(long millis) {
    return "%016x%016x".formatted(millis, 0);
  }

  @Override
  public String toString() {
    return name;
  }
}
