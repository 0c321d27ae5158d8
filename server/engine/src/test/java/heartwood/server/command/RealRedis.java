package heartwood.server.command;

import heartwood.testsupport.Installed;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.RedisProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real server, on a socket of its own, to compare ourselves with. */
public final class RealRedis implements Server {
  private final Map<String, Boolean> features = new HashMap<>();
  private final RedisProcess process;
  private final SocketChannel channel;
  private final RespChannel wire;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);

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
    try {
      return new RealRedis(RedisProcess.start(server, flags));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens another connection, which the caller must close. */
  public SocketChannel connect() throws IOException {
    return process.connect();
  }

  @Override
  public Object call(byte[]... command) {
    List<String> words = new ArrayList<>();
    for (byte[] argument : command) {
      words.add(new String(argument, StandardCharsets.ISO_8859_1));
    }
    return RespTree.parse(send(words.toArray(new String[0])));
  }

  /**
   * Runs a command, and returns the channels and payloads of the messages that come with it. The
   * connection must be in RESP3 and have a pattern of its own.
   */
  public List<String> messagesOf(byte[]... command) {
    try {
      String end = "the end";
      wire.write(
          Stream.of(command).map(word -> new String(word, StandardCharsets.ISO_8859_1)).toList());
      wire.write(List.of("ECHO", end));
      List<String> messages = new ArrayList<>();
      while (true) {
        Object value = RespTree.parsePlain(wire.receive());
        if (value.equals(end)) {
          return messages;
        } else if (value.equals(">4")) {
          wire.receive(); // pmessage
          wire.receive(); // the pattern
          messages.add(
              RespTree.parsePlain(wire.receive()) + " " + RespTree.parsePlain(wire.receive()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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

  /** Sends commands whose words are separated by spaces, and drops their replies. */
  public void pipeline(String... lines) {
    try {
      for (String line : lines) {
        wire.write(List.of(line.split(" ", -1)));
      }
      for (int i = 0; i < lines.length; i++) {
        wire.receive();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #pipeline}, but does not parse the replies, so they may be very long. */
  public void pipelineUnparsed(List<String> lines) {
    try {
      for (String line : lines) {
        wire.write(List.of(line.split(" ", -1)));
      }
      wire.write(List.of("ECHO", "the end"));
      String tail = "";
      while (!tail.endsWith("the end\r\n")) {
        int length = channel.read(buffer.clear());
        if (length < 0) {
          throw new IOException("closed");
        }
        int last = Math.min(length, 16);
        tail = tail.substring(Math.max(0, tail.length() - 16));
        tail += new String(buffer.array(), length - last, last, StandardCharsets.ISO_8859_1);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The reply as it goes over the wire, one char per byte; so are the words. */
  public String send(String... words) {
    try {
      wire.write(List.of(words));
      return wire.receive();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
