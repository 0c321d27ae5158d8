package heartwood.tools.node;

import heartwood.server.StartException;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.recovery.DataCheck;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code heartwood verify}: checks the data of a stopped node. */
@Command(
    name = "verify",
    description = "Checks the log and the state of a stopped node by reading all of its data.",
    customSynopsis = "heartwood verify [CONFIG] [--dir DIR]",
    footer = {
      "",
      "Exits with 1 if something is damaged or missing. Like every start of the node, it cleans up"
          + " temporary files."
    })
public final class VerifyCommand implements Callable<Integer> {
  /** The same arguments as for the server, because its configuration names the directory. */
  @Parameters(arity = "0..*", hidden = true)
  private List<String> arguments = List.of();

  @Override
  public Integer call() {
    if (ServerCommand.asksForHelp(arguments)) {
      CommandLine.usage(this, System.out);
      return ExitCode.OK;
    }
    try {
      ServerConfig config = ConfigReader.read(arguments, System.getenv(), remark -> {});
      boolean isSound = DataCheck.run(config, System.out::println);
      System.out.println(isSound ? "ok." : "damaged.");
      return isSound ? ExitCode.OK : ExitCode.FAILED;
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    } catch (StartException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }
}
