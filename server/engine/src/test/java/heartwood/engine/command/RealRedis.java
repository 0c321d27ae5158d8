package heartwood.engine.command;

import heartwood.testsupport.Installed;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.RedisProcess;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A real server, on a socket of its own, to compare ourselves with. */
public final class RealRedis implements Server {
  private final Map<String, Boolean> features = new HashMap<>();
  private final RedisProcess process;
  private final SocketChannel channel;
  private final RespChannel wire;

  private RealRedis(RedisProcess process) throws IOException {
    this.process = process;
    this.channel = process.connect();
    this.wire = new RespChannel(channel);
  }

  /** Starts Redis 7.0. */
  public static RealRedis start(String... flags) {
    return start(RealServer.REDIS_7_0, flags);
  }

  public static RealRedis start(RealServer server, String... flags) {
    Installed.requireReferenceFloats();
    return Unchecked.get(() -> new RealRedis(RedisProcess.start(server, flags)));
  }

  /** Opens another connection, which the caller must close. */
  public SocketChannel connect() throws IOException {
    return process.connect();
  }

  @Override
  public Object call(byte[]... command) {
    return RespTree.parse(send(CommandLine.words(command).toArray(String[]::new)));
  }

  /**
   * Runs a command, and returns the channels and payloads of the messages that come with it. The
   * connection must be in RESP3 and have a pattern of its own.
   */
  public List<String> messagesOf(byte[]... command) {
    String end = "the end";
    write(CommandLine.words(command));
    write(List.of("ECHO", end));
    List<String> messages = new ArrayList<>();
    while (true) {
      Object value = RespTree.parsePlain(receive());
      if (value.equals(end)) {
        return messages;
      } else if (value.equals(">4")) {
        receive(); // pmessage
        receive(); // the pattern
        messages.add(RespTree.parsePlain(receive()) + " " + RespTree.parsePlain(receive()));
      }
    }
  }

  /** Whether this server has a command, such as "DELEX", or an option of one: "SET IFEQ". */
  public boolean has(String feature) {
    return features.computeIfAbsent(
        feature,
        unknown -> {
          String[] words = feature.split(" ", -1);
          String docs = send("COMMAND", "DOCS", words[0]);
          return docs.contains(words.length == 1 ? "summary" : "\r\n" + words[1] + "\r\n");
        });
  }

  /** The keys of the selected database, one char per byte. */
  public List<String> keys() {
    return ((List<?>) RespTree.parsePlain(send("KEYS", "*")))
        .stream().map(String::valueOf).toList();
  }

  /** Sends commands whose words are separated by spaces. Drops their replies without parsing. */
  public void pipelineUnparsed(List<String> lines) {
    Unchecked.get(() -> wire.pipelineUnparsed(lines));
  }

  /** The reply as it goes over the wire, one char per byte; so are the words. */
  public String send(String... words) {
    write(List.of(words));
    return receive();
  }

  private void write(List<String> words) {
    Unchecked.run(() -> wire.write(words));
  }

  private String receive() {
    return Unchecked.get(wire::receive);
  }

  @Override
  public void close() {
    try (process) {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
