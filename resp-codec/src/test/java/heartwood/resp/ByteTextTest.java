package heartwood.resp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteTextTest {
  private static final byte[] BYTES = {0, 7, 8, 9, 10, 13, 31, ' ', '"', ',', '\\', '~', 127, -1};

  @Test
  void quotedTextHasTheEscapesOfRedisCli() {
    assertThat(ByteText.QUOTED.of(BYTES))
        .isEqualTo("\\x00\\a\\b\\t\\n\\r\\x1f \\\",\\\\~\\x7f\\xff");
  }

  @Test
  void valueInInfoHasNoSeparator() {
    assertThat(ByteText.INFO_VALUE.of(BYTES, 5, 8)).isEqualTo("\\x0d\\x1f\\x20\"\\x2c\\x5c~\\x7f");
  }

  @Test
  void oneLineKeepsTextThatIsNotAscii() {
    assertThat(ByteText.ONE_LINE.of("a\r\n\\é€")).isEqualTo("a\\x0d\\x0a\\é€");
  }
}
