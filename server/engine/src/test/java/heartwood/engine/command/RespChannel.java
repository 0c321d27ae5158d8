package heartwood.engine.command;

import heartwood.testsupport.Texts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes commands to a socket and reads its replies, one char per byte. */
public final class RespChannel {
  private final SocketChannel channel;
  private final StringBuilder received = new StringBuilder();
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);

  public RespChannel(SocketChannel channel) {
    this.channel = channel;
  }

  public void write(List<String> words) throws IOException {
    writeText(Texts.request(words.toArray(String[]::new)));
  }

  private void writeText(String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Texts.latin1(text));
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  public String receive() throws IOException {
    int length = received.isEmpty() ? -1 : RespTree.completeLength(received.toString());
    while (length < 0) {
      read();
      length = RespTree.completeLength(received.toString());
    }
    String reply = received.substring(0, length);
    received.delete(0, length);
    return reply;
  }

  /**
   * Sends inline commands in one write. Returns their replies unparsed, so they may be very long.
   */
  public String pipelineUnparsed(List<String> lines) throws IOException {
    writeText(String.join("\r\n", lines) + "\r\nECHO the-end\r\n");
    while (received.indexOf("the-end\r\n", received.length() - 16) < 0) {
      read();
    }
    String replies = received.toString();
    received.setLength(0);
    return replies;
  }

  private void read() throws IOException {
    int length = channel.read(buffer.clear());
    if (length < 0) {
      throw new IOException("closed; so far: " + received);
    }
    received.append(new String(buffer.array(), 0, length, StandardCharsets.ISO_8859_1));
  }
}
