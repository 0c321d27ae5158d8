package heartwood.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class RdbFileTest {
  static final byte[] ALL_OPCODES =
      Sample.file(
          14,
          "fa 0161 c001 f5 0166 fe03 fb0201 f4010203"
              + ("fc" + Sample.time(1234) + "f805 00 016b 0176")
              + "fd02000000 f907 6b09 00 016c 0177"
              + "00 016d 0178");

  static final byte[] UNSUPPORTED =
      Sample.file(
          14,
          "f7 813016e5a289bef804 0201 00"
              + ("fc" + Sample.time(1234))
              + "07 016a 813016e5a289bef804 0101 0300000000 040000000000000000 050161 00"
              + "1c 0161 02 0105 00 00 0161 01 01 0100000000000000"
              + "f3 01 00000000 0201 00 00 016b 0176");

  @ParameterizedTest
  @FieldSource("heartwood.rdb.Sample#ALL")
  void readsEveryEncoding(Sample sample) throws RdbException {
    assertThat(Events.ofFile(sample.file())).isEqualTo("key 0 k 0; " + sample.events());
  }

  @Test
  void anExpiryBelongsToTheNextKeyOnly() throws RdbException {
    assertThat(Events.ofFile(ALL_OPCODES))
        .isEqualTo(
            "aux a 1; function f; key 3 k 1234; STRING; v; key 3 l 2000; STRING; w;"
                + " key 3 m 0; STRING; x");
  }

  @Test
  void namesAndSkipsUnsupportedData() throws RdbException {
    assertThat(Events.ofFile(UNSUPPORTED).split("; "))
        .containsExactly(
            "skipped data of the module type MBbloom-- - 9",
            "skipped a value of the module type MBbloom-- j 31",
            "skipped an array a 63",
            "skipped key metadata of a module k 92",
            "key 0 k 0",
            "STRING",
            "v");
  }

  @Test
  void auxiliaryDataOfRedisJsonIsIgnored() throws RdbException {
    assertThat(Events.ofFile(Sample.file(14, "f7 8145e25238df912c03 0201 050161 00"))).isEmpty();
  }

  @Test
  void hashesReferToTheTemplatesOfTheirFile() throws RdbException {
    String templates = "f2 05 02 0166 0167 f2 00 01 0168";
    String hashes = "1e 016b" + Sample.listpack("05", "8176", "09") + "20 016c 00 0177";

    assertThat(Events.ofFile(Sample.file(15, templates + hashes)))
        .isEqualTo("key 0 k 0; HASH; f v 0; g 9 0; key 0 l 0; HASH; h w 0");
    assertThatThrownBy(() -> Events.ofFile(Sample.file(15, templates + templates)))
        .hasMessageStartingWith("the template 5 occurs twice");
    assertThatThrownBy(() -> Events.ofFile(Sample.file(14, templates)))
        .hasMessageStartingWith("unknown type or opcode 242");
  }

  @Test
  void valkeyUsesTheCodeOfKeyMetadataForSlotImports() throws RdbException {
    assertThat(Events.ofFile(Sample.file(80, "f3 016a 01 0005")))
        .isEqualTo("skipped an unfinished slot migration - 9");
  }

  @Test
  void refusesEveryTruncatedFile() {
    for (int length = 0; length < ALL_OPCODES.length; length++) {
      byte[] file = Arrays.copyOf(ALL_OPCODES, length);

      assertThatThrownBy(() -> Events.ofFile(file))
          .isInstanceOfSatisfying(
              RdbException.class,
              e -> {
                assertThat(e.kind()).isEqualTo(RdbException.Kind.TRUNCATED);
                assertThat(e.offset()).isBetween(file.length - 2L, (long) file.length);
              });
    }
  }

  @Test
  void anErrorInAValueNamesItsKey() {
    assertThatThrownBy(() -> Events.ofFile(Sample.file(10, "12 026b00 01 03")))
        .hasMessage("key \"k\\x00\": unknown quicklist container 3 at offset 15");
  }

  @Test
  void refusesOtherFiles() {
    assertThatThrownBy(() -> Events.ofFile(Sample.bytes("564353 01010001 04224d18")))
        .hasMessageContainingAll("Valkey has compressed", "rdbcompression yes");
    assertThatThrownBy(() -> Events.ofFile("*1\r\n$4\r\nPING\r\n".getBytes(US_ASCII)))
        .hasMessageStartingWith("not an RDB file");
  }

  @Test
  void aChecksumMustMatchUnlessItIsZero() throws RdbException {
    byte[] file = Sample.file(10, "00 016b 0176");
    file[13]++;
    assertThatThrownBy(() -> Events.ofFile(file))
        .hasMessage("damaged: wrong checksum at offset 15");

    Arrays.fill(file, 15, 23, (byte) 0);
    assertThat(Events.ofFile(file)).isEqualTo("key 0 k 0; STRING; w");
  }
}
