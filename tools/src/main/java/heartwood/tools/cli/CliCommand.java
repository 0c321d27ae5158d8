package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import heartwood.tools.help.Page;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code heartwood cli}: a client with the common options of redis-cli. Without a command it shows
 * a prompt.
 */
@Command(
    name = "cli",
    description = "A command-line client with the common options of redis-cli.",
    footer = {
      "Without a command it shows a prompt at a terminal; otherwise it reads commands from standard input, one per line. Without an address, the prompt uses the local cluster if nothing listens on 6379.",
      "If the server replies with an error, the client prints it and exits with 0, unless -e is given.",
      "It lacks the other modes of redis-cli, such as --pipe and --bigkeys. Use redis-cli for those."
    })
@Page(
    examples = {"heartwood cli", "heartwood cli -p 7101 HISTORY greeting"},
    groups = {
      "The connection: -u -n -c -3 -2 -t",
      "The output: --raw --no-raw --json -e",
      "Sending the command: -r -i -x --escaped --eval --all-nodes",
      "Instead of a command: --scan --pattern --count --rdb"
    })
public final class CliCommand implements Callable<Integer> {
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "-u",
      paramLabel = "URI",
      description = "redis://[[user]:password@]host[:port][/database], or rediss://… for TLS.")
  private @Nullable String uri;

  @Option(names = "-n", paramLabel = "N", description = "Database number.")
  private int database;

  @Option(names = "-3", description = "Use the protocol RESP3.")
  private boolean isResp3;

  @Option(names = "-2", description = "Use the protocol RESP2 (default).")
  private boolean isResp2;

  @Option(names = "-c", description = "Follow the redirects MOVED and ASK.")
  private boolean isFollowing;

  @Option(names = "-r", paramLabel = "N", description = "Run the command N times; -1 for ever.")
  private long repeat = 1;

  @Option(names = "-i", paramLabel = "SECONDS", description = "Pause between the runs of -r.")
  private double intervalSeconds;

  @Option(
      names = "-t",
      paramLabel = "SECONDS",
      description = "Timeout for a reply; 0 for no limit.")
  private double timeoutSeconds;

  @Option(names = "-x", description = "Read the last argument from standard input.")
  private boolean isLastFromInput;

  @Option(names = "-e", description = "Exit with 1 if the server replies with an error.")
  private boolean isStrict;

  @Option(
      names = "--raw",
      description = "Print replies as plain bytes (default unless at a terminal).")
  private boolean isRaw;

  @Option(
      names = "--no-raw",
      description = "Format replies exactly as redis-cli does at a terminal, also in a pipe.")
  private boolean isNotRaw;

  @Option(names = "--json", description = "Print replies as JSON. Uses RESP3 unless -2 is given.")
  private boolean isJson;

  @Option(names = "--no-auth-warning", description = "Accepted for compatibility; has no effect.")
  @SuppressWarnings("unused") // scripts pass it to redis-cli
  private boolean isQuiet;

  @Option(
      names = "--all-nodes",
      description =
          "Send a command about a node, such as CONFIG SET, to every member. Exits with 1 if it fails on any.")
  private boolean isForAllNodes;

  @Mixin private Escapes escapes = new Escapes();
  @Mixin private CliModes modes = new CliModes();

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "A command and its arguments.")
  private List<String> command = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    modes.requireSupported();
    List<byte[]> words = modes.command(command, escapes);
    boolean isTerminal = Terminals.isOutput();
    if (isForAllNodes) {
      if (repeat != 1 || isLastFromInput || isResp3 || isJson) {
        throw Failure.usage("--all-nodes does not work with -r, -x, -3 or --json");
      }
      ClientOptions first = options();
      List<ClientOptions> seeds =
          uri != null
              ? List.of(first)
              : connect.all().stream().map(each -> first.at(each.host(), each.port())).toList();
      EachNode.run(seeds, words, form(isTerminal), Stdio.outWriter());
      return ExitCode.OK;
    }
    boolean isInteractive =
        words.isEmpty() && !modes.replacesCommand() && isTerminal && Terminals.isInput();
    if (isInteractive && uri == null) {
      connect.fallBackToLocalCluster();
    }
    PrintStream out = standardOutput();
    // At a terminal a user may read each line. In a pipe, messages about redirects would mix with
    // the data.
    boolean showsRedirects = isTerminal && !isJson;
    RedisClient client =
        new RedisClient(
            options(),
            notice -> {
              if (showsRedirects || !notice.startsWith("->")) {
                Stdio.err().println(notice);
              }
            },
            push -> {});
    try (client) {
      if (modes.tryRun(client, escapes, form(isTerminal), out)) {
        return ExitCode.OK;
      }
      if (isInteractive) {
        return new LineEditor(client, form(true), PromptCommands.NONE).run();
      }
      Shell shell = new Shell(client, form(isTerminal), out, false);
      if (words.isEmpty()) {
        client.connection();
        return shell.executeLines(isStrict);
      }
      return repeat(shell, words);
    } catch (IOException e) {
      throw Failure.failed(
          "could not connect to " + client.options().address() + ": " + FileFault.describe(e));
    } finally {
      if (client.hasConnected()) {
        connect.ignoreLocalCluster(); // The port also refuses after a SHUTDOWN.
      }
      out.flush();
      Stdio.requireWritten(out);
    }
  }

  private int repeat(Shell shell, List<byte[]> words) throws IOException, InterruptedException {
    if (isLastFromInput) {
      words.add(Stdio.in().readAllBytes());
    }
    for (long run = 0; run != repeat; run++) {
      int result = shell.execute(words, isStrict);
      if (result != ExitCode.OK) {
        return result;
      }
      Thread.sleep((long) (intervalSeconds * 1000));
    }
    return ExitCode.OK;
  }

  private OutputForm form(boolean isTerminal) {
    if (isJson) {
      return OutputForm.JSON;
    }
    if (isRaw || (!isTerminal && !isNotRaw)) {
      return OutputForm.RAW;
    }
    return isNotRaw ? OutputForm.PRETTY : OutputForm.LABELLED;
  }

  private ClientOptions options() {
    Duration timeout = Duration.ofMillis((long) (timeoutSeconds * 1000));
    if (uri != null) {
      connect.ignoreVariable();
    }
    connect.keepLastPort();
    ClientOptions given = connect.first();
    ClientOptions options =
        new ClientOptions(
            given.host(),
            given.port(),
            given.user(),
            given.password(),
            database,
            isResp3 || (isJson && !isResp2),
            isFollowing,
            ClientOptions.Limits.ofReply(timeout),
            given.tls(),
            "");
    ClientOptions asked = uri == null ? options : ofUri(uri, options);
    ClientOptions.requirePort(asked.port());
    return asked;
  }

  static ClientOptions ofUri(String text, ClientOptions defaults) {
    URI uri;
    int database = defaults.database();
    try {
      uri = new URI(text);
      String path = uri.getPath() == null ? "" : uri.getPath();
      if (path.length() > 1) {
        database = Integer.parseInt(path.substring(1));
      }
    } catch (URISyntaxException | NumberFormatException e) {
      throw Failure.usage("-u '" + text + "': " + e.getMessage());
    }
    boolean isTls = "rediss".equals(uri.getScheme());
    if (!isTls && !"redis".equals(uri.getScheme())) {
      throw Failure.usage("-u '" + text + "': must begin with redis:// or rediss://");
    }
    // The decoder is made for forms, in which a plus stands for a space.
    String login = uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo().replace("+", "%2B");
    int colon = login.indexOf(':');
    return new ClientOptions(
        uri.getHost() == null ? defaults.host() : uri.getHost(),
        uri.getPort() < 0 ? defaults.port() : uri.getPort(),
        colon < 0 ? defaults.user() : URLDecoder.decode(login.substring(0, colon), UTF_8),
        login.isEmpty()
            ? defaults.password()
            : URLDecoder.decode(login.substring(colon + 1), UTF_8),
        database,
        defaults.isResp3(),
        defaults.isFollowing(),
        defaults.limits(),
        isTls && defaults.tls() == null ? ClientTls.ofSystem() : defaults.tls(),
        defaults.name());
  }

  /**
   * Not {@link Stdio#out}, because that one encodes text, and replies are bytes. Buffered for long
   * replies.
   */
  private static PrintStream standardOutput() {
    return new PrintStream(new BufferedOutputStream(Stdio.rawOut()), false, UTF_8);
  }
}
