package heartwood.engine.types.json.text;

import static heartwood.testsupport.Texts.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.types.json.RandomJsonText;
import heartwood.engine.types.json.text.JsonPrinter.Layout;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.rdb.FloatType;
import heartwood.resp.DoubleText;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTextTest {
  private static final int SEEDS = Integer.getInteger("json.seeds", 2000);

  private final Random random = new Random(1);

  @Test
  void printingAndParsingKeepAValueWithAnyWhiteSpace() {
    Layout spacious = new Layout(utf8("\t"), utf8("\r\n"), utf8(" "));
    for (int i = 0; i < SEEDS; i++) {
      String text = RandomJsonText.text(new RandomJsonText(random).value(4));
      JsonPrinter printer = new JsonPrinter(JsonMeter.NONE, spacious);

      parse(text).emit(printer);

      assertThat(reprinted(new String(printer.toArray(), UTF_8))).isEqualTo(text);
    }
  }

  @Test
  void stringsKeepAllCharactersWithAndWithoutEscapes() {
    for (int i = 0; i < SEEDS; i++) {
      int bound = 1 << (5 + i % 17);
      int[] codePoints = random.ints(8, 0, bound).filter(Utf8::isScalar).toArray();
      String string = new String(codePoints, 0, codePoints.length);
      String escaped =
          string.chars().mapToObj("\\u%04X"::formatted).collect(joining("", "\"", "\""));

      assertThat(parse(escaped).asString()).isEqualTo(utf8(string));
      assertThat(parse(reprinted(escaped)).asString()).isEqualTo(utf8(string));
    }
  }

  @Test
  void validUtf8IsWhatJavaDecodesWithoutLoss() {
    int[] edges = {
      0x41, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xe0, 0xed, 0xf0, 0xf4, 0xf5
    };
    for (int i = 0; i < 20 * SEEDS; i++) {
      byte[] bytes = new byte[1 + i % 4];
      for (int k = 0; k < bytes.length; k++) {
        bytes[k] = (byte) edges[random.nextInt(edges.length)];
      }

      assertThat(Utf8.isValid(bytes, 0, bytes.length))
          .isEqualTo(Arrays.equals(utf8(new String(bytes, UTF_8)), bytes));
    }
  }

  @Test
  void doublesHaveTheDigitsThatTheDefinitionGives() {
    for (int i = 0; i < SEEDS; i++) {
      double any =
          Double.longBitsToDouble(random.nextLong(1, 0x7ffL << 52) >> (i % 9 == 0 ? i : 0));
      double brief = Double.parseDouble(random.nextInt(1000) + "e" + (random.nextInt(600) - 300));
      for (double value : new double[] {any, brief, random.nextDouble(), random.nextFloat()}) {
        String text = reprinted(Double.toString(value));

        assertThat(new BigDecimal(text)).isEqualByComparingTo(DoubleText.of(value, false));
      }
    }
  }

  @Test
  void powersOfTwoReadBack() {
    for (double value = Double.MIN_VALUE; Double.isFinite(value); value *= 2) {
      assertThat(Double.parseDouble(reprinted(Double.toString(value)))).isEqualTo(value);
    }
  }

  @Test
  void aStreamHasTheSameTextInSmallParts() {
    String text = "[" + "{\"a\":\"\\n\"},".repeat(20_000) + "1]";
    ByteArrayOutputStream parts = new ByteArrayOutputStream();

    JsonPrinter.stream(
        parse(text),
        JsonMeter.NONE,
        part -> {
          assertThat(part.remaining()).isLessThan(64 << 10);
          parts.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
        });

    assertThat(parts.toString(UTF_8)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "->",
      textBlock =
          """
          -0                            -> -0.0
          1E2                           -> 100.0
          6.40                          -> 6.4
          1e15                          -> 1000000000000000.0
          1e16                          -> 1e16
          1e23                          -> 1e23
          0.00001                       -> 0.00001
          0.0000015                     -> 1.5e-6
          1e-999                        -> 0.0
          4.9e-324                      -> 5e-324
          1.7976931348623157e+308       -> 1.7976931348623157e308
          5.6843418860808015e-14        -> 5.684341886080802e-14
          -9223372036854775808          -> -9223372036854775808
          -9223372036854775809          -> -9.223372036854776e18
          18446744073709551615          -> 18446744073709551615
          18446744073709551616          -> 1.8446744073709552e19
          -18446744073709551615         -> -1.8446744073709552e19
          "\\/\\u0008\\u001F\\u00e9"    -> "/\\b\\u001fé"
          { "a":1, "b":2, "a":3 }       -> {"a":3,"b":2}
          """)
  void textIsPrintedAsRedisJsonPrintsIt(String text, String printed) {
    assertThat(reprinted(text)).isEqualTo(printed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "->",
      textBlock =
          """
          ''            -> EOF while parsing a value                -> 0
          bad           -> expected value                           -> 1
          nul           -> EOF while parsing a value                -> 3
          tree          -> expected ident                           -> 3
          1 x           -> trailing characters                      -> 3
          01            -> invalid number                           -> 2
          1.e1          -> invalid number                           -> 3
          1e999         -> number out of range                      -> 5
          [1            -> EOF while parsing a list                 -> 2
          [1 2]         -> expected `,` or `]`                      -> 4
          [1,]          -> trailing comma                           -> 4
          {a:1}         -> key must be a string                     -> 2
          {"a" 1}       -> expected `:`                             -> 6
          {"a":1        -> EOF while parsing an object              -> 6
          "a\\          -> EOF while parsing a string               -> 3
          "\\x"         -> invalid escape                           -> 3
          "\\ud800"     -> unexpected end of hex escape             -> 8
          "\\udc00"     -> lone leading surrogate in hex escape     -> 7
          """)
  void anErrorHasRedisJsonsWordsAndPosition(String text, String error, int column) {
    assertThatThrownBy(() -> parse(text)).hasMessage(error + " at line 1 column " + column);
    assertThatThrownBy(() -> parse(" \n" + text)).hasMessage(error + " at line 2 column " + column);
  }

  @ParameterizedTest
  @CsvSource({
    "FP16, 3.14159, 3.14",
    "FP16, 65519, 65504",
    "FP16, -65520, -Infinity",
    "FP16, 1e-9, 0",
    "BF16, 0.123456, 0.1235",
    "BF16, 257, 256",
    "FP32, 0.1, 0.1",
    "FP32, 0.123456789, 0.12345679",
    "FP32, 1e39, Infinity",
    "FP64, 0.123456789, 0.123456789"
  })
  void aFloatTypeKeepsTheDigitsThatIdentifyANumber(FloatType type, double value, double kept) {
    assertThat(type.narrow(value)).isEqualTo(kept);
  }

  private static JsonValue parse(String text) {
    return JsonParser.literal(utf8(text), JsonMeter.NONE);
  }

  private static String reprinted(String text) {
    return new String(JsonPrinter.compact(parse(text), JsonMeter.NONE), UTF_8);
  }
}
