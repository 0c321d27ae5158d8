package heartwood.tools;

import heartwood.server.StartException;
import heartwood.server.config.Deployment;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.report.BuildInfo;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.backup.ArchiveCommand;
import heartwood.tools.backup.BackupCommand;
import heartwood.tools.backup.RestoreCommand;
import heartwood.tools.bench.BenchCommand;
import heartwood.tools.certs.CertsCommand;
import heartwood.tools.cli.CliCommand;
import heartwood.tools.cluster.BugReportCommand;
import heartwood.tools.cluster.ClusterCommand;
import heartwood.tools.cluster.DefragCommand;
import heartwood.tools.cluster.RecoverCommand;
import heartwood.tools.cluster.StatusCommand;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.HelpOptions;
import heartwood.tools.console.SecretVariables;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Subcommand;
import heartwood.tools.copy.CopyCommand;
import heartwood.tools.export.ExportCommand;
import heartwood.tools.help.HelpPage;
import heartwood.tools.help.Page;
import heartwood.tools.history.ChangesCommand;
import heartwood.tools.history.DiffCommand;
import heartwood.tools.history.EraseCommand;
import heartwood.tools.history.RewindCommand;
import heartwood.tools.history.UsageCommand;
import heartwood.tools.history.WritersCommand;
import heartwood.tools.importing.ImportCommand;
import heartwood.tools.init.InitCommand;
import heartwood.tools.launch.JvmFlags;
import heartwood.tools.node.DemoCommand;
import heartwood.tools.node.Jvm;
import heartwood.tools.node.OwnJvm;
import heartwood.tools.node.RedisServerCommand;
import heartwood.tools.node.ServerCommand;
import heartwood.tools.node.VerifyCommand;
import heartwood.tools.sandbox.SandboxCommand;
import heartwood.tools.watch.WatchCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code heartwood} command. Confined to the main thread. */
@Command(
    name = "heartwood",
    description =
        "A Redis-protocol server that can undo a bad write, and does not lose acknowledged ones.",
    customSynopsis = "heartwood COMMAND [OPTIONS]",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class,
    footer = {
      "heartwood help COMMAND, or COMMAND --help, shows examples and options.",
      "Exit codes: 0 success, 1 failure, 2 wrong usage, 3 cluster unhealthy."
    })
@Page(examples = {"heartwood demo", "heartwood help rewind"})
public final class Main implements Runnable, HelpPage.OwnSections {
  /**
   * The subcommands that run with logging off. They use libraries that log, but report everything
   * themselves, and their output may be data.
   */
  private static final Set<String> WITHOUT_LOG =
      Set.of("backup", "archive", "restore", "sandbox", "verify");

  @Spec private @Nullable CommandSpec spec;

  public static void main(String[] arguments) {
    Jvm jvm = new OwnJvm();
    boolean isServer = arguments.length > 0 && arguments[0].matches("(redis-)?server");
    if (arguments.length > 0 && WITHOUT_LOG.contains(arguments[0])) {
      jvm.silenceLog();
    } else if (arguments.length > 0 && JvmFlags.isClient(arguments[0])) {
      jvm.prepareClient();
    }
    int undecoded = Escapes.firstUndecoded(arguments);
    if (undecoded > 0) {
      // The argument may be a password, so it is not shown.
      Stdio.err()
          .println(
              "heartwood: argument "
                  + undecoded
                  + " has bytes that are not valid in the locale's encoding, so nothing was done."
                  + " For text, set a UTF-8 locale that is installed, such as LC_ALL=C.UTF-8. In a key or pattern, write such a byte as \\xac and add --escaped.");
      System.exit(ExitCode.USAGE);
    }
    if (!isServer) {
      SecretVariables.warnings(System.getenv()).forEach(Stdio.err()::println);
    }
    System.exit(
        isServer
            ? serve(jvm, arguments[0], List.of(arguments).subList(1, arguments.length))
            : commandLineFor(jvm, arguments).execute(arguments));
  }

  /**
   * Runs a subcommand with the streams of {@link Stdio}, and returns its exit code. It changes no
   * setting of the JVM.
   */
  public static int execute(String... arguments) {
    return commandLineFor(Jvm.SHARED, arguments).execute(arguments);
  }

  /**
   * Describing all subcommands takes picocli about half a second of CPU time, and tools often share
   * the processors with a busy node. So a tool does without the others, and the main command knows
   * the options only of the tools that the arguments name.
   */
  static CommandLine commandLineFor(Jvm jvm, String... arguments) {
    List<String> words = List.of(arguments);
    String first = words.isEmpty() ? "" : words.get(0);
    if (first.equals("cli")) {
      return alone(jvm, cli());
    }
    for (Class<?> tool : tools()) {
      if (first.equals(nameOf(tool))) {
        return alone(jvm, tool);
      }
    }
    return words.contains("completion")
        ? commandLine(jvm)
        : commandLine(jvm, ServiceLoader.load(Subcommand.class), words::contains);
  }

  /** The subcommands that need no setup. A constant would load them at a node's start too. */
  static List<Class<?>> tools() {
    return List.of(
        DemoCommand.class,
        InitCommand.class,
        ClusterCommand.class,
        StatusCommand.class,
        WatchCommand.class,
        BenchCommand.class,
        ImportCommand.class,
        ExportCommand.class,
        BackupCommand.class,
        ArchiveCommand.class,
        RestoreCommand.class,
        SandboxCommand.class,
        CopyCommand.class,
        CertsCommand.class,
        DiffCommand.class,
        WritersCommand.class,
        RewindCommand.class,
        ChangesCommand.class,
        UsageCommand.class,
        EraseCommand.class,
        DefragCommand.class,
        BugReportCommand.class,
        RecoverCommand.class);
  }

  private static String nameOf(Class<?> tool) {
    return tool.getAnnotation(Command.class).name();
  }

  private static CommandLine alone(Jvm jvm, Object subcommand) {
    CommandSpec main = CommandSpec.create().name("heartwood");
    return withHandlers(new CommandLine(main, factory(jvm)).addSubcommand(subcommand));
  }

  /** A tool without its options, which is enough for the list of commands. It cannot run. */
  private static CommandSpec outline(Class<?> tool) {
    Command command = tool.getAnnotation(Command.class);
    CommandSpec outline = CommandSpec.create().name(command.name());
    outline.usageMessage().description(command.description()).hidden(command.hidden());
    return outline;
  }

  private static IFactory factory(Jvm jvm) {
    return new IFactory() {
      @Override
      public <K> K create(Class<K> type) throws Exception {
        if (type == SandboxCommand.class) {
          return type.cast(new SandboxCommand(jvm));
        }
        return type == DemoCommand.class
            ? type.cast(new DemoCommand(jvm))
            : CommandLine.defaultFactory().create(type);
      }
    };
  }

  /**
   * Runs a node without picocli, which does not parse directives anyway, and would take a sixth of
   * the CPU time of a node's start.
   */
  private static int serve(Jvm jvm, String name, List<String> arguments) {
    boolean isRedis = name.equals("redis-server");
    if (isRedis && !arguments.isEmpty() && arguments.get(0).matches("-v|--version")) {
      return commandLineFor(jvm, "--version").execute("--version");
    }
    try {
      return (isRedis ? new RedisServerCommand(jvm, arguments) : new ServerCommand(jvm, arguments))
          .runAsProcess();
    } catch (OutOfMemoryError e) { // Also thrown at a limit on threads.
      Stdio.err().println("heartwood: " + FileFault.describe(e));
      return ExitCode.FAILED;
    } catch (Exception e) {
      return onFailure(e, new PrintWriter(Stdio.err(), true, Charset.defaultCharset()));
    }
  }

  static CommandLine commandLine(Jvm jvm) {
    return commandLine(jvm, ServiceLoader.load(Subcommand.class), name -> true);
  }

  /** The command with the subcommands of this module, and the given ones. */
  public static CommandLine commandLine(Iterable<Subcommand> others) {
    return commandLine(Jvm.SHARED, others, name -> true);
  }

  private static CommandLine commandLine(
      Jvm jvm, Iterable<Subcommand> others, Predicate<String> needsOptions) {
    CommandLine main = new CommandLine(new Main(), factory(jvm));
    for (Class<?> tool : tools()) {
      main.addSubcommand(needsOptions.test(nameOf(tool)) ? tool : outline(tool));
    }
    main.addSubcommand("server", server(new ServerCommand(jvm, List.of())));
    main.addSubcommand("redis-server", server(new RedisServerCommand(jvm, List.of())));
    main.addSubcommand("verify", server(new VerifyCommand()));
    main.addSubcommand(needsOptions.test("cli") ? cli() : outline(CliCommand.class));
    others.forEach(main::addSubcommand);
    main.addSubcommand("help", new HelpCommand());
    main.addSubcommand("version", new VersionCommand());
    main.addSubcommand("completion", new CompletionCommand());
    return withHandlers(main);
  }

  private static CommandLine withHandlers(CommandLine main) {
    HelpOptions.install(main);
    describe(main);
    main.setExpandAtFiles(false);
    main.setOut(Stdio.outWriter()).setErr(Stdio.errWriter());
    main.setParameterExceptionHandler(Main::onUsage);
    main.setExecutionStrategy(Main::runSubcommand);
    return main;
  }

  private static void describe(CommandLine command) {
    HelpPage.install(command);
    command.getCommandSpec().versionProvider(new Version());
    command.getSubcommands().values().forEach(Main::describe);
  }

  private static int runSubcommand(ParseResult parsed) {
    int exitCode;
    try {
      exitCode = new RunLast().execute(parsed);
      Stdio.requireWritten(Stdio.out());
    } catch (Failure e) {
      exitCode = onFailure(e, Stdio.errWriter());
    } catch (ExecutionException e) {
      exitCode = onFailure(e.getCause() instanceof Exception cause ? cause : e, Stdio.errWriter());
    }
    if (exitCode != ExitCode.OK) {
      LocalClusterHint.maybePrint(parsed);
    }
    return exitCode;
  }

  /**
   * All words after the first one belong to the server's command. If an option is repeated, the
   * last one counts.
   */
  private static CommandLine cli() {
    CommandLine cli = new CommandLine(new CliCommand());
    return cli.setStopAtPositional(true).setOverwrittenOptionsAllowed(true);
  }

  /** Creates a command line that passes directives on to the server's own parser. */
  private static CommandLine server(Object command) {
    CommandLine server = new CommandLine(command);
    server.setUnmatchedOptionsArePositionalParams(true);
    return server;
  }

  @Override
  public String helpSections(CommandSpec main) {
    return CommandList.render(main);
  }

  @Override
  public void run() {
    throw new ParameterException(
        Objects.requireNonNull(spec).commandLine(),
        "no command given. To get started: heartwood demo");
  }

  private static int onUsage(ParameterException e, String[] arguments) {
    CommandLine command = e.getCommandLine();
    PrintWriter err = Stdio.errWriter();
    err.println("heartwood: " + inWords(String.valueOf(e.getMessage())));
    if (e instanceof UnmatchedArgumentException unmatched
        && command.getParent() == null
        && !unmatched.isUnknownOption()) {
      suggestCommand(unmatched.getUnmatched().get(0), command, err);
    } else {
      UnmatchedArgumentException.printSuggestions(e, err);
    }
    err.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE;
  }

  /**
   * Prints a hint for an unknown command. Picocli would suggest any command that shares two
   * letters, such as erase for dashboard.
   */
  private static void suggestCommand(String word, CommandLine main, PrintWriter err) {
    List<String> similar = CommandList.similarTo(word, main.getSubcommands().keySet());
    if (word.matches("dashboard|ui|web")) {
      err.println("A node serves the dashboard itself. " + Deployment.CURRENT.dashboardAdvice());
    } else if (!similar.isEmpty()) {
      err.println("Did you mean: heartwood " + String.join(" or heartwood ", similar) + "?");
    }
  }

  /** Replaces the names of Java types and exceptions in messages of picocli. */
  private static String inWords(String message) {
    return message
        .replaceAll("is not an? (int|long)\\b", "is not a whole number")
        .replaceAll("is not a (double|float)\\b", "is not a number")
        .replaceAll(" \\(java\\..*\\)$", "");
  }

  private static int onFailure(Exception e, PrintWriter err) {
    if (e instanceof Failure failure) {
      err.println("heartwood: " + failure.getMessage());
      return failure.exitCode();
    }
    if (e instanceof StartException
        || e instanceof UnusableDirectoryException
        || e instanceof StorageException.Unsupported) {
      err.println("heartwood: " + e.getMessage());
    } else if (e instanceof IOException || e instanceof UncheckedIOException) {
      err.println("heartwood: " + FileFault.describe(e));
    } else if (e instanceof InvalidPathException) {
      err.println(
          "heartwood: "
              + e.getMessage()
              + ". If the name contains characters outside ASCII, set a UTF-8 locale, for example"
              + " LC_ALL=C.UTF-8.");
    } else {
      err.println("heartwood: internal error. Please report it with these lines:");
      e.printStackTrace(err);
    }
    return ExitCode.FAILED;
  }

  /** The version and commit of this build, and the JVM. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {
        "heartwood " + BuildInfo.CURRENT.describe(),
        "Java " + System.getProperty("java.version") + ", " + System.getProperty("java.vm.name")
      };
    }
  }
}
