package heartwood.server.net.forward;

import heartwood.raft.message.MalformedException;
import heartwood.server.replication.NoResult;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/**
 * What the leader says about the next commands of a follower's client. Big endian. Immutable.
 *
 * <pre>
 *   length(4) client(8) kind(1) count(3) bytes        the length counts what follows it
 * </pre>
 *
 * @param count how many commands it answers
 * @param bytes from position to limit
 */
public record ReplyRecord(long clientId, Kind kind, int count, ByteBuffer bytes) {

  /** What a record says. Invariant: the codes count up from 0. */
  public enum Kind {
    /** The client's blocking read with ids for {@code $}. No count. */
    RESOLVED(0),
    /** Replies for the client, whatever they say. */
    RESULTS(1),
    /** {@link NoResult#NOT_EXECUTED}, without bytes. */
    NOT_EXECUTED(2),
    /** {@link NoResult#UNCERTAIN}, without bytes. */
    UNCERTAIN(3),
    /** CLIENT PAUSE holds the client's oldest command. No count and no bytes. */
    PAUSED(4);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  private static final Kind[] KINDS = Kind.values();
  private static final int HEAD_BYTES = 8 + 1 + 3;

  /** What precedes the bytes of a record. */
  public static final int PREFIX_BYTES = Integer.BYTES + HEAD_BYTES;

  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  /** The replies to {@code count} commands. */
  public static ReplyRecord results(
      long clientId, int count, byte[] bytes, int offset, int length) {
    return new ReplyRecord(clientId, Kind.RESULTS, count, ByteBuffer.wrap(bytes, offset, length));
  }

  /** The record of one reply, without its bytes. */
  public static ReplyRecord headOfResult(long clientId) {
    return new ReplyRecord(clientId, Kind.RESULTS, 1, NO_BYTES);
  }

  public ReplyRecord withBytes(byte[] whole) {
    return new ReplyRecord(clientId, kind, count, ByteBuffer.wrap(whole));
  }

  /** Says that {@code count} commands have no result. */
  public static ReplyRecord noResult(long clientId, int count, NoResult why) {
    Kind kind = why == NoResult.UNCERTAIN ? Kind.UNCERTAIN : Kind.NOT_EXECUTED;
    return new ReplyRecord(clientId, kind, count, NO_BYTES);
  }

  /** Says in which form a blocking read must go to another leader. */
  public static ReplyRecord resolved(long clientId, byte[] command) {
    return new ReplyRecord(clientId, Kind.RESOLVED, 0, ByteBuffer.wrap(command));
  }

  public static ReplyRecord paused(long clientId) {
    return new ReplyRecord(clientId, Kind.PAUSED, 0, NO_BYTES);
  }

  /** Writes what precedes the bytes. */
  public void writeHead(ByteBuf frame) {
    writeHead(frame, bytes.remaining());
  }

  /** The same for bytes that the caller has. */
  public void writeHead(ByteBuf frame, int length) {
    frame.writeInt(HEAD_BYTES + length).writeLong(clientId);
    frame.writeByte(kind.code).writeMedium(count);
  }

  /** Reads the next record. Its bytes are a whole array of their own. */
  static ReplyRecord read(ByteBuffer body) {
    int length = readLength(body);
    ReplyRecord head = readHead(body);
    if (length > body.remaining()) {
      throw new MalformedException("reply length: " + length);
    }
    byte[] bytes = new byte[length];
    body.get(bytes);
    return head.withBytes(bytes);
  }

  /** Reads how many bytes follow the next record's head. */
  public static int readLength(ByteBuffer body) {
    int length = body.remaining() < PREFIX_BYTES ? -1 : body.getInt();
    if (length < HEAD_BYTES) {
      throw new MalformedException("reply length: " + length);
    }
    return length - HEAD_BYTES;
  }

  /** Reads what follows the length, as a record without bytes. */
  public static ReplyRecord readHead(ByteBuffer body) {
    long clientId = body.getLong();
    int kindAndCount = body.getInt();
    int kind = kindAndCount >>> 24;
    if (kind >= KINDS.length) {
      throw new MalformedException("reply kind: " + kind);
    }
    return new ReplyRecord(clientId, KINDS[kind], kindAndCount & 0xFFFFFF, NO_BYTES);
  }
}
