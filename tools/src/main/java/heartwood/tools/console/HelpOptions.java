package heartwood.tools.console;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Picocli's standard options without {@code -h}, as a mixin for tools in which that names a host.
 * {@code -h HOST} must never print the help: a script would take the exit code 0 for work done.
 */
@SuppressWarnings("unused") // picocli acts on the options itself
public final class HelpOptions {
  public static final String NO_HOST = "-h takes no host here. For the help, use --help";

  @Option(names = "--help", usageHelp = true, description = "Show this help message and exit.")
  private boolean isHelp;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Print version information and exit.")
  private boolean isVersion;

  /**
   * Makes {@code -h} alone ask for help in all subcommands, and refuses a host that is not used.
   */
  public static void install(CommandLine command) {
    command.getSubcommands().values().forEach(HelpOptions::install);
    OptionSpec option = command.getCommandSpec().findOption('h');
    command
        .getCommandSpec()
        .preprocessor(
            (stack, spec, argument, info) -> {
              List<String> words = new ArrayList<>(stack);
              Collections.reverse(words);
              List<String> own =
                  words.stream().takeWhile(word -> !spec.subcommands().containsKey(word)).toList();
              if (words.equals(List.of("-h"))) {
                stack.set(0, "--help");
              } else if (option != null && option.usageHelp() && namesHost(own)) {
                throw new ParameterException(command, NO_HOST);
              }
              // A command has only one preprocessor.
              return new DashValues().preprocess(stack, spec, argument, info);
            });
  }

  /** Whether a word that is no option follows {@code -h}. */
  public static boolean namesHost(List<String> words) {
    int next = words.indexOf("-h") + 1;
    return next > 0 && next < words.size() && !words.get(next).startsWith("-");
  }
}
