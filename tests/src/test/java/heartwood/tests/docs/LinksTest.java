package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.MarkdownLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    assertThat(MarkdownLinks.pagesIn(DocPages.directory()))
        .map(Path::getFileName)
        .filteredOn(page -> !page.endsWith("README.md") && !index.contains("](" + page + ")"))
        .isEmpty();
  }
}
