package heartwood.tools;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ConfigHelp;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.console.ExitCode;
import heartwood.tools.help.HelpPage;
import heartwood.tools.help.HelpText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The help of all subcommands, and the subcommands help and version. */
class HelpPagesTest {
  private static final Pattern OPTION = Pattern.compile("(?m)^  (?:-\\w, )?(--?[\\w-]+)");

  private final CommandLine main = Main.commandLine(List.of());

  @Test
  void eachPageBeginsWithAnExampleAndFitsTheTerminal() {
    assertThat(withSubcommands(main))
        .hasSizeGreaterThan(30)
        .allSatisfy(
            command -> {
              String name = command.getCommandSpec().qualifiedName();
              List<String> lines = command.getUsageMessage().lines().toList();

              assertThat(lines.get(0)).as(name).matches("Examples?:");
              assertThat(command.getUsageMessage()).doesNotContain("\n\n\n");
              assertThat(lines.get(1)).startsWith("  " + name);
              assertThat(lines).as(name).allMatch(line -> line.length() <= HelpText.WIDTH);
            });
  }

  @Test
  void eachExampleIsAValidCommandLine() {
    for (CommandLine command : withSubcommands(main).toList()) {
      for (String example : HelpPage.examples(command.getCommandSpec())) {
        String[] words = example.replaceAll("^heartwood | > .*|'", "").split(" ", -1);

        assertThat(main.parseArgs(words).hasSubcommand()).as(example).isTrue();
      }
    }
  }

  @Test
  void eachOptionIsListedOnce() {
    for (CommandLine command : withSubcommands(main).toList()) {
      if (!(command.getCommand() instanceof HelpPage.OwnSections)) {
        List<OptionSpec> shown =
            command.getCommandSpec().options().stream()
                .filter(each -> !each.hidden() && !each.usageHelp() && !each.versionHelp())
                .toList();

        assertThat(optionsIn(command.getUsageMessage()))
            .as(command.getCommandName())
            .map(name -> command.getCommandSpec().findOption(name))
            .containsExactlyInAnyOrderElementsOf(shown);
      }
    }
  }

  @Test
  void requiredOptionComesFirstAndTheConnectionLast() {
    String help = ToolRun.succeeding("help", "rewind");

    assertThat(help).contains("\nUsage: heartwood rewind --to MOMENT").doesNotContain("damage");
    assertThat(optionsIn(help))
        .startsWith("--to", "--until")
        .containsSubsequence(
            "--client", "--match", "--yes", "--on-conflict", "--blocked-in", "--host", "--tls");
  }

  @Test
  void helpAndVersionPrintWhatTheirOptionsPrint() {
    assertThat(ToolRun.succeeding("help")).isEqualTo(ToolRun.succeeding("--help")).contains("undo");
    assertThat(ToolRun.succeeding("help", "cluster", "kill"))
        .isEqualTo(ToolRun.succeeding("cluster", "kill", "--help"));
    for (String name : List.of("server", "redis-server", "verify")) {
      assertThat(ToolRun.succeeding("help", name)).isEqualTo(ToolRun.succeeding(name, "--help"));
    }
    assertThat(ToolRun.succeeding("version"))
        .isEqualTo(ToolRun.succeeding("--version"))
        .isEqualTo(ToolRun.succeeding("backup", "--version"));
  }

  @Test
  void helpForAMistypedCommandSuggestsTheRightOne() {
    assertThat(ToolRun.of("help", "undo").requireExit(ExitCode.USAGE))
        .contains("Did you mean: heartwood rewind?");
  }

  @Test
  void helpForAnUnknownCommandNamesNoPosition() {
    assertThat(ToolRun.of("help", "statu").requireExit(ExitCode.USAGE))
        .contains("heartwood: unknown command 'statu'", "Did you mean: heartwood status?");
    assertThat(ToolRun.of("help", "cluster", "kil").requireExit(ExitCode.USAGE))
        .contains("heartwood: unknown command 'kil'", "cluster kill");
  }

  @Test
  void serverNamesEachDirectiveAndAnotherPageExplainsThem() {
    String server = ToolRun.succeeding("server", "--help");
    String all = ToolRun.succeeding("help", "directives");

    assertThat(server.lines()).hasSizeLessThan(120);
    assertThat(all.lines()).allMatch(line -> line.length() <= HelpText.WIDTH);
    assertThat(ConfigHelp.settable())
        .allSatisfy(
            directive -> {
              assertThat(server).contains(directive.name());
              assertThat(optionsIn(all)).containsOnlyOnce("--" + directive.name());
            });
  }

  @Test
  void linesBreakOnlyAtSpaces() {
    String text = "./data redis.conf s3://BUCKET/KEY 03:15:55Z ::* HOST[:PORT], --on-conflict a,b";
    for (int length = 1; length < HelpText.WIDTH; length++) {
      String line = "a".repeat(length) + " " + text;

      assertThat(HelpText.paragraphs(line, 0).strip().replace('\n', ' ')).isEqualTo(line);
    }
  }

  @Test
  void longExampleContinuesAsInAShell() {
    assertThat(HelpText.command("heartwood init " + "a".repeat(60) + " last"))
        .isEqualTo("  heartwood init " + "a".repeat(60) + " \\\n      last\n");
  }

  private static List<String> optionsIn(String help) {
    return OPTION.matcher(help).results().map(each -> each.group(1)).toList();
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(HelpPagesTest::withSubcommands));
  }
}
