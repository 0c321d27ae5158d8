package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Bytes;
import heartwood.resp.Reply;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A RESP2 connection for {@link QuickCli}, over TCP or a Unix socket. It does not use the codec,
 * because loading Netty's buffers would take half of the CPU time of a health check. Confined to
 * one thread.
 */
final class PlainConnection implements AutoCloseable {
  private static final byte[] LINE_END = {'\r', '\n'};

  private final SocketChannel channel;
  private final InputStream in;
  private final OutputStream out;

  PlainConnection(SocketAddress address) throws IOException {
    channel = SocketChannel.open(address);
    in = new BufferedInputStream(Channels.newInputStream(channel));
    out = new BufferedOutputStream(Channels.newOutputStream(channel));
  }

  Reply call(List<byte[]> command) throws IOException {
    writeHeader('*', command.size());
    for (byte[] word : command) {
      writeHeader('$', word.length);
      out.write(word);
      out.write(LINE_END);
    }
    out.flush();
    return read();
  }

  private void writeHeader(char type, int count) throws IOException {
    out.write(type);
    out.write(Integer.toString(count).getBytes(US_ASCII));
    out.write(LINE_END);
  }

  private Reply read() throws IOException {
    int type = in.read();
    String line = readLine();
    try {
      return switch (type) {
        case '+' -> new Reply.SimpleString(line);
        case '-' -> new Reply.SimpleError(line);
        case ':' -> new Reply.IntegerReply(Long.parseLong(line));
        case '$' -> line.equals("-1") ? Reply.Null.BULK : readBulk(Integer.parseInt(line));
        case '*' -> line.equals("-1") ? Reply.Null.ARRAY : readArray(Integer.parseInt(line));
        default -> throw new IOException("the reply is not RESP2");
      };
    } catch (IllegalArgumentException e) {
      throw new IOException("the reply has a wrong number", e);
    }
  }

  private Reply readBulk(int length) throws IOException {
    byte[] content = in.readNBytes(length);
    readLine(); // It fails if the content has ended early.
    return new Reply.BulkString(Bytes.wrap(content));
  }

  private Reply readArray(int count) throws IOException {
    List<Reply> elements = new ArrayList<>();
    while (elements.size() < count) {
      elements.add(read());
    }
    return new Reply.Array(elements);
  }

  private String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("Server closed the connection");
      } else if (next != '\r') {
        line.write(next);
      }
    }
    return line.toString(UTF_8);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
