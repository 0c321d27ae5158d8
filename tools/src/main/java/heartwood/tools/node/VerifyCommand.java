package heartwood.tools.node;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.recovery.DataCheck;
import heartwood.tools.backup.BackupCheck;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.HelpPage;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code heartwood verify}: checks the data of a stopped node, or a backup. */
@Command(
    name = "verify",
    description = "Checks a backup, an archive, or a stopped node by reading all of its data.",
    customSynopsis = {"heartwood verify [CONFIG] [--dir DIR]", "heartwood verify SOURCE [OPTIONS]"},
    footer = {
      "For a stopped node, give its CONFIG file, or its data directory with --dir. The check then deletes the node's temporary files, as every start does.",
      "It restores a backup or an archive into a temporary directory, and compares the checksums and digests.",
      "Exits with 1 if something is damaged or missing."
    })
@Page(examples = {"heartwood verify monday.backup", "heartwood verify --dir data"})
public final class VerifyCommand implements Callable<Integer>, HelpPage.OwnSections {

  /** The same arguments as for the server, because its configuration names the directory. */
  @Parameters(arity = "0..*", hidden = true)
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    if (ServerCommand.asksForHelp(arguments)) {
      Stdio.out().print(HelpPage.of(this));
      return ExitCode.OK;
    }
    if (BackupCheck.takes(arguments)) {
      BackupCheck check = new BackupCheck();
      CommandLine parser = new CommandLine(check).setExpandAtFiles(false);
      parser.parseArgs(arguments.toArray(String[]::new));
      return check.call();
    }
    try {
      ServerConfig config = ConfigReader.read(arguments, System.getenv(), remark -> {});
      boolean isSound = DataCheck.run(config, Stdio.out()::println);
      Stdio.out().println(isSound ? "ok." : "damaged.");
      return isSound ? ExitCode.OK : ExitCode.FAILED;
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    } catch (UnusableDirectoryException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String helpSections(CommandSpec command) {
    return HelpPage.arguments(CommandSpec.forAnnotatedObject(new BackupCheck()));
  }
}
