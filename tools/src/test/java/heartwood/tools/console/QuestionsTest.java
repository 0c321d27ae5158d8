package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuestionsTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void onlyYesConfirms() {
    assertThat(confirmations("y\n YES \n\nn\nyes please\n", 5))
        .containsExactly(true, true, false, false, false);
  }

  @Test
  void theEndOfTheInputDeclines() {
    assertThat(confirmations("", 1)).containsExactly(false);
    assertThat(out.toString(UTF_8)).isEqualTo("Erase? [y/N] ");
  }

  private List<Boolean> confirmations(String input, int count) {
    List<Boolean> answers = new ArrayList<>();
    Stdio.redirect(
        new ByteArrayInputStream(input.getBytes(UTF_8)),
        out,
        out,
        () -> {
          Questions questions = new Questions(Stdio.outWriter());
          try {
            while (answers.size() < count) {
              answers.add(questions.confirm("Erase?"));
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return ExitCode.OK;
        });
    return answers;
  }
}
