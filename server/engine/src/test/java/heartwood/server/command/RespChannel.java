package heartwood.server.command;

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
    StringBuilder request = new StringBuilder("*" + words.size() + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    ByteBuffer bytes = ByteBuffer.wrap(request.toString().getBytes(StandardCharsets.ISO_8859_1));
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  public String receive() throws IOException {
    int length = RespTree.completeLength(received.toString());
    while (length < 0) {
      buffer.clear();
      if (channel.read(buffer) < 0) {
        throw new IOException("closed; so far: " + received);
      }
      buffer.flip();
      received.append(StandardCharsets.ISO_8859_1.decode(buffer));
      length = RespTree.completeLength(received.toString());
    }
    String reply = received.substring(0, length);
    received.delete(0, length);
    return reply;
  }
}
