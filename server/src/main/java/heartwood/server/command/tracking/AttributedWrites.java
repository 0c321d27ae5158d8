package heartwood.server.command.tracking;

import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.CommandCall;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.KeyspaceCommand;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.EnumSet;

/**
 * Internal commands that carry a write and identify its sender. A NOLOOP client is therefore not
 * notified of its own changes, even if another node is the leader.
 *
 * <pre>
 *   argument 0   "sign"
 *   argument 1   author(8) command id(2) database(2) arguments      big endian
 * </pre>
 *
 * @param adding carries a write that may add data
 * @param freeing carries a write that adds none, so a full disk does not refuse it
 */
public record AttributedWrites(CommandSpec adding, CommandSpec freeing) {
  private static final int ADDING = 1341;
  private static final int FREEING = 1342;
  private static final int AUTHOR_BYTES = 8;
  private static final int HEAD_BYTES = AUTHOR_BYTES + 4;

  public static void register(CommandTable table) {
    KeyspaceCommand run = (args, keyspace, reply) -> run(table, args, keyspace, reply);
    EnumSet<CommandFlag> adds = EnumSet.of(CommandFlag.WRITE, CommandFlag.DENYOOM);
    CarriedCommands signed = (request, visitor) -> visit(table, request, visitor);
    table.internal(ADDING, 1, "", adds, new Write(run), signed);
    table.internal(FREEING, 1, "", EnumSet.of(CommandFlag.WRITE), new Write(run), signed);
  }

  /** The internal commands of a table. */
  public static AttributedWrites of(CommandTable table) {
    return new AttributedWrites(table.requireId(ADDING), table.requireId(FREEING));
  }

  /** Whether a command can be signed. Audited commands and blocking commands cannot. */
  public boolean canSign(CommandSpec spec) {
    return spec.isWrite()
        && spec.blocking() == null
        && spec != adding
        && spec != freeing
        && !spec.isAudited();
  }

  /** The command that carries another. */
  public CommandSpec carrierOf(CommandSpec spec) {
    return spec.mayAddData() ? adding : freeing;
  }

  /** The request for the {@link #carrierOf carrier}. */
  public static Arguments sign(long author, CommandSpec spec, int database, Request request) {
    ByteBuffer signed =
        ByteBuffer.allocate(HEAD_BYTES + Math.toIntExact(Arguments.encodedBytes(request)));
    signed.putLong(author).putShort((short) spec.id()).putShort((short) database);
    Arguments.encode(request, signed.array(), HEAD_BYTES);
    return Arguments.of(new byte[] {'s', 'i', 'g', 'n'}, signed.array());
  }

  private static void visit(CommandTable table, Arguments signed, CarriedCommands.Visitor visitor) {
    ByteBuffer head = signed.slice(1).position(AUTHOR_BYTES);
    CommandSpec spec = table.requireId(Short.toUnsignedInt(head.getShort()));
    visitor.command(spec, argumentsOf(signed), Short.toUnsignedInt(head.getShort()));
  }

  private static Arguments argumentsOf(Arguments signed) {
    Arguments arguments = new Arguments();
    arguments.decode(signed.array(), signed.offset(1) + HEAD_BYTES);
    return arguments;
  }

  private static void run(
      CommandTable table, Arguments signed, Keyspace keyspace, ReplySink reply) {
    ByteBuffer head = signed.slice(1);
    keyspace.changes().sign(head.getLong());
    int id = Short.toUnsignedInt(head.getShort());
    int database = Short.toUnsignedInt(head.getShort());
    CommandCall.inner(table.requireId(id), argumentsOf(signed), database, keyspace, reply);
  }
}
