package heartwood.tests.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.MarkdownLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reader can find every page. {@code PackagesTest} follows the links inside the packages. */
class LinksTest {
  @Test
  void everyLinkLeadsSomewhere() throws IOException {
    assertThat(MarkdownLinks.broken(DocPages.root())).isEmpty();
  }

  @Test
  void theIndexNamesEveryPage() throws IOException {
    String index = Files.readString(DocPages.directory().resolve("README.md"));

    assertThat(MarkdownLinks.manualPages(DocPages.root()))
        .map(page -> DocPages.directory().relativize(page).toString())
        .filteredOn(page -> !page.equals("README.md") && !index.contains("](" + page + ")"))
        .isEmpty();
  }

  /** Messages and comments name a page by its path, and a section as in "See 'Full' in docs/…". */
  @Test
  @Tag("long")
  void pagesAndSectionsThatTheCodeNamesExist() throws IOException {
    Pattern mention = Pattern.compile("(?:'([^'\"]+)'[\"\\s+]+in[\"\\s+]+)?docs/([\\w/-]+\\.md)");
    List<String> mentions = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (Path file : sourceFiles()) {
      for (MatchResult named :
          mention.matcher(Files.readString(file, ISO_8859_1)).results().toList()) {
        Path page = DocPages.directory().resolve(named.group(2));
        mentions.add(named.group());
        if (!Files.exists(page)
            || (named.group(1) != null
                && !Files.readString(page).contains("# " + named.group(1) + "\n"))) {
          missing.add(file + ": " + named.group());
        }
      }
    }

    assertThat(mentions).hasSizeGreaterThan(50);
    assertThat(missing).isEmpty();
  }

  private static List<Path> sourceFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String folder :
        List.of(".ci", "deploy", "raft", "server", "storage-lmdb", "tests", "tools")) {
      addSourceFiles(DocPages.root().resolve(folder), files);
    }
    return files;
  }

  /** Does not enter the build's folders, where other tests create and delete files. */
  private static void addSourceFiles(Path folder, List<Path> files) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.toList()) {
        if (Files.isRegularFile(entry)) {
          files.add(entry);
        } else if (!entry.endsWith("target")
            && !entry.endsWith("node_modules")
            && !entry.endsWith("__pycache__")) {
          addSourceFiles(entry, files);
        }
      }
    }
  }
}
