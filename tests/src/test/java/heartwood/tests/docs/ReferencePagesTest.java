package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ConfigHelp;
import java.io.IOException;
import java.nio.file.Files;
import java.util.StringTokenizer;
import org.junit.jupiter.api.Test;

/** The generated parts are what the code says, see {@link DocPages}. */
class ReferencePagesTest {
  private static final String NAME = "ReferencePagesTest";

  @Test
  void theCommandsPageHasEveryCommand() throws IOException {
    DocPages.requireGenerated("commands.md", NAME, CommandReference.markdown());
  }

  @Test
  void theConfigurationPageHasEveryDirective() throws IOException {
    DocPages.requireGenerated("configuration.md", NAME, ConfigHelp.markdown());
  }

  @Test
  void theCommandLinePageHasEverySubcommand() throws IOException {
    DocPages.requireGenerated("command-line.md", NAME, SubcommandReference.markdown());
  }

  @Test
  void thePerformancePageHasAtMost1500Words() throws IOException {
    String page = Files.readString(DocPages.directory().resolve("performance.md"));

    assertThat(new StringTokenizer(page).countTokens()).isLessThanOrEqualTo(1500);
  }
}
