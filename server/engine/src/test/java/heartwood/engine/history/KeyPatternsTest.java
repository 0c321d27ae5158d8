package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.name.GlobPattern;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyPatternsTest {
  private final KeyPatterns patterns = new KeyPatterns();

  @Test
  void aLetterAndAnEmptyPartAreDifferentEdges() {
    assertThat(globOf("t")).isEqualTo("t");
    assertThat(globOf(":1:page:7")).isEqualTo(":*:page:*");
  }

  @Test
  void everyNameMatchesItsOwnPattern() {
    Random random = new Random(13);
    String alphabet = "tuvZ\\^\u00e9@:/-_.* 17";
    for (int i = 0; i < 20_000; i++) {
      KeyPatterns fresh = i % 2 == 0 ? patterns : new KeyPatterns();
      for (int names = 0; names < 4; names++) {
        byte[] name = new byte[random.nextInt(5)];
        for (int at = 0; at < name.length; at++) {
          name[at] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
        }

        byte[] glob = fresh.of(name).glob();

        assertThat(name.length == 0 || new GlobPattern(glob).matches(name))
            .as("%s matches %s", new String(glob, ISO_8859_1), new String(name, ISO_8859_1))
            .isTrue();
      }
    }
  }

  private String globOf(String name) {
    return new String(patterns.of(name.getBytes(ISO_8859_1)).glob(), ISO_8859_1);
  }
}
