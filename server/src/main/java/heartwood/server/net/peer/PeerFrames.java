package heartwood.server.net.peer;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.MessageCodec;
import heartwood.raft.message.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes and reads the bodies of frames between peers, by kind. Stateless.
 *
 * <pre>
 *   HELLO    purpose(1) stream(2) to(4) incarnation(8)   first frame of who connects, with
 *            redirect(4) proxy(4) peer(4) admin(4) host   where it listens itself, UTF-8
 *   WELCOME  incarnation(8)                                first frame of who accepts
 *   REFUSED  reason, UTF-8                                 then the connection is closed
 *   MESSAGE  one Raft message                              see {@code MessageCodec}
 *   FORWARD, REPLIES                                       see {@code ForwardFormat}, {@code ReplyRecord}
 *   FRAGMENT kind(1) isLast(1) bytes                       a body that is longer than a frame
 *   NEWS     about the sender, see {@link PeerGossip}      on a control connection
 *   PUBSUB_REQUEST, PUBSUB_ANSWER                          see {@link PubSubRequestFormat}; likewise
 *   PROBE    a probe or its answer, see {@code ProbeFormat} the only frame of a connection of its own
 *   SUBSCRIBERS see {@code SubscriberSync}                 on a control connection
 *   COMPRESSED a MESSAGE or FRAGMENT                      see {@link CompressedFrames}
 *   KEEPALIVE  no body                                    from who connects, on a quiet connection
 * </pre>
 */
public final class PeerFrames {
  public static final byte HELLO = 1;
  static final byte WELCOME = 2;
  static final byte REFUSED = 3;
  public static final byte MESSAGE = 4;
  public static final byte FORWARD = 5;
  public static final byte REPLIES = 6;
  static final byte FRAGMENT = 7;
  public static final byte NEWS = 8;
  public static final byte PUBSUB_REQUEST = 9;
  public static final byte PUBSUB_ANSWER = 10;
  public static final byte PROBE = 11;
  public static final byte SUBSCRIBERS = 14;
  static final byte COMPRESSED = 15;
  public static final byte KEEPALIVE = 16;

  /** The cluster in the header of a probe, whose sender belongs to none yet. */
  public static final long NO_CLUSTER = 0;

  private static final int FRAGMENT_HEAD_BYTES = 2;

  /** What a connection is for. */
  public enum Purpose {
    ENTRIES(0),
    CONTROL(1),
    FORWARD(2);

    private final byte code;

    Purpose(int code) {
      this.code = (byte) code;
    }

    static Purpose of(byte code) {
      for (Purpose purpose : values()) {
        if (purpose.code == code) {
          return purpose;
        }
      }
      throw new MalformedException("purpose: " + code + " (expected: 0..2)");
    }
  }

  /**
   * The first frame of a connection.
   *
   * @param stream tells connections of one purpose apart; the newest of each replaces the others
   * @param sender the sender with its addresses, which the other node may not know yet
   */
  public record Hello(
      NodeId from, Purpose purpose, int stream, int to, long incarnation, Member sender) {}

  private PeerFrames() {}

  static ByteBuf hello(
      ByteBufAllocator alloc,
      NodeIdentity self,
      Member sender,
      Purpose purpose,
      int stream,
      NodeId to) {
    byte[] host = sender.host().getBytes(StandardCharsets.UTF_8);
    ByteBuffer body = ByteBuffer.allocate(31 + host.length);
    body.put(purpose.code).putShort((short) stream).putInt(to.number()).putLong(self.incarnation());
    body.putInt(sender.redirectPort()).putInt(sender.proxyPort());
    body.putInt(sender.peerPort()).putInt(sender.adminPort()).put(host);
    return frame(alloc, self, HELLO, body.flip());
  }

  public static Hello readHello(Frame frame) {
    try {
      ByteBuffer body = frame.body();
      Purpose purpose = Purpose.of(body.get());
      int stream = body.getShort();
      int to = body.getInt();
      long incarnation = body.getLong();
      int redirectPort = body.getInt();
      int proxyPort = body.getInt();
      int peerPort = body.getInt();
      int adminPort = body.getInt();
      String host = StandardCharsets.UTF_8.decode(body).toString();
      Member sender = new Member(frame.from(), host, redirectPort, proxyPort, peerPort, adminPort);
      return new Hello(frame.from(), purpose, stream, to, incarnation, sender);
    } catch (BufferUnderflowException e) {
      throw new MalformedException("hello is too short");
    }
  }

  public static ByteBuf welcome(ByteBufAllocator alloc, NodeIdentity self) {
    return frame(alloc, self, WELCOME, ByteBuffer.allocate(8).putLong(self.incarnation()).flip());
  }

  static long readWelcome(Frame frame) {
    if (frame.body().remaining() != 8) {
      throw new MalformedException("welcome: " + frame.body().remaining() + " bytes (expected: 8)");
    }
    return frame.body().getLong();
  }

  public static ByteBuf refused(ByteBufAllocator alloc, NodeIdentity self, String reason) {
    return frame(alloc, self, REFUSED, ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)));
  }

  static String readRefused(Frame frame) {
    return StandardCharsets.UTF_8.decode(frame.body()).toString();
  }

  /** Writes a message to a channel, in fragments if it must: see {@link FragmentWriter}. */
  static void writeMessage(Channel channel, NodeIdentity self, Message message) {
    long bytes = MessageCodec.encodedBytes(message);
    if (bytes > Frame.MAX_BODY_BYTES) {
      List<ByteBuffer> parts = MessageCodec.encodeInParts(message);
      channel.write(new FragmentWriter.Body(MESSAGE, parts), channel.voidPromise());
      return;
    }
    ByteBuf frame = channel.alloc().directBuffer(Frame.HEADER_BYTES + (int) bytes);
    ByteBuffer target = frame.internalNioBuffer(0, Frame.HEADER_BYTES + (int) bytes);
    int start = target.position();
    target.position(start + Frame.HEADER_BYTES);
    MessageCodec.encode(message, target);
    target.flip().position(start);
    Frame.seal(target, MESSAGE, self.clusterId(), self.nodeId());
    channel.write(frame.writerIndex(target.remaining()), channel.voidPromise());
  }

  /** Writes a body of any length. The caller may reuse it afterwards. */
  public static void writeBody(Channel channel, NodeIdentity self, byte kind, ByteBuffer body) {
    if (body.remaining() <= Frame.MAX_BODY_BYTES) {
      channel.write(frame(channel.alloc(), self, kind, body), channel.voidPromise());
    } else {
      ByteBuffer copy = ByteBuffer.allocate(body.remaining()).put(body).flip();
      channel.write(new FragmentWriter.Body(kind, List.of(copy)), channel.voidPromise());
    }
  }

  /** Takes as much of a body as fits into a frame. */
  static ByteBuf nextFragment(ByteBufAllocator alloc, NodeIdentity self, FragmentWriter.Body body) {
    long left = body.bytes();
    int length = (int) Math.min(left, Frame.MAX_BODY_BYTES - FRAGMENT_HEAD_BYTES);
    ByteBuf frame = alloc.directBuffer(Frame.HEADER_BYTES + FRAGMENT_HEAD_BYTES + length);
    frame.writerIndex(Frame.HEADER_BYTES);
    frame.writeByte(body.kind()).writeByte(left == length ? 1 : 0);
    int missing = length;
    for (ByteBuffer part : body.parts()) {
      int taken = Math.min(missing, part.remaining());
      frame.writeBytes(part.slice(part.position(), taken));
      part.position(part.position() + taken);
      missing -= taken;
    }
    return seal(frame, self, FRAGMENT);
  }

  static ByteBuf frame(ByteBufAllocator alloc, NodeIdentity self, byte kind, ByteBuffer body) {
    ByteBuf frame = alloc.directBuffer(Frame.HEADER_BYTES + body.remaining());
    frame.writerIndex(Frame.HEADER_BYTES).writeBytes(body);
    return seal(frame, self, kind);
  }

  private static ByteBuf seal(ByteBuf frame, NodeIdentity self, byte kind) {
    Frame.seal(
        frame.internalNioBuffer(0, frame.writerIndex()), kind, self.clusterId(), self.nodeId());
    return frame;
  }
}
