package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.tools.cli.PromptCommands;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.Failure;
import heartwood.tools.launch.JvmFlags;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What the demo's prompt does besides Redis' commands: it kills and restarts nodes, and runs
 * subcommands on the demo's cluster. Confined to the prompt's thread.
 */
final class DemoPrompt implements PromptCommands {
  /**
   * Environment variables that a subcommand does not inherit. They would lead it to another
   * cluster, or make its login fail.
   */
  private static final Set<String> FOREIGN_VARIABLES =
      Set.of("HEARTWOOD_CLUSTER_DIR", "REDISCLI_AUTH", "HEARTWOOD_ADMIN_TOKEN");

  private static final int EXIT_AFTER_CTRL_C = 130;

  private final DemoCluster cluster;
  private final RedisClient client;

  /**
   * @param client the prompt's own, which moves to another node if its node stops
   */
  DemoPrompt(DemoCluster cluster, RedisClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  @Override
  public List<String> help() {
    return List.of(
        "kill leader    crash the leader; or a node by its number, as in kill 2",
        "restart        start all stopped nodes again; or one, as in restart 2",
        "heartwood ...  run a subcommand on the demo's cluster, as in heartwood status");
  }

  @Override
  public boolean tryRun(List<String> words, PrintStream out) throws IOException {
    List<String> arguments = words.subList(1, words.size());
    try {
      switch (words.get(0).toLowerCase(Locale.ROOT)) {
        case "kill" -> kill(arguments, out);
        case "restart" -> restart(arguments, out);
        case "heartwood", "./heartwood" -> runSubcommand(arguments, out);
        default -> {
          return false;
        }
      }
    } catch (Failure | StartException e) {
      out.println("(error) " + e.getMessage());
    }
    leaveStoppedNode(out);
    return true;
  }

  private void kill(List<String> arguments, PrintStream out) {
    int leader = cluster.leader();
    boolean meansLeader = String.join(" ", arguments).matches("(?i)(the )?leader");
    if (meansLeader && leader == 0) {
      throw Failure.failed("there is no leader now. If nodes are stopped, type restart.");
    }
    int number = meansLeader ? leader : numberIn(arguments, "type kill leader, or kill NUMBER.");
    long startNanos = System.nanoTime();
    cluster.kill(number);
    out.println("Killed node " + number + (number == leader ? ", the leader." : "."));
    out.flush();
    if (!cluster.hasMajority()) {
      out.println("No majority of the nodes is left, so commands fail until you type restart.");
    } else if (number == leader) {
      cluster.awaitService();
      out.printf(
          "Node %d took over, and the cluster answered again after %,d ms.%n",
          cluster.leader(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }
  }

  private void restart(List<String> arguments, PrintStream out) {
    List<Integer> numbers;
    if (arguments.isEmpty() || String.join(" ", arguments).matches("(?i)(the )?leader")) {
      numbers = cluster.stopped();
    } else {
      numbers = List.of(numberIn(arguments, "type restart, or restart NUMBER."));
    }
    if (numbers.isEmpty()) {
      out.println("All nodes are running.");
      return;
    }
    for (int number : numbers) {
      cluster.restart(number);
      out.println("Node " + number + " is running again.");
    }
    out.flush();
    if (cluster.hasMajority()) {
      cluster.awaitService();
      out.println("Node " + cluster.leader() + " is the leader.");
    }
  }

  private static int numberIn(List<String> arguments, String advice) {
    String text = String.join(" ", arguments);
    if (!text.matches("(?i)(n|node )?\\d{1,2}")) {
      throw Failure.usage(advice);
    }
    return Integer.parseInt(text.replaceAll("\\D", ""));
  }

  /**
   * The subcommand gets a process of its own, so it asks its questions and obeys Ctrl-C as in a
   * second terminal. Its default ports are the demo's, so it never reaches a Redis on 6379.
   */
  private void runSubcommand(List<String> arguments, PrintStream out) throws IOException {
    List<Integer> ports = cluster.nodes().stream().map(ServerNode::proxyPort).toList();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JvmFlags.ofCommand(arguments));
    command.addAll(new DefaultPorts(ports, cluster.nodes().get(0).port() - 1).jvmFlags());
    command.add("-Dheartwood.terminals=in,out");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "heartwood.tools.Main"));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().keySet().removeAll(FOREIGN_VARIABLES);
    if (builder.start().onExit().join().exitValue() == EXIT_AFTER_CTRL_C) {
      out.println();
    }
  }

  private void leaveStoppedNode(PrintStream out) throws IOException {
    List<ServerNode> running = cluster.running();
    if (running.isEmpty()) {
      client.close();
      return;
    }
    if (running.stream().noneMatch(node -> node.proxyPort() == client.options().port())) {
      ServerNode next = running.get(0);
      client.moveTo(next.proxyPort());
      out.println("The node of this shell has stopped, so use another one:");
      out.print(DemoScreen.addresses(next));
    }
    client.connection(); // Otherwise the prompt would say that it is not connected.
  }
}
