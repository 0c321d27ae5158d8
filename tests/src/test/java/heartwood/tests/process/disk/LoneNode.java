package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Recovery;
import heartwood.server.disk.recovery.Salvage;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A drop-in in this JVM, started as the command starts it, and one connection. Closing it is a
 * crash that tears no write, and leaves the sync mark current.
 */
final class LoneNode implements AutoCloseable {
  static final Duration BOUND = Duration.ofMinutes(1);
  static final String PASSWORD = "made-up";
  static final String STATE = "state/state-0/data.mdb";

  final ServerNode node;
  final RawConnection client;

  LoneNode(Path directory, String... flags) throws Exception {
    ServerConfig config = config(directory, flags);
    node = ServerNode.start(config, null);
    Await.until(
        "the version", BOUND, () -> node.hasFailed() || new NodeControl(node).isServingUnder(node));
    if (node.hasFailed()) {
      node.awaitEnd();
      throw new StartException("the node has failed");
    }
    client = RawConnection.open(node.port(), BOUND);
  }

  static ServerConfig config(Path directory, String... flags) throws ConfigException {
    List<String> all =
        new ArrayList<>(
            List.of(
                SteadyFlags.with(
                    "--dir",
                    directory.toString(),
                    "--port",
                    "0",
                    "--cluster-enabled",
                    "no",
                    "--busy-poll-us",
                    "0",
                    "--rescue-password",
                    PASSWORD)));
    all.addAll(List.of(flags));
    return ConfigReader.read(all).withDropIn(true);
  }

  /** Sends commands whose words have no spaces, and returns the last reply. None may fail. */
  Reply run(String... commands) {
    Reply reply = Reply.Null.PLAIN;
    for (String command : commands) {
      reply = client.ask(command.split(" ", -1));
      assertThat(RawConnection.errorOf(reply)).as(command).isNull();
    }
    return reply;
  }

  /** Checks that a login is needed, and logs in. */
  LoneNode logIn() {
    try {
      assertThat(RawConnection.errorOf(client.ask("DBSIZE"))).startsWith("NOAUTH");
      assertThat(RawConnection.errorOf(client.ask("AUTH", "default", "revoked")))
          .startsWith("WRONGPASS");
      run("AUTH rescue " + PASSWORD);
      return this;
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /** A change of the users is confirmed when a checkpoint has it. */
  void checkpoint() {
    run("ACL SETUSER marker resetpass >" + UUID.randomUUID());
  }

  /** Deletes the entries that a node which has stopped in order no longer needs. */
  static void compactLog(Path directory) {
    try (LmdbLogStore log = LmdbLogStore.open(directory.resolve("log"), LmdbOptions.forLog())) {
      log.compact(log.lastIndex());
    }
  }

  /** Returns the report, which is empty if nothing is lost. */
  static String salvage(Path directory) throws Exception {
    return salvage(directory, false);
  }

  static String salvage(Path directory, boolean dropsHistory) throws Exception {
    try (Salvage salvage = new Salvage(config(directory), step -> {})) {
      if (dropsHistory) {
        salvage.dropHistory();
      }
      salvage.prepare(new Recovery.Options(true, Set.of(), false));
      Path report = salvage.commit().resolve("REPORT.txt");
      return Files.exists(report) ? Files.readString(report) : "";
    }
  }

  /**
   * Relative paths. Without the locks, because closing such a file would release this JVM's lock.
   * Without RECENT, whose length differs from run to run, and would change what a seed does.
   */
  static List<Path> filesOf(Path directory) {
    return Directories.list(directory).stream()
        .flatMap(
            child ->
                Files.isDirectory(child)
                    ? filesOf(child).stream().map(child::resolve)
                    : Stream.of(child))
        .map(directory::relativize)
        .filter(path -> !path.toString().matches(".*(LOCK|RECENT|lock.mdb|[.]new)"))
        .toList();
  }

  static void copy(Path from, Path to) throws IOException {
    for (Path file : filesOf(from)) {
      Files.createDirectories(to.resolve(file).getParent());
      Files.copy(from.resolve(file), to.resolve(file));
    }
  }

  @Override
  public void close() {
    client.close();
    new NodeControl(node).halt();
  }
}
