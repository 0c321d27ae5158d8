package heartwood.engine.types.json;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.spec.AclCategory;
import heartwood.resp.RespVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Runs a conversation in both protocols. Each command follows a {@code >}; a word with spaces is in
 * backticks. Its reply is on the next line, as {@link JsonRig} shows it. If RESP3 differs, its
 * reply follows a {@code 3:}. With {@code -Dscript.rewrite=true} our replies become the expected
 * ones.
 */
class JsonRepliesTest {
  private static final Path SCRIPT =
      Path.of("src/test/resources/heartwood/engine/types/json/replies.script");
  private static final Pattern WORD = Pattern.compile("`([^`]*)`|(\\S+)");

  @Test
  void everyCommandRepliesAsTheScriptSays() throws IOException {
    JsonRig resp2 = new JsonRig(RespVersion.RESP2);
    JsonRig resp3 = new JsonRig(RespVersion.RESP3);
    StringBuilder actual = new StringBuilder();

    for (String line : Files.readAllLines(SCRIPT)) {
      if (line.startsWith("> ")) {
        String[] words =
            WORD.matcher(line.substring(2))
                .results()
                .map(word -> word.group(word.group(1) == null ? 2 : 1))
                .toArray(String[]::new);
        String two = resp2.call(words);
        String three = resp3.call(words);
        actual.append(line + "\n" + two + "\n" + (three.equals(two) ? "" : "3: " + three + "\n"));
      } else if (line.isEmpty() || line.startsWith("#")) {
        actual.append(line + "\n");
      }
    }

    if (Boolean.getBoolean("script.rewrite")) {
      Files.writeString(SCRIPT, actual);
    }
    assertThat(actual.toString()).isEqualTo(Files.readString(SCRIPT));
  }

  @Test
  void allCommandsAreInTheScriptAndInTheCategoryAndNeedVersionFour() throws IOException {
    List<CommandSpec> commands =
        DataServer.newTable().commands().stream()
            .filter(each -> each.isIn(AclCategory.JSON))
            .toList();

    assertThat(commands).hasSize(25);
    for (CommandSpec command : commands) {
      assertThat(Files.readString(SCRIPT)).contains("> " + command.name().toUpperCase(Locale.ROOT));
      assertThat(command.facts().clusterVersion()).isEqualTo(4);
    }
  }
}
