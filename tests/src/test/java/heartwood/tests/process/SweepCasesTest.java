package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.docs.DocPages;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** {@code tests/check sweep} has a case for every command. */
class SweepCasesTest {
  private static final String FILE =
      "tests/src/test/resources/heartwood/tests/process/sweep-cases.txt";

  @Test
  void everyCommandHasACase() throws IOException {
    Set<String> missing = new TreeSet<>(PipelineCase.commandNames());
    for (PipelineCase each : PipelineCase.all()) {
      if (each.mark() != PipelineCase.Mark.SKIPPED) {
        missing.remove(each.name());
      }
    }
    for (String line : Files.readAllLines(DocPages.root().resolve(FILE))) {
      missing.remove(new PipelineCase(List.of(), List.of(line), PipelineCase.Mark.EXACT).name());
    }

    assertThat(missing).as("commands without a line in sweep-cases.txt").isEmpty();
  }
}
