package heartwood.tests.life;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.tests.cluster.FreePorts;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import heartwood.tools.node.Jvm;
import heartwood.tools.node.RedisServerCommand;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Runs nodes and tools in this JVM, through the code of their commands. Node 0 has the volume. */
final class Service {
  static final Duration BOUND = Duration.ofMinutes(1);

  private static final int MAX_BIND_TRIES = 100;
  static final int KILLED = 137;

  /** Ends a tool or a start where it stands. */
  static final class Kill extends Error {}

  /** The lines of the configuration file that all nodes share. */
  final Map<String, String> settings = new TreeMap<>();

  private final List<Integer> ports = FreePorts.find(6);
  private final Volume volume;

  Service(Volume volume) {
    this.volume = volume;
    settings.putAll(Map.of("bind", "127.0.0.1", "busy-poll-us", "0", "leader-wait-ms", "60000"));
  }

  int port(int node) {
    return ports.get(node);
  }

  boolean isCluster() {
    return settings.containsKey("cluster-peers");
  }

  void setCluster(boolean isCluster) {
    settings.keySet().removeIf(name -> name.matches("cluster-peers|peer-insecure|election.*"));
    if (isCluster) {
      settings.put("cluster-peers", peer(0) + " " + peer(1) + " " + peer(2));
      settings.put("peer-insecure", "yes");
      settings.put("election-timeout-ms", "1500");
    }
  }

  private String peer(int node) {
    return "127.0.0.1:" + ports.get(3 + node);
  }

  /** Writes a node's configuration file. */
  Path config(int node, Path directory) {
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(Map.of("dir", directory.toString(), "port", "" + port(node)));
    if (isCluster()) {
      all.put("cluster-self", peer(node));
    }
    String text =
        all.entrySet().stream()
            .map(line -> line.getKey() + " " + line.getValue() + "\n")
            .collect(Collectors.joining());
    return Unchecked.get(() -> Files.writeString(volume.home.resolve(node + ".conf"), text));
  }

  /** A shell that another life is just starting holds all sockets of this JVM for a moment. */
  ServerNode start(int node, Path directory) {
    List<String> arguments = List.of(config(node, directory).toString());
    for (int tries = 1; ; tries++) {
      try {
        return Unchecked.get(() -> new RedisServerCommand(Jvm.SHARED, arguments).startInThisJvm());
      } catch (StartException e) {
        if (tries == MAX_BIND_TRIES || !e.toString().contains("another process is listening")) {
          throw e;
        }
      }
    }
  }

  /** Runs a subcommand. CONFIG and DIR stand for the present file and folder of node 0. */
  ProcessRun run(String command) {
    String[] words =
        command
            .replace("CONFIG", config(0, volume.path).toString())
            .replace("DIR", volume.path.toString())
            .split(" ");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      int exitCode = Stdio.redirect(output, () -> Main.execute(words));
      return new ProcessRun(exitCode, output.toString(UTF_8));
    } catch (Kill kill) {
      return new ProcessRun(KILLED, output.toString(UTF_8));
    }
  }
}
