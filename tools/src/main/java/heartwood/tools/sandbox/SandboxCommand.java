package heartwood.tools.sandbox;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Restore;
import heartwood.tools.backup.SandboxSource;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.cluster.FreePorts;
import heartwood.tools.console.DiskGuard;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.TemporaryDisk;
import heartwood.tools.console.Waiting;
import heartwood.tools.help.Page;
import heartwood.tools.node.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood sandbox}: restores into a temporary folder, and serves that until Ctrl-C. */
@Command(
    name = "sandbox",
    description = "Runs a disposable copy of a cluster, a backup or an archive, with its history.",
    mixinStandardHelpOptions = true,
    footer = {
      "The copy listens only on this machine, and never writes to its source. Ctrl-C stops it, and deletes its files.",
      "Every client must log in. The default user has all rights, with the password in "
          + SandboxCommand.PASSWORD_VARIABLE
          + ", or else with a new one that is printed. Other users keep their passwords."
    })
@Page(
    examples = {
      "heartwood sandbox redis://10.0.0.1:6379",
      "heartwood sandbox s3://backups/archive --at -3d"
    },
    groups = {
      "The data: --at --allow-missing",
      "The node: --port --tmp-dir",
      "Reading a running cluster: --rate --source-cacert --source-cert --source-key --source-sni"
    })
public final class SandboxCommand implements Callable<Integer> {
  static final String PASSWORD_VARIABLE = "HEARTWOOD_REQUIREPASS";
  static final String HOST = "127.0.0.1";

  private static final int DEFAULT_PORT = 6400;
  private static final int PASSWORD_BYTES = 16;

  @Mixin private SandboxSource source = new SandboxSource();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for clients; 0: any free one.  Default: 6400, if it is free.")
  private @Nullable Integer port;

  @Option(
      names = "--tmp-dir",
      paramLabel = "DIR",
      description =
          "Where to keep the files. A running cluster needs space for twice its data. "
              + TemporaryDisk.DEFAULT)
  private @Nullable Path givenParent;

  private final Jvm jvm;

  public SandboxCommand(Jvm jvm) {
    this.jvm = jvm;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path parent = givenParent != null ? givenParent : TemporaryDisk.folder();
    if (port != null && port != 0 && !FreePorts.isFree(HOST, ClientOptions.requirePort(port))) {
      throw Failure.failed("port " + port + " is in use. Choose another with --port.");
    } else if (!Files.isDirectory(parent)) {
      throw Failure.usage(parent + " is no directory. Name one with --tmp-dir.");
    }
    String given = System.getenv().getOrDefault(PASSWORD_VARIABLE, "");
    String password = given.isEmpty() ? newPassword() : given;
    jvm.prepareNetwork();
    SandboxFolder folder = SandboxFolder.createIn(parent);
    Sandbox sandbox = new Sandbox(folder);
    jvm.atExit(sandbox::close);
    try {
      ServerConfig config = config(folder.path().resolve("data"), password);
      Restore.Result restored = source.restore(config, folder.path().resolve("backup"));
      jvm.configureLog(config);
      // The sandbox must refuse writes before a node on the same disk does.
      ServerConfig serving =
          config.with(Directives.DISK_MIN_FREE, DiskGuard.of(folder.path()).marginBytes());
      ServerNode node =
          Waiting.during("starting the node", () -> sandbox.start(withPorts(serving)));
      new Welcome(node, given.isEmpty() ? password : null, Stdio.outWriter())
          .print(restored, folder.path());
      jvm.trimHeap(node::isAtRest, node::vectorCopyBytes);
      node.awaitEnd();
      return node.hasFailed() ? ExitCode.FAILED : ExitCode.OK;
    } catch (IOException | RuntimeException e) {
      if (sandbox.isClosed()) {
        return ExitCode.FAILED; // A signal has deleted the files under the restore.
      }
      throw e;
    } finally {
      sandbox.close();
    }
  }

  private static String newPassword() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /**
   * Other HEARTWOOD_ variables do not count: those of a production node name its peers and ports.
   */
  private static ServerConfig config(Path directory, String password) {
    Map<String, String> variables = new HashMap<>(DiskGuard.variables());
    variables.put("HEARTWOOD_DIR", directory.toString());
    variables.put(PASSWORD_VARIABLE, password);
    try {
      return ConfigReader.read(
          List.of(
              "--port",
              "0",
              "--cluster-enabled",
              "yes",
              "--dashboard",
              "yes",
              "--loglevel",
              "warning"),
          variables,
          remark -> {});
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    }
  }

  /** The restore may take long, so free ports are chosen only after it. */
  private ServerConfig withPorts(ServerConfig config) throws IOException {
    int clients = port != null ? port : FreePorts.isFree(HOST, DEFAULT_PORT) ? DEFAULT_PORT : 0;
    return config
        .with(Directives.PROXY_PORT, clients == 0 ? FreePorts.any(HOST) : clients)
        .with(Directives.ADMIN_PORT, FreePorts.any(HOST));
  }
}
