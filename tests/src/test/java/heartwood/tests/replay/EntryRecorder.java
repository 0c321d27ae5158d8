package heartwood.tests.replay;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.LogEntry;
import heartwood.resp.netty.ReplyDecoder;
import heartwood.resp.netty.RequestEncoder;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.docs.DocPages;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the {@link Recording} of the latest cluster version: sends the {@link Workload} to a node
 * of this build, asks for the digest after each command, and then reads the node's log. The node
 * begins at the floor. docs/internals/testing.md has the command.
 *
 * <p>{@code -Drecord.kind=undos} makes a version's second recording, of undos. {@code
 * -Drecord.kind=loads} records {@code loads.txt}, which has the commands that were tuned after
 * their release. Record a released version only in a checkout of its own release.
 */
class EntryRecorder {
  private static final int VERSION = ClusterVersion.LATEST;
  private static final long MAX_PAUSE_MILLIS = 300;

  private record Result(String command, String reply, long appliedIndex, long digest) {}

  private final String kind = System.getProperty("record.kind", "version");
  private final int port = FreePorts.find(1).get(0);
  private final List<Result> results = new ArrayList<>();

  @Test
  void record(@TempDir Path directory) throws Exception {
    String build = heartwood("--version").start().inputReader().readLine();
    Path data = directory.resolve("data");
    ProcessBuilder server = heartwood("server", "--port", "" + port, "--dir", data.toString());
    server.command().addAll(List.of(SteadyFlags.with("--cluster-allow-cross-slot", "yes")));
    server.command().addAll(List.of("--cluster-version-max", "" + ClusterVersion.FLOOR));
    Path users = Files.createFile(directory.resolve("users.acl"));
    server.command().addAll(List.of("--aclfile", users.toString(), "--command-budget", "32mb"));
    Process node = server.inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start();
    try {
      awaitInfo("raft_cluster_version:" + ClusterVersion.FLOOR);
      send(
          switch (kind) {
            case "undos" -> Workload.ofUndos();
            case "loads" -> Workload.ofLoads();
            default -> Workload.ofVersion();
          });
    } finally {
      node.destroyForcibly().waitFor();
    }
    new Recording(build, steps(data.resolve("log"))).write(kind, VERSION);
    Replayer.requireSameResults(kind, VERSION);
  }

  private static ProcessBuilder heartwood(String... arguments) {
    Path launcher = DocPages.root().resolve("heartwood");
    ProcessBuilder builder = new ProcessBuilder(launcher.toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("HEARTWOOD_START_ARCHIVE", "no");
    return builder;
  }

  private void send(List<List<String>> commands) throws IOException, InterruptedException {
    try (Connection client = new Connection(port);
        Connection other = new Connection(port)) {
      boolean isOtherBlocked = false;
      for (List<String> command : commands) {
        List<String> words = new ArrayList<>(command);
        if (words.contains("$REVISION")) {
          words.set(words.indexOf("$REVISION"), field(other.call(List.of("TIMELINE", "NOW")), ":"));
        }
        String reply = "";
        switch (words.get(0)) {
          case "ADVANCE" -> Thread.sleep(Math.min(Long.parseLong(words.get(1)), MAX_PAUSE_MILLIS));
          case "UPGRADE" -> {
            other.call(List.of("CONFIG", "SET", "cluster-version-max", "" + VERSION));
            awaitInfo("raft_cluster_version:" + VERSION);
          }
          case "BLOCKED" -> {
            other.send(words.subList(1, words.size()));
            awaitInfo("blocked_clients:1");
            isOtherBlocked = true;
            continue;
          }
          default -> reply = client.call(words) + (isOtherBlocked ? other.receive() : "");
        }
        isOtherBlocked = false;
        String info = other.call(List.of("INFO", "raft"));
        results.add(
            new Result(
                Recording.shortened(String.join(" ", words)),
                Recording.shortened(reply),
                Long.parseLong(field(info, "raft_applied_index:")),
                Long.parseUnsignedLong(field(info, "raft_state_digest:"), 16)));
      }
    }
  }

  private static String field(String reply, String name) {
    int start = reply.indexOf(name) + name.length();
    return reply.substring(start, reply.indexOf('\r', start));
  }

  private void awaitInfo(String line) {
    Await.until(
        line,
        () -> {
          try (Connection connection = new Connection(port)) {
            return connection.call(List.of("INFO", "everything")).contains(line);
          } catch (IOException e) {
            return false; // The node does not listen yet.
          }
        });
  }

  /** Leaves out the commands that logged nothing. */
  private List<Recording.Step> steps(Path logDirectory) {
    List<Recording.Step> steps = new ArrayList<>();
    try (LmdbLogStore log =
        LmdbLogStore.open(logDirectory, NodeData.logOptions(ServerConfig.defaults()))) {
      long next = 1;
      for (Result result : results) {
        List<LogEntry> entries = new ArrayList<>();
        for (; next <= result.appliedIndex(); next++) {
          entries.add(log.read(next, next, Integer.MAX_VALUE).get(0));
        }
        if (!entries.isEmpty()) {
          steps.add(new Recording.Step(result.command(), result.reply(), result.digest(), entries));
        }
      }
    }
    return steps;
  }

  /** Returns each reply as it was on the wire, with one character for each byte. */
  private static final class Connection implements AutoCloseable {
    private final Socket socket;

    Connection(int port) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout((int) BOUND.toMillis());
    }

    String call(List<String> words) throws IOException {
      send(words);
      return receive();
    }

    void send(List<String> words) throws IOException {
      ByteBuf request = Unpooled.buffer();
      RequestEncoder.encode(request, words.stream().map(w -> w.getBytes(ISO_8859_1)).toList());
      socket.getOutputStream().write(ByteBufUtil.getBytes(request));
    }

    String receive() throws IOException {
      ByteBuf reply = Unpooled.buffer();
      ReplyDecoder decoder = new ReplyDecoder();
      do {
        if (reply.writeBytes(socket.getInputStream(), 8192) < 0) {
          throw new EOFException("the node closed the connection");
        }
      } while (decoder.decode(reply) == null);
      return reply.toString(0, reply.writerIndex(), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
