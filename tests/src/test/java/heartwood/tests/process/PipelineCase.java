package heartwood.tests.process;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.CommandFile;
import heartwood.resp.Reply;
import heartwood.tests.docs.DocPages;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of {@code pipeline-cases.txt}, which explains the format. Immutable.
 *
 * @param commands the first is the one that the case is about
 */
record PipelineCase(List<String> given, List<String> commands, Mark mark) {
  enum Mark {
    EXACT,
    REFUSED,
    NUMBERS,
    VARIES,
    LEADER,
    SKIPPED
  }

  private static final Pattern MARKED = Pattern.compile("([a-z]+) (.*?) +// .+");
  private static final List<String> NAMES =
      CommandTable.GROUPS.stream()
          .flatMap(group -> CommandFile.read(group).stream())
          .map(CommandDescription::name)
          .toList();

  /** All commands and subcommands, without the containers. */
  static List<String> commandNames() {
    return NAMES.stream()
        .filter(
            name ->
                NAMES.stream()
                    .noneMatch(other -> other.startsWith(name + "|") && !other.endsWith("|help")))
        .toList();
  }

  static List<PipelineCase> all() throws IOException {
    List<PipelineCase> cases =
        read("tests/src/test/resources/heartwood/tests/process/pipeline-cases.txt");
    List<String> own = cases.stream().map(PipelineCase::name).toList();
    read("server/engine/src/test/resources/heartwood/engine/command/data/write-examples.txt")
        .stream()
        .filter(example -> !own.contains(example.name()))
        .forEach(cases::add);
    NAMES.stream()
        .filter(name -> name.endsWith("|help"))
        .forEach(
            name ->
                cases.add(
                    new PipelineCase(List.of(), List.of(name.replace('|', ' ')), Mark.EXACT)));
    return cases;
  }

  private static List<PipelineCase> read(String file) throws IOException {
    List<PipelineCase> cases = new ArrayList<>();
    List<String> given = List.of();
    for (String text : Files.readAllLines(DocPages.root().resolve(file))) {
      String line = text.replaceFirst("^fits ", "").replace('#', '1');
      Matcher marked = MARKED.matcher(line);
      if (line.startsWith("given")) {
        given = split(line).stream().skip(1).toList();
      } else if (marked.matches()) {
        cases.add(
            new PipelineCase(
                given,
                split(marked.group(2)),
                Mark.valueOf(marked.group(1).toUpperCase(Locale.ROOT))));
      } else if (!line.isEmpty() && !line.startsWith("//")) {
        cases.add(new PipelineCase(given, split(line), Mark.EXACT));
      }
    }
    return cases;
  }

  private static List<String> split(String line) {
    return List.of(line.split("; ", -1));
  }

  /** The command's name in the table. */
  String name() {
    String[] words = (commands.get(0) + " ").toLowerCase(Locale.ROOT).split(" ", -1);
    String subcommand = words[0] + "|" + words[1];
    return NAMES.contains(subcommand) ? subcommand : words[0];
  }

  /** The part of a reply that must be the same in each run. Timestamps never are. */
  String comparable(String command, Reply reply) {
    boolean isMarked = command.equals(commands.get(0)) && !(reply instanceof Reply.SimpleError);
    if (isMarked && mark == Mark.VARIES) {
      return reply.getClass().getSimpleName();
    }
    boolean hasRevision = command.startsWith("TIMELINE PIN "); // It prepares other cases.
    return reply
        .toString()
        .replaceAll(
            hasRevision || (isMarked && mark == Mark.NUMBERS) ? "[1-9][\\d:.T-]*" : "\\d{13}", "N");
  }
}
