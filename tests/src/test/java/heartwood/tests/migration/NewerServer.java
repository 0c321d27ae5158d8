package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.resp.Reply;
import heartwood.server.threads.Daemons;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RawLines;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Stands in for a later release: a proxy that edits the replies of a real server. Thread-safe. */
final class NewerServer implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final ClientOptions real;
  private final BiFunction<List<String>, Reply, Reply> edit;

  NewerServer(Redis redis, BiFunction<List<String>, Reply, Reply> edit) throws IOException {
    real = ClientOptions.of("127.0.0.1", redis.client.port).withTimeout(Client.BOUND);
    this.edit = edit;
    Daemons.of("newer-server", this::serve).start();
  }

  /** A copy of a payload with another version. */
  static byte[] payload(byte[] payload, int version) {
    byte[] copy = payload.clone();
    copy[copy.length - 10] = (byte) version;
    return withChecksum(copy);
  }

  /** Corrects the last eight bytes of a file or a payload. */
  static byte[] withChecksum(byte[] bytes) {
    long crc = 0;
    for (int i = 0; i < bytes.length - 8; i++) {
      crc ^= bytes[i] & 0xff;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) * 0x95ac9329ac4bc9b5L);
      }
    }
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(bytes.length - 8, crc);
    return bytes;
  }

  String url() {
    return "redis://127.0.0.1:" + listener.getLocalPort();
  }

  private void serve() {
    try (Socket socket = listener.accept();
        RedisClient server = new RedisClient(real)) {
      Daemons.of("newer-server", this::serve).start();
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      while (!listener.isClosed()) {
        List<byte[]> command = new ArrayList<>();
        for (int rest = readLength(in); rest > 0; rest--) {
          command.add(in.readNBytes(readLength(in)));
          in.skipNBytes(2);
        }
        List<String> words = command.stream().map(word -> new String(word, ISO_8859_1)).toList();
        socket
            .getOutputStream()
            .write(encode(edit.apply(words, server.call(command))).getBytes(ISO_8859_1));
      }
    } catch (IOException expected) {
      // The client or the listener has closed.
    }
  }

  private static int readLength(InputStream in) throws IOException {
    return Integer.parseInt(RawLines.read(in).substring(1));
  }

  private static String encode(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return "*"
          + array.elements().size()
          + "\r\n"
          + array.elements().stream().map(NewerServer::encode).collect(Collectors.joining());
    } else if (reply instanceof Reply.BulkString) {
      byte[] bytes = Words.bytes(reply);
      return "$" + bytes.length + "\r\n" + new String(bytes, ISO_8859_1) + "\r\n";
    } else if (reply instanceof Reply.IntegerReply integer) {
      return ":" + integer.value() + "\r\n";
    } else if (reply instanceof Reply.SimpleError error) {
      return "-" + error.message() + "\r\n";
    }
    return reply instanceof Reply.Null ? "$-1\r\n" : "+" + Words.text(reply) + "\r\n";
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
