package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.NodeFile.Lifetime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual and the image's script follow the table of a node's files. */
class NodeFilesTest {
  private static final Map<Lifetime, String> LASTS =
      Map.of(
          Lifetime.NODE, "with the node",
          Lifetime.TASK, "for a task",
          Lifetime.UNTIL_ERASED, "until erased",
          Lifetime.OPERATOR, "until you delete it");

  @Test
  void theManualListsEachFile() throws IOException {
    List<String> rows =
        Pattern.compile("(?m)^\\| `.*` \\| (with|for|until) [a-z ]+ \\| (yes|no) \\|")
            .matcher(Files.readString(DocPages.root().resolve("docs/internals/storage.md")))
            .results()
            .map(row -> row.group())
            .toList();

    assertThat(rows)
        .containsExactlyElementsOf(
            Stream.of(NodeFile.values())
                .map(
                    file ->
                        "| `%s` | %s | %s |"
                            .formatted(
                                file.fileName(),
                                LASTS.get(file.lifetime()),
                                file.holdsValues() ? "yes" : "no"))
                .toList());
  }

  @Test
  void theImageTakesOverEachFile() throws IOException {
    Path script = DocPages.root().resolve("tools/dist/src/main/image/drop-root.sh");
    Matcher lines = Pattern.compile("ours='(.*)'\nours=\"(.*)\"").matcher(Files.readString(script));
    assertThat(lines.find()).isTrue();
    String ours = lines.group(2).replace("$ours", lines.group(1));

    Stream<String> further =
        Stream.of(
            "PASSWORD.copy", "PASSWORD.used", "ORIGIN.anchor", "loaded.ready", "appendonlydir");
    assertThat(Stream.concat(Stream.of(NodeFile.values()).map(NodeFile::fileName), further))
        .allMatch(name -> NodeFile.of(Path.of(name)) != null)
        .allMatch(name -> ("./" + name).matches(ours));
  }
}
