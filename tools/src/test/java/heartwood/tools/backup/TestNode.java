package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.BootPeriod;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.SingleNode;
import heartwood.testsupport.Unchecked;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A single node in this JVM, with one connection to it. */
public final class TestNode implements AutoCloseable {
  static final Duration BOUND = Duration.ofMinutes(2);

  private final ServerNode node;
  public final RedisClient client;

  public TestNode(Path directory, String... flags) throws ConfigException {
    this(directory, Clock.systemUTC(), flags);
  }

  public TestNode(Path directory, Clock clock, String... flags) throws ConfigException {
    node =
        BootPeriod.skip(
            ServerNode.start(ConfigReader.read(SingleNode.flags(directory, flags)), null, clock));
    client = new RedisClient(options());
  }

  ClientOptions options() {
    return ClientOptions.of("127.0.0.1", node.port()).withTimeout(BOUND);
  }

  public String port() {
    return String.valueOf(node.port());
  }

  /** The reply as text, with spaces between the elements of an array. */
  public String call(String... words) {
    return Unchecked.get(() -> text(client.call(words)));
  }

  /** Runs commands that must succeed. Their words are divided by spaces. */
  public void run(String... lines) {
    for (String line : lines) {
      assertThat(call(line.split(" ", -1))).as(line).doesNotStartWith("(error)");
    }
  }

  /** The last revision, as a moment. */
  public String now() {
    return "@" + call("TIMELINE", "NOW").split(" ", -1)[0];
  }

  public long info(String field) {
    Reply info = Unchecked.get(() -> client.call("INFO", "everything"));
    return Long.parseLong(Replied.fields(info).get(field));
  }

  public static String text(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().map(TestNode::text).collect(Collectors.joining(" "));
    } else if (reply instanceof Reply.BulkString bulk) {
      return bulk.value().utf8();
    } else if (reply instanceof Reply.IntegerReply integer) {
      return String.valueOf(integer.value());
    } else if (reply instanceof Reply.SimpleString simple) {
      return simple.text();
    }
    return reply instanceof Reply.SimpleError error ? "(error) " + error.message() : "(nil)";
  }

  /** Copies a tree, such as the directory of a stopped node. */
  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  @Override
  public void close() {
    client.close();
    node.close();
  }
}
