package heartwood.tools;

import static java.util.Objects.requireNonNull;

import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import heartwood.tools.node.DirectiveHelp;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code heartwood help}: prints what {@code --help} prints. */
@Command(
    name = "help",
    description = "Shows the examples and options of a command.",
    mixinStandardHelpOptions = true)
@Page(examples = {"heartwood help rewind", "heartwood help cluster start"})
final class HelpCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description = "The command, or the word directives for all settings of a node.")
  private List<String> names = List.of();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    if (names.equals(List.of("directives"))) {
      Stdio.out().print(DirectiveHelp.all());
      return ExitCode.OK;
    }
    CommandLine command = requireNonNull(spec).root().commandLine();
    for (String name : names) {
      CommandLine next = command.getSubcommands().get(name);
      if (next == null) {
        throw new UnknownCommandException(command, name);
      }
      command = next;
    }
    command.usage(Stdio.outWriter());
    return ExitCode.OK;
  }

  /** Picocli's own message names a position, which it knows only while it parses. */
  private static final class UnknownCommandException extends UnmatchedArgumentException {
    private static final long serialVersionUID = 1;

    UnknownCommandException(CommandLine parent, String name) {
      super(parent, List.of(name));
    }

    @Override
    public String getMessage() {
      return "unknown command '" + getUnmatched().get(0) + "'";
    }
  }
}
