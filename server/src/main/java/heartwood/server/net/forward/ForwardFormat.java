package heartwood.server.net.forward;

import heartwood.engine.keyspace.ScriptText;
import heartwood.raft.message.MalformedException;
import heartwood.resp.RespVersion;
import heartwood.server.replication.Ticket;
import heartwood.server.trace.SpanIds;
import io.netty.buffer.ByteBuf;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The format of forwarded commands in frame bodies. Big endian. {@link ReplyRecord} has the
 * replies.
 *
 * <pre>
 *   command = length(4) client(8) flags(1) [ticket(8) term(8)] command id(2) 0(1) database(2) arguments
 *   gone    = length(4) client(8) flags(1)                       the client has left; with an error: killed
 *   unblock = length(4) client(8) flags(1)                       its command must not wait any more
 *   trace   = length(4) client(8) flags(1) trace id(16) span id(8)   of its next command
 *   caller  = length(4) client(8) flags(1) connection(8) 0(8) name, a space, address
 *   script  = length(4) 0(8) flags(1) a ScriptText                  for the cache
 *
 *   flags: 1 RESP3 · 2 gone · 4 unblock · 8 with an error, or a lone write · 16 with a ticket
 *          · 32 trace · 64 caller · 128 script
 * </pre>
 *
 * A caller's connection stands in the place of a ticket. Only a fence has no ticket and no caller.
 */
public final class ForwardFormat {
  static final int COMMAND_HEAD_BYTES = 4 + 8 + 1;
  public static final int GONE = 2;
  public static final int UNBLOCK = 4;
  public static final int WITH_ERROR = 8;

  /**
   * On a command: its node has no other unanswered command of the client, and sends no further
   * write before the reply. So it may be answered without an entry.
   */
  public static final int LONE = WITH_ERROR;

  static final int WITH_TICKET = 16;
  public static final int TRACE = 32;
  public static final int TRACE_BYTES = 16 + 8;

  static final int TICKET_BYTES = 8 + 8;

  /** Stands for the forwarding node itself. No client has this id. */
  static final long NO_CLIENT = 0;

  private static final int RESP3 = 1;
  private static final int CALLER = 64;
  private static final int SCRIPT = 128;

  /** The logs show less of a name than this. */
  private static final int MAX_NAME_LENGTH = 256;

  /** Gets the records of a frame of commands. */
  public interface RecordVisitor {
    /**
     * @param command what follows the flags and the ticket
     */
    void onRecord(long clientId, int flags, Ticket ticket, byte[] command);

    /**
     * The client's own address and name. They precede its first command, and follow a new name.
     *
     * @param connection its number for history
     */
    default void onCaller(long clientId, long connection, String address, String name) {}

    /** A script that a following command names, and that the state may lack. */
    default void onScript(ScriptText script) {}
  }

  private ForwardFormat() {}

  static void writeCommand(ByteBuf frame, long clientId, int flags, Ticket ticket, byte[] command) {
    boolean hasTicket = ticket.term() != 0;
    frame
        .writeInt(COMMAND_HEAD_BYTES - 4 + (hasTicket ? TICKET_BYTES : 0) + command.length)
        .writeLong(clientId)
        .writeByte(flags | (hasTicket ? WITH_TICKET : 0));
    if (hasTicket) {
      frame.writeLong(ticket.number()).writeLong(ticket.term());
    }
    frame.writeBytes(command);
  }

  /**
   * @throws MalformedException if a record is incomplete
   */
  public static void readRecords(ByteBuffer body, RecordVisitor visitor) {
    try {
      while (body.hasRemaining()) {
        int length = body.getInt();
        if (length < COMMAND_HEAD_BYTES - 4 || length > body.remaining()) {
          throw new MalformedException("forwarded command length: " + length);
        }
        int end = body.position() + length;
        long clientId = body.getLong();
        int flags = body.get();
        Ticket ticket =
            (flags & WITH_TICKET) == 0 ? Ticket.NONE : new Ticket(body.getLong(), body.getLong());
        if (body.position() > end) {
          throw new MalformedException("forwarded command length with a ticket: " + length);
        }
        byte[] command = new byte[end - body.position()];
        body.get(command);
        if ((flags & SCRIPT) != 0) {
          visitor.onScript(ScriptText.decode(ByteBuffer.wrap(command)));
        } else if ((flags & CALLER) == 0) {
          visitor.onRecord(clientId, flags, ticket, command);
        } else {
          readCaller(clientId, ticket.number(), command, visitor);
        }
      }
    } catch (BufferUnderflowException e) {
      throw new MalformedException("forwarded commands are too short");
    }
  }

  private static void readCaller(
      long clientId, long connection, byte[] record, RecordVisitor visitor) {
    String[] parts = new String(record, StandardCharsets.UTF_8).split(" ", 2);
    if (parts.length < 2) {
      throw new MalformedException("caller record without an address");
    }
    visitor.onCaller(clientId, connection, parts[1], parts[0]);
  }

  static void writeCaller(
      ByteBuf frame, long clientId, long connection, String address, String name) {
    byte[] text = (shortName(name) + " " + address).getBytes(StandardCharsets.UTF_8);
    frame.writeInt(COMMAND_HEAD_BYTES - 4 + TICKET_BYTES + text.length).writeLong(clientId);
    frame.writeByte(CALLER | WITH_TICKET).writeLong(connection).writeLong(0).writeBytes(text);
  }

  /** The part of a client's name that the leader gets. */
  static String shortName(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  static void writeScript(ByteBuf frame, ScriptText script) {
    byte[] record = script.encode();
    frame.writeInt(COMMAND_HEAD_BYTES - 4 + record.length).writeLong(NO_CLIENT).writeByte(SCRIPT);
    frame.writeBytes(record);
  }

  /** Writes a record that has flags but no command. */
  static void writeFlags(ByteBuf frame, long clientId, int flags) {
    frame.writeInt(COMMAND_HEAD_BYTES - 4).writeLong(clientId).writeByte(flags);
  }

  static void writeTrace(ByteBuf frame, long clientId, SpanIds ids) {
    frame.writeInt(COMMAND_HEAD_BYTES - 4 + TRACE_BYTES).writeLong(clientId).writeByte(TRACE);
    frame.writeLong(ids.traceHigh()).writeLong(ids.traceLow()).writeLong(ids.spanId());
  }

  public static SpanIds readTrace(byte[] bytes) {
    ByteBuffer ids = ByteBuffer.wrap(bytes);
    return new SpanIds(ids.getLong(), ids.getLong(), ids.getLong(), 0);
  }

  static int flags(RespVersion version) {
    return version == RespVersion.RESP3 ? RESP3 : 0;
  }

  public static RespVersion version(int flags) {
    return (flags & RESP3) == 0 ? RespVersion.RESP2 : RespVersion.RESP3;
  }
}
