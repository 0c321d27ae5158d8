package heartwood.engine.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.PatternDoubt;
import heartwood.engine.keyspace.settings.PatternList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternListTest {
  /** Each is a byte that the syntax knows, or a part of a UTF-8 character. */
  private static final String LETTERS = "\\\\\\x41a*\"' \t\n\r\0,\u007f\u00c3\u00a9";

  @Test
  void spellingsOfAnyBytesReadBackAsThoseBytes() {
    Random random = new Random(1);
    for (int round = 0; round < 50_000; round++) {
      List<String> globs = Stream.generate(() -> glob(random)).limit(1 + round % 3).toList();

      String text =
          globs.stream()
              .map(each -> PatternList.spell(each.getBytes(ISO_8859_1)))
              .collect(Collectors.joining(" "));

      assertThat(text.chars().noneMatch(Character::isISOControl)).as(text).isTrue();
      assertThat(
              PatternList.parse(text.trim()).stream()
                  .map(each -> new String(PatternList.bytesOf(each), ISO_8859_1))
                  .toList())
          .as(text)
          .isEqualTo(globs);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*",
        "page:* caf\u00e9:? :1:views.* {tag}* user:\"*\" lock",
        "a\\*b a\\\\b [a-c]* a[*]\\,b",
        "users::SimpleKey\\ \\[*",
        "\\xac\\xed\\x00\\x05t\\x00\\x0apage:*",
        "\\\"page:* page\\: \\#*"
      })
  void usualListIsItsOwnSpelling(String text) {
    assertThat(String.join(" ", PatternList.parse(text))).isEqualTo(text);
    assertThat(PatternDoubt.of(PatternList.parse(text))).isNull();
  }

  private static String glob(Random random) {
    StringBuilder glob = new StringBuilder();
    random
        .ints(1 + random.nextInt(6), 0, LETTERS.length())
        .forEach(i -> glob.append(LETTERS.charAt(i)));
    return glob.toString();
  }
}
