package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.rdb.KeyText;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@NullMarked
class EscapesTest {
  private final Escapes escapes = CommandLine.populateCommand(new Escapes(), "--escaped");

  @Test
  void aKeyThatAToolPrintsIsReadBackAndMatchesOnlyItselfAsAPattern() {
    for (int i = 0; i < 256; i++) {
      byte[] key = {'k', (byte) i};
      String quoted = KeyText.quoteWhole(key);
      GlobPattern pattern = new GlobPattern(escapes.pattern("k\\x%02x".formatted(i)));

      assertThat(escapes.word(quoted.substring(1, quoted.length() - 1))).isEqualTo(key);
      assertThat(pattern.matches(key)).isTrue();
      assertThat(pattern.matches(new byte[] {'k', (byte) (i + 1)})).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"c3b6", "c3", "e280ae", "c29b", "efbfbd", "eda080", "f09f9880c3", "242a0a"})
  void aLiteralHasOnlyVisibleCharactersAndIsReadBack(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);

    String literal = Escapes.literalOf(bytes);

    assertThat(literal).doesNotContainPattern("[\\p{C}\\uFFFD*]");
    assertThat(escapes.word(literal)).isEqualTo(bytes);
  }

  @Test
  void withoutTheOptionABackslashStays() {
    assertThat(new String(new Escapes().pattern("a\\x41\\*"), ISO_8859_1)).isEqualTo("a\\x41\\*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\\", "\\x4", "\\xzz", "\\q", "\\\uD83D\uDE00"})
  void anUnknownEscapeIsRefused(String argument) {
    assertThatThrownBy(() -> escapes.word(argument)).hasMessageContaining("unknown escape");
  }
}
