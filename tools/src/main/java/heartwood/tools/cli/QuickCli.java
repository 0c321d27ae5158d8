package heartwood.tools.cli;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * {@code heartwood redis-cli} for one command, as a health check sends it every few seconds. Most
 * of the CPU time of {@link CliCommand} goes into starting picocli, Netty and the log, so this
 * class does without them. The launcher runs it first, and runs that class if the command line
 * needs more. Confined to one thread.
 */
public final class QuickCli {
  /** The exit code that asks the launcher for {@code heartwood cli}. Nothing was sent then. */
  static final int NEEDS_FULL_CLI = 99;

  private static final Set<String> SWITCHES =
      Set.of("-e", "--raw", "--no-raw", "--no-auth-warning");
  private static final Set<String> WITH_VALUE =
      Set.of("-h", "-p", "-s", "-a", "--user", "-n", "-u");

  /** Commands that need the full CLI: they have more than one reply, or may switch to RESP3. */
  private static final Set<String> FOR_FULL_CLI =
      Set.of("subscribe", "psubscribe", "ssubscribe", "monitor", "hello");

  private final Map<String, String> options = new HashMap<>();
  private final PrintStream out;
  private final PrintStream err;

  QuickCli(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  public static void main(String[] arguments) {
    int exitCode = new QuickCli(Stdio.out(), Stdio.err()).run(List.of(arguments));
    try {
      Stdio.requireWritten(Stdio.out());
    } catch (Failure e) {
      Stdio.err().println("heartwood: " + e.getMessage());
      exitCode = e.exitCode();
    }
    System.exit(exitCode);
  }

  /** Returns the exit code. */
  int run(List<String> arguments) {
    int at = 0;
    while (at < arguments.size() && arguments.get(at).startsWith("-")) {
      String option = arguments.get(at++).replace("--pass", "-a");
      if (SWITCHES.contains(option)) {
        options.put(option, "");
      } else if (WITH_VALUE.contains(option) && at < arguments.size()) {
        options.put(option, arguments.get(at++));
      } else {
        return NEEDS_FULL_CLI;
      }
    }
    List<byte[]> command = Words.of(arguments.subList(at, arguments.size()).toArray());
    if (command.isEmpty()
        || Escapes.firstUndecoded(arguments.toArray(String[]::new)) > 0
        || FOR_FULL_CLI.contains(Words.name(command))) {
      return NEEDS_FULL_CLI;
    }
    ClientOptions server;
    try {
      server = server();
    } catch (Failure | NumberFormatException e) {
      return NEEDS_FULL_CLI; // It explains the mistake.
    }
    return server.tls() == null ? send(server, command) : NEEDS_FULL_CLI;
  }

  private ClientOptions server() {
    ClientOptions server =
        ClientOptions.of(
                options.getOrDefault("-h", "127.0.0.1"),
                Integer.parseInt(options.getOrDefault("-p", "6379")))
            .withLogin(
                options.getOrDefault("--user", ""),
                options.getOrDefault("-a", ClientOptions.environmentPassword()))
            .withDatabase(Integer.parseInt(options.getOrDefault("-n", "0")));
    String uri = options.get("-u");
    server = uri == null ? server : CliCommand.ofUri(uri, server);
    if (!options.containsKey("-s")) {
      ClientOptions.requirePort(server.port());
    }
    return server;
  }

  private int send(ClientOptions server, List<byte[]> command) {
    String socket = options.get("-s");
    try (PlainConnection connection =
        new PlainConnection(
            socket == null
                ? new InetSocketAddress(InetAddress.getByName(server.host()), server.port())
                : UnixDomainSocketAddress.of(socket))) {
      if (!server.password().isEmpty()) {
        prepare(
            connection,
            server.user().isEmpty()
                ? Words.of("AUTH", server.password())
                : Words.of("AUTH", server.user(), server.password()));
      }
      if (server.database() != 0 && !prepare(connection, Words.of("SELECT", server.database()))) {
        return ExitCode.FAILED; // The command would run in database 0.
      }
      Reply reply = connection.call(command);
      int exitCode = print(reply);
      PatternHint.print(command, reply, err);
      return exitCode;
    } catch (IOException e) {
      if (e instanceof EOFException && Words.name(command).equals("shutdown")) {
        return ExitCode.OK;
      }
      String address = socket == null ? server.address() : socket;
      err.println("Could not reach " + address + ": " + e.getMessage());
      return ExitCode.FAILED;
    }
  }

  /** Returns whether the command has succeeded. */
  private boolean prepare(PlainConnection connection, List<byte[]> command) throws IOException {
    String error = Words.error(connection.call(command));
    if (error != null) {
      err.writeBytes(command.get(0));
      err.println(" failed: " + error);
    }
    return error == null;
  }

  /** As in redis-cli, an error reply changes the exit code only with {@code -e}. */
  private int print(Reply reply) {
    if (RawText.isError(reply) && options.containsKey("-e")) {
      err.println(Words.error(reply));
      return ExitCode.FAILED;
    }
    boolean isRaw =
        options.containsKey("--raw") || !(Terminals.isOutput() || options.containsKey("--no-raw"));
    out.writeBytes((isRaw ? OutputForm.RAW : OutputForm.PRETTY).format(reply));
    return ExitCode.OK;
  }
}
