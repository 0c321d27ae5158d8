package heartwood.engine.command.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.TreeSink;
import heartwood.engine.keyspace.event.KeyspaceEvent.Published;
import heartwood.engine.pubsub.SubscriberRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** PUBLISH as a part of another command: of a transaction or a script. */
class PublishInsideTest {
  private static final CommandTable TABLE = new CommandTable();

  static {
    PubSubCommands.register(TABLE, new SubscriberRegistry());
  }

  private final DataServer server = new DataServer();
  private final TreeSink reply = new TreeSink();
  private final List<String> published = new ArrayList<>();

  PublishInsideTest() {
    server
        .keyspace
        .events()
        .listener(
            events ->
                events.forEach(
                    event -> {
                      if (event instanceof Published message) {
                        published.add(
                            (message.isSharded() ? "shard " : "")
                                + new String(message.channel(), ISO_8859_1)
                                + " "
                                + new String(message.message(), ISO_8859_1));
                      }
                    }));
  }

  private static KeyspaceCommand calling(String... lines) {
    return (args, keyspace, sink) -> {
      for (String line : lines) {
        Arguments inner =
            Arguments.of(
                Stream.of(line.split(" "))
                    .map(word -> word.getBytes(ISO_8859_1))
                    .toArray(byte[][]::new));
        CommandCall.inner(requireNonNull(TABLE.lookup(inner)), inner, 0, keyspace, sink);
      }
    };
  }

  private Object write(KeyspaceCommand command) {
    server.revision++;
    server.executor.write(
        command,
        Arguments.of(new byte[0]),
        0,
        server.store.write(server.revision),
        server.context(),
        reply);
    return reply.take();
  }

  @Test
  void messagesLeaveTogetherWhenTheRevisionIsCommitted() {
    KeyspaceCommand command =
        (args, keyspace, sink) -> {
          sink.array(2);
          calling("PUBLISH news one", "SPUBLISH part two").run(args, keyspace, sink);
          assertThat(published).isEmpty();
        };

    assertThat(write(command)).isEqualTo(List.of("0", "0"));
    assertThat(published).containsExactly("news one", "shard part two");
  }

  @Test
  void aDiscardedRevisionPublishesNothing() {
    write(
        (args, keyspace, sink) -> {
          calling("PUBLISH news one").run(args, keyspace, sink);
          throw new IllegalStateException("as planned");
        });
    write(calling("PUBLISH news two"));

    assertThat(published).containsExactly("news two");
  }

  @Test
  void readOnlyScriptCannotPublish() {
    server.executor.read(
        calling("PUBLISH news one"),
        Arguments.of(new byte[0]),
        0,
        server.store.read(),
        server.context(),
        reply);

    assertThat(reply.take())
        .isEqualTo("-ERR Write commands are not allowed from read-only scripts.");
    write(calling("PUBLISH news two"));
    assertThat(published).containsExactly("news two");
  }
}
