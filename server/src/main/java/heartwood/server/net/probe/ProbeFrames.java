package heartwood.server.net.probe;

import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.net.peer.PeerFrames;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The frame around a probe or an answer. It names no cluster, and its sender means nothing.
 * Stateless.
 */
public final class ProbeFrames {
  private static final NodeId ANY_SENDER = new NodeId(1);

  private ProbeFrames() {}

  /** Returns the whole frame. */
  public static byte[] seal(byte[] body) {
    ByteBuffer frame = ByteBuffer.allocate(Frame.HEADER_BYTES + body.length);
    frame.put(Frame.HEADER_BYTES, body);
    Frame.seal(frame, PeerFrames.PROBE, PeerFrames.NO_CLUSTER, ANY_SENDER);
    return frame.array();
  }

  /** Returns a copy of the body. */
  public static byte[] bodyOf(Frame frame) {
    if (frame.kind() != PeerFrames.PROBE) {
      throw new MalformedException("frame of kind " + frame.kind() + " (expected: a probe)");
    }
    byte[] body = new byte[frame.body().remaining()];
    frame.body().get(body);
    return body;
  }

  /** Reads a frame and returns its body. Blocks. */
  static byte[] read(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    int length = in.readInt();
    int frameBytes = Frame.frameBytes(ByteBuffer.allocate(Integer.BYTES).putInt(0, length));
    ByteBuffer frame = ByteBuffer.allocate(frameBytes).putInt(0, length);
    in.readFully(frame.array(), Integer.BYTES, length);
    return bodyOf(Frame.open(frame, PeerFrames.NO_CLUSTER));
  }
}
