package heartwood.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFile;
import heartwood.server.config.ConfigHelp;
import heartwood.server.report.NodeReport;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import org.junit.jupiter.api.Test;

/** The reference pages say what the code says. For their generated parts, see {@link DocPages}. */
class ReferencePagesTest {
  private static final String NAME = "ReferencePagesTest";

  @Test
  void theCommandsPageHasEveryCommand() throws IOException {
    DocPages.requireGenerated("reference/commands.md", NAME, CommandReference.markdown());
  }

  @Test
  void theConfigurationPageHasEveryDirective() throws IOException {
    DocPages.requireGenerated("reference/configuration.md", NAME, ConfigHelp.markdown());
  }

  @Test
  void theCommandLinePageHasEverySubcommand() throws IOException {
    DocPages.requireGenerated("reference/command-line.md", NAME, SubcommandReference.markdown());
  }

  @Test
  void everyArgumentHasALabelAndAMeaning() {
    assertThat(SubcommandReference.markdown().lines())
        .noneMatch(line -> line.matches("\\| `(.*<\\w+>` .*|.*` \\| (Required\\.)? \\|)"));
  }

  @Test
  void eachCommandOfOurOwnHasAFullEntry() throws IOException {
    String page = "reference/heartwood-commands.md";
    List<CommandDescription> own =
        CommandTable.GROUPS.stream()
            .flatMap(group -> CommandFile.read(group).stream())
            .filter(CommandReference::isOurs)
            .toList();

    assertThat(own).isNotEmpty();
    for (CommandDescription command : own) {
      String name = CommandReference.name(command);
      if (command.ownName().equals("help")) {
        assertThat(DocPages.read(page)).contains("`" + name + "`");
      } else if (CommandReference.hasFullEntry(command)) {
        assertThat(DocPages.section(page, "### " + name))
            .contains("`" + CommandReference.syntax(command) + "`")
            .contains("**Reply:**", "**Errors:**", "**Cost:**", "```");
      }
    }
  }

  @Test
  void theStatusPageHasExactlyTheFieldsOfTheReport() throws IOException {
    String table = DocPages.section("reference/status-api.md", "## Fields of the status");
    List<String> documented = new ArrayList<>();
    String parent = "";
    for (String row : table.lines().filter(line -> line.contains("| `")).toList()) {
      String[] cells = row.replaceAll("[` ]", "").split("\\|", -1);
      parent = row.startsWith("| `") ? "." + cells[1] : parent;
      for (String field : cells[2].split(",", -1)) {
        documented.add(parent + "." + field);
      }
    }

    assertThat(documented).containsExactlyInAnyOrderElementsOf(paths("", NodeReport.class));
  }

  /** The paths to all plain values of a type, such as {@code .members[].node}. */
  private static List<String> paths(String path, Type type) {
    Class<?> element =
        (Class<?>)
            (type instanceof ParameterizedType list ? list.getActualTypeArguments()[0] : type);
    if (!element.isRecord()) {
      return List.of(path);
    }
    String parent = path + (element.equals(type) ? "." : "[].");
    List<String> paths = new ArrayList<>();
    for (RecordComponent field : element.getRecordComponents()) {
      paths.addAll(paths(parent + field.getName(), field.getGenericType()));
    }
    return paths;
  }

  @Test
  void thePerformancePageHasAtMost1500Words() throws IOException {
    String page = DocPages.read("reference/performance.md");

    assertThat(new StringTokenizer(page).countTokens()).isLessThanOrEqualTo(1500);
  }
}
