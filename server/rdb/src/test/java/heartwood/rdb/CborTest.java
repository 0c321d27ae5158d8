package heartwood.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Most items without a tag are examples of RFC 8949, appendix A. */
class CborTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          17                          | 23
          1903e8                      | 1000
          1bffffffffffffffff          | 18446744073709551615
          3903e7                      | -1000
          3b7fffffffffffffff          | -9223372036854775808
          f98000                      | -0e0
          f93c00                      | 1e0
          f97bff                      | 65504e0
          f90001                      | 59604644775390625e-24
          fa47c35000                  | 1e5
          fb3ff199999999999a          | 11000000000000001e-16
          f97c00                      | null
          83 f4 f5 f6                 | [false,true,null]
          65 225c0a c3bc              | "\\"\\\\\\u000aü"
          83 01 820203 80             | [1,[2,3],[]]
          a2 6161 a0 60 820203        | {"a":{},"":[2,3]}
          d840 42 01ff                | [1,255]
          d848 42 01ff                | [1,-1]
          d845 42 feff                | [65534]
          d84d 42 feff                | [-2]
          d846 44 feffffff            | [4294967294]
          d84e 44 feffffff            | [-2]
          d847 48 feffffffffffffff    | [18446744073709551614]
          d84f 48 feffffffffffffff    | [-2]
          d854 44 cd34 fffb           | [3e-1,-65504e0]
          da00010000 42 9a3e          | [3e-1]
          d855 48 9a99993e 0000c07f   | [300000e-6,null]
          d856 48 000000000000f83f    | [15e-1]
          d855 40                     | []
          """)
  void becomesText(String hex, String text) throws RdbException {
    assertThat(textOf(Sample.bytes(hex), MemoryLimit.NONE)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          01 01              | has bytes after its end
          82 01              | ends too early
          bb7fffffffffffffff | ends too early
          7bffffffffffffffff | ends too early
          a1 01 01           | has a name that is not text
          3bffffffffffffffff | has an integer of more than 64 bits
          9f ff              | has the unknown item 159
          41 00              | has the unknown item 65
          f7                 | has the unknown item 247
          c1 00              | has the unknown tag 1
          d855 43 000000     | not a whole number of elements
          d840 61 00         | not a whole number of elements
          """)
  void namesWhatIsWrong(String hex, String problem) {
    assertThatThrownBy(() -> textOf(Sample.bytes(hex), MemoryLimit.NONE))
        .isInstanceOf(RdbException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void nestingTakesMeteredMemoryAndNoStack() throws RdbException {
    int depth = 200_000;
    long[] meteredBytes = {0};

    String text =
        textOf(Sample.bytes("81".repeat(depth) + "80"), bytes -> meteredBytes[0] += bytes);

    assertThat(text).isEqualTo("[".repeat(depth + 1) + "]".repeat(depth + 1));
    assertThat(meteredBytes[0]).isGreaterThan(32L * depth);
  }

  @Test
  @Tag("long")
  void theDigitsOfAFloatIdentifyIt() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      float value = Float.intBitsToFloat(random.nextInt(0x7f800000));
      float upperHalf = Float.intBitsToFloat(Float.floatToIntBits(value) & 0xffff0000);
      double wide = Double.longBitsToDouble(random.nextLong(0x7ff0000000000000L));

      assertThat(Float.parseFloat(FloatType.FP32.text(value))).isEqualTo(value);
      assertThat(Double.parseDouble(FloatType.FP64.text(wide))).isEqualTo(wide);
      double shown = Double.parseDouble(FloatType.BF16.text(upperHalf));
      assertThat(FloatType.BF16.narrow(shown)).isEqualTo(shown);
    }
  }

  private static String textOf(byte[] cbor, MemoryLimit memory) throws RdbException {
    return new String(new Cbor(new Block(cbor, "CBOR", 0, memory), memory).toJson(), UTF_8);
  }
}
