package heartwood.engine.command.data.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongDoubleTest {
  @ParameterizedTest
  @CsvSource({ // the sums are those of redis-server 7.0.15 on x86-64
    "10.5, 0.1, 10.6",
    "3, 1e-18, 3",
    "1000, 0.1, 1000.09999999999999998",
    "0.1, 0.2, 0.3",
    "0.1, -0.1, 0",
    "-1e-20, 0, 0",
    "1e20, 0.5, 100000000000000000000",
    "18446744073709551615, 1, 18446744073709551616",
    "18446744073709551616, 1, 18446744073709551616",
    "18446744073709551617, 2, 18446744073709551618",
    "123456789.123456789, 0, 123456789.12345678899873747",
    "5.0e3, 2.0e2, 5200",
    "0x10, -0X.8p1, 15",
    "0x1.8p3, 0x0p99999, 12",
  })
  void aSumHasTheDigitsOfRedis(String a, String b, String sum) {
    assertThat(text(parse(a).plus(parse(b)))).isEqualTo(sum);
  }

  @Test
  void tiesGoToTheEvenMantissa() {
    assertThat(text(parse("36893488147419103233"))).isEqualTo("36893488147419103232");
    assertThat(text(parse("36893488147419103235"))).isEqualTo("36893488147419103236");
  }

  @Test
  void numbersOutsideTheLongDoubleRangeAreRefused() {
    for (String text :
        new String[] {
          "",
          " 1",
          "1 ",
          "abc",
          "nan",
          "1e5000",
          "1e-5000",
          "0x",
          "0x.",
          "0x1p",
          "0x1p99999",
          "0x1p-99999",
          "1e",
          "--1",
          "1e999999999999"
        }) {
      assertThatThrownBy(() -> parse(text))
          .as(text)
          .isInstanceOf(CommandException.class)
          .hasMessage(Errors.NOT_A_FLOAT);
    }
  }

  @Test
  void theSmallestAndTheGreatestNumbersAreRead() {
    assertThat(parse("1.18973149535723176502e4932").isFinite()).isTrue();
    assertThat(parse("3.6451995318824746025e-4951").isFinite()).isTrue();
    assertThatThrownBy(() -> parse("1.18973149535723176e4932").plus(parse("1e4932")))
        .hasMessage(Errors.WOULD_BE_NAN_OR_INFINITY);
  }

  @Test
  void infinityIsReadButNotAdded() {
    assertThat(parse("-inf").isFinite()).isFalse();
    assertThatThrownBy(() -> parse("1").plus(parse("Infinity")))
        .hasMessage(Errors.WOULD_BE_NAN_OR_INFINITY);
  }

  @Test
  void resultsAndErrorsAreThoseOfTheDecimalArithmetic() {
    Random random = new Random(73);
    for (int i = 0; i < Integer.getInteger("floats.pairs", 2000); i++) {
      int scale = i % 400 == 0 ? 4960 : i % 40 == 0 ? 300 : 25;
      byte[] a = randomNumber(random, scale);
      byte[] b = randomNumber(random, scale);
      boolean hex = i % 16 != 1;

      String actual =
          outcome(
              () -> {
                LongDouble x = LongDouble.parse(a, hex, steps -> {}, "first");
                LongDouble y = LongDouble.parse(b, hex, steps -> {}, "second");
                String order = x.isAbove(y) + " " + y.isAbove(x);
                return order + outcome(() -> text(x.plus(y)) + text(x.plus(y).plus(x.negated())));
              });
      String expected =
          outcome(
              () -> {
                DecimalLongDouble x = DecimalLongDouble.parse(a, hex, "first");
                DecimalLongDouble y = DecimalLongDouble.parse(b, hex, "second");
                String order = x.isAbove(y) + " " + y.isAbove(x);
                return order + outcome(() -> text(x.plus(y)) + text(x.plus(y).plus(x.negated())));
              });

      assertThat(actual)
          .as("%s + %s", new String(a, UTF_8), new String(b, UTF_8))
          .isEqualTo(expected);
      double degrees = Math.scalb(random.nextDouble() - 0.5, random.nextInt(80) - 70);
      assertThat(LongDouble.of(degrees).digits()).isEqualTo(DecimalLongDouble.of(degrees).digits());
    }
  }

  /** Ordinary numbers, exact ties and their neighbours, both ends of the range, and garbage. */
  private static byte[] randomNumber(Random random, int scale) {
    int exponent = scale > 1000 ? scale - random.nextInt(60) : random.nextInt(scale);
    exponent *= random.nextBoolean() ? 1 : -1;
    int bits = (int) (exponent * 3.322) - 65;
    BigInteger tie = new BigInteger(65, random).setBit(64).setBit(0);
    String text =
        switch (random.nextInt(6)) {
          case 0 -> letters(random, "0019..eEpxX+-f", random.nextInt(7));
          case 1 ->
              List.of("inf", "INFINITY", "0", ".0e9999999999", "5.", "1e+05")
                  .get(random.nextInt(6));
          case 2 ->
              "0x"
                  + tie.toString(16)
                  + "."
                  + letters(random, "0008F", random.nextInt(3))
                  + "p"
                  + bits;
          case 3 -> {
            BigDecimal power = BigDecimal.valueOf(bits < 0 ? 0.5 : 2).pow(Math.abs(bits));
            BigDecimal exact = new BigDecimal(tie).multiply(power);
            yield exact
                .add(exact.ulp().multiply(BigDecimal.valueOf(random.nextInt(3) - 1L, 3)))
                .toString();
          }
          default ->
              letters(random, "01234567899", random.nextInt(4))
                  + "."
                  + letters(random, "00123456789", random.nextInt(scale))
                  + "e"
                  + exponent;
        };
    return (letters(random, "+--", random.nextInt(2)) + text).getBytes(UTF_8);
  }

  private static String letters(Random random, String alphabet, int count) {
    StringBuilder text = new StringBuilder();
    random.ints(count, 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
    return text.toString();
  }

  private static String outcome(Supplier<String> computation) {
    try {
      return computation.get();
    } catch (CommandException e) {
      return e.reply();
    }
  }

  private static String text(DecimalLongDouble number) {
    return new String(number.digits(), UTF_8);
  }

  private static LongDouble parse(String text) {
    return LongDouble.parse(text.getBytes(UTF_8), true, steps -> {}, Errors.NOT_A_FLOAT);
  }

  private static String text(LongDouble number) {
    return new String(number.digits(), UTF_8);
  }
}
