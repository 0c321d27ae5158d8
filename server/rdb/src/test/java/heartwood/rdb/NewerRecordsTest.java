package heartwood.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewerRecordsTest {
  @Test
  void everyEncodingIsReadInALaterVersion() throws RdbException {
    for (Sample known : Sample.ALL) {
      for (int version : known.version() == 80 ? new int[] {81, 255} : new int[] {16, 17, 79}) {
        Sample newer = new Sample(known.name(), version, known.hex(), known.events());

        assertThat(Events.ofFile(newer.file())).isEqualTo(Events.ofFile(known.file()));
        assertThat(Events.ofPayload(DumpPayload.downgrade(newer.payload())))
            .isEqualTo(known.events());
        assertThatThrownBy(() -> Events.ofPayload(newer.payload()))
            .hasMessageStartingWith("unknown RDB version");
      }
      assertThat(DumpPayload.downgrade(known.payload())).isEqualTo(known.payload());
    }
  }

  @Test
  void aKeyThatMustNotBeEvictedKeepsItsExpiry() throws RdbException {
    assertThat(Events.ofFile(Sample.file(17, "fc" + Sample.time(9) + "f1 00 016b 0176")))
        .isEqualTo("key 0 k 9; STRING; v");
    assertThat(DumpPayload.downgrade(payload(17, "f1 00 0176"))).isEqualTo(payload(15, "00 0176"));
  }

  @Test
  void aDowngradeRepairsNoWrongChecksum() throws RdbException {
    assertThat(DumpPayload.downgrade(Sample.bytes("00 0176 1100 0000000000000000")))
        .isEqualTo(payload(15, "00 0176"));
    assertThatThrownBy(() -> DumpPayload.downgrade(Sample.bytes("00 0176 1100 0100000000000000")))
        .hasMessageContaining("wrong checksum");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          17 | 21 | 4100 03 010203                      | a Roaring bitmap
          17 | 22 | 0900000000000000 02 0102            | a set whose members expire
          17 | 23 | 0900000000000000 02 01 0161 00 0162 | a set whose members expire
          17 | 24 | 810000000000000009                  | a GCRA rate limiter
          81 | 17 | 02 0161 01 0166 0176 0162 00        | a path hash
          """)
  void namesAndSkipsTheNewTypes(int version, String type, String value, String what)
      throws RdbException {
    assertThat(Events.ofFile(Sample.file(version, type + "016a" + value + "00 016b 0176")))
        .isEqualTo("skipped " + what + " j 9; key 0 k 0; STRING; v");
    assertThatThrownBy(() -> DumpPayload.downgrade(payload(version, type + value)))
        .hasMessageStartingWith("unsupported data: " + what);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          18 | 25 016b 00      | key "k": unknown type 37 (probably a data type or an encoding of a Redis
          82 | 18 016b 00      | key "k": unknown type 24 (probably a data type or an encoding of a Valkey
          18 | 00 016b 0176 f0 | after key "k": unknown opcode 240 (probably metadata of a Redis
          81 | f1              | unknown opcode 241 (probably metadata of a Valkey
          81 | f2 2a           | unknown opcode 242 (probably a write during
          18 | 00 016b c4      | key "k": unknown length encoding 196 (a new encoding of RDB version 18
          """)
  void anUnknownRecordNamesItsKeyAndItsLikelyFeature(int version, String records, String message) {
    assertThatThrownBy(() -> Events.ofFile(Sample.file(version, records)))
        .hasMessageStartingWith(message)
        .isInstanceOfSatisfying(
            RdbException.class, e -> assertThat(e.kind()).isEqualTo(RdbException.Kind.NEWER));
  }

  private static byte[] payload(int version, String hex) {
    return Sample.payload(Sample.bytes(hex), version);
  }
}
