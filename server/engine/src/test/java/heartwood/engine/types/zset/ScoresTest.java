package heartwood.engine.types.zset;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandException;
import heartwood.testsupport.Sizes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A library parses usual scores. Every node must get the result of the JDK, as releases did. */
class ScoresTest {
  private static final List<String> ODD =
      List.of("0e555", ".", ".e2", "9007199254740992.e-256", "-0", "1e99999999999");

  @Test
  void randomTextsHaveTheResultOfTheJdk() {
    Random random = new Random(99);
    for (int i = 0; i < Sizes.of("scores.texts", 20_000, 200_000); i++) {
      String text = i < ODD.size() ? ODD.get(i) : i % 2 == 0 ? anyText(random) : nearTie(random);

      assertThat(result(() -> Scores.requireBound(("(" + text).getBytes(UTF_8), 1, "ERR")))
          .as(text)
          .isEqualTo(
              text.matches(".*[ dx].*") ? "refused" : result(() -> Double.parseDouble(text)));
    }
  }

  @Test
  void anEmptyScoreIsRefused() {
    assertThat(result(() -> Scores.require(new byte[0], 0, "ERR"))).isEqualTo("refused");
  }

  private static String anyText(Random random) {
    String letters = "0123456789".repeat(random.nextInt(1, 9)) + "000..-+eE dx";
    return random
        .ints(random.nextInt(1, 36), 0, letters.length())
        .mapToObj(at -> letters.substring(at, at + 1))
        .collect(Collectors.joining());
  }

  /** About half way between two doubles. */
  private static String nearTie(Random random) {
    double low =
        Math.scalb(
            random.nextDouble(),
            random.nextBoolean() ? random.nextInt(70) : random.nextInt(-1074, 1024));
    BigDecimal half = new BigDecimal(Math.ulp(low)).multiply(new BigDecimal("0.5"));
    return new BigDecimal(low).add(half).round(new MathContext(random.nextInt(15, 27))).toString();
  }

  private static String result(DoubleSupplier parsing) {
    try {
      return Double.toHexString(parsing.getAsDouble());
    } catch (CommandException | NumberFormatException e) {
      return "refused";
    }
  }
}
