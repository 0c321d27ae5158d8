package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.testsupport.Await;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.cluster.FreeBasePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tools on a node of {@code heartwood init}, whose certificate expires in a day. */
@Tag("long")
@Tag("slow")
class ClusterDirToolsTest {
  private static final String WARNING = "Warning: [^\n]*certificate";

  private final int port = FreeBasePort.find(6) + 1;
  private final Path folder;
  @AutoClose private final ServerNode node;
  @AutoClose private final RetryingClient admin;

  ClusterDirToolsTest(@TempDir Path parent) {
    folder = parent.resolve("Ann's cluster");
    ToolRun.succeeding("init", "--out", folder, "--port", port, "127.0.0.1");
    ToolRun.succeeding("certs", "--renew", "--cluster-dir", folder, "--days", 1);
    ClusterDir cluster = ClusterDir.read(folder);
    ClusterDir.Node only = cluster.nodes().get(0);
    node = ServerNode.start(only.config(), null);
    admin = RetryingClient.connect(List.of(cluster.connection(only, new ConnectOptions())));
  }

  @Test
  void toolsNeedOnlyTheFolderAndTheirPrintedLinesRun() throws Exception {
    Path rdb = folder.resolveSibling("dump.rdb");
    Path backup = folder.resolveSibling("backup");
    admin.call("SET", "k", "old");
    ToolRun.succeeding("export", "--dir", folder, "--to", rdb);
    ToolRun.succeeding(
        "backup", "--cluster-dir", folder, "-h", "127.0.0.1", "--user", "archive", "--to", backup);
    assertThat(backup).isNotEmptyFile();
    assertThat(ToolRun.succeeding("defrag", "--cluster-dir", folder)).contains("freed");
    String imported = ToolRun.succeeding("import", "--cluster-dir", folder, "--replace", rdb);
    assertThat(runPrinted(imported)).contains("No import is running");

    admin.call("TIMELINE", "PIN", "before", "now");
    admin.call("SET", "k", "new");
    await("admin", "changes", "--cluster-dir", folder, "--from", "#before");
    String done =
        ToolRun.succeeding(
            "rewind", "--cluster-dir", folder, "--yes", "--match", "k*", "--to", "#before");
    assertThat(Words.text(admin.call("GET", "k"))).isEqualTo("old");
    runPrinted(done.replace("--only-rewound", "--only-rewound --yes"));
    assertThat(Words.text(admin.call("GET", "k"))).isEqualTo("new");
  }

  @Test
  void warningsAreShownOrCalledUnknown() throws Exception {
    await(WARNING, "status", "--cluster-dir", folder);
    await("^Connect to rediss://127.0.0.1:" + port + "\nSentinels", "status", "--dir", folder);
    await(WARNING, "watch", "--cluster-dir", folder, "-p", port);
    await(WARNING, "watch", "--cluster-dir", folder, "-p", node.adminPort());
    await("rejected the given password", "watch", "--cluster-dir", folder, "-p", port, "-a", "no");

    admin.call("ACL", "SETUSER", "viewer", "on", ">pw", "+info");
    for (String tool : List.of("status", "watch")) {
      await(
          WARNING,
          tool,
          "-p",
          port,
          "--cacert",
          folder.resolve("ca.crt"),
          "--user",
          "viewer",
          "-a",
          "pw");
    }
    Files.writeString(folder.resolve("admin-token"), "outdated");
    await(WARNING, "status", "--cluster-dir", folder);

    Path config = folder.resolve("127.0.0.1/heartwood.conf");
    Files.writeString(config, Files.readString(config) + "admin-port " + node.port() + "\n");
    await("Warnings unknown for 127.0.0.1:" + node.port(), "status", "--cluster-dir", folder);
    await("\"warningsKnown\":false", "status", "--cluster-dir", folder, "--json");
  }

  /** Runs the last command line in a tool's output, as a shell splits it. */
  private static String runPrinted(String output) throws Exception {
    String line = output.substring(output.lastIndexOf("heartwood ")).split("\n", 2)[0];
    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + line).start();
    return ToolRun.succeeding(shell.inputReader(UTF_8).lines().skip(1).toArray());
  }

  /** On a busy machine the node may reply later than a tool waits, so this asks again. */
  private static void await(String pattern, Object... words) {
    Await.value(
        pattern,
        Duration.ofMinutes(1),
        () -> ToolRun.of(words).text(),
        text -> text.matches("(?s).*" + pattern + ".*"));
  }
}
