package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFileTest {
  private final Path folder;

  KeyFileTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void marksLineEndsBlankLinesAndDuplicatesAreIgnored() throws IOException {
    String text = "\uFEFFb\r\n\r\n  \na c\r\nb\n#d";

    assertThat(keysOf(text.getBytes(UTF_8))).containsExactly("#d", "a c", "b");
    assertThat(keysOf(text.getBytes(UTF_16LE))).containsExactly("#d", "a c", "b");
  }

  @Test
  void quotedLineHasTheEscapesOfTheShell() throws IOException {
    String text = "\"a\\x00\\xff\\n\\\"\"\n\"\"\nplain\\x00\n";

    assertThat(keysOf(text.getBytes(UTF_8))).containsExactly("", "a\0\u00ff\n\"", "plain\\x00");
  }

  @Test
  void fileThatIsNoListOfKeysIsRefusedWithItsCause() {
    assertThatThrownBy(() -> keysOf("a\nb\n".getBytes(UTF_16LE))).hasMessageContaining("UTF-16");
    assertThatThrownBy(() -> keysOf("a\n\"b\",7\n".getBytes(UTF_8)))
        .hasMessageEndingWith("line 2 begins with a quote, but is not one key in quotes");
    assertThatThrownBy(() -> keysOf("\r\n".getBytes(UTF_8))).hasMessageEndingWith("lists no key");
    assertThatThrownBy(() -> KeyFile.read(folder.toString())).hasMessageContaining("directory");
  }

  @Test
  void eachKeyIsInOneBatch() throws IOException {
    String text = IntStream.range(0, 5000).mapToObj(i -> "k" + i % 2500).collect(joining("\n"));

    KeyFile file = read(text.getBytes(UTF_8));

    assertThat(file.keyCount()).isEqualTo(2500);
    assertThat(file.batches()).map(List::size).containsExactly(1000, 1000, 500);
    file.batches()
        .forEach(batch -> batch.forEach(key -> assertThat(file.batchOf(key)).isSameAs(batch)));
  }

  private KeyFile read(byte[] content) throws IOException {
    return KeyFile.read(Files.write(folder.resolve("keys"), content).toString());
  }

  private List<String> keysOf(byte[] content) throws IOException {
    return read(content).batches().get(0).stream().map(key -> new String(key, ISO_8859_1)).toList();
  }
}
