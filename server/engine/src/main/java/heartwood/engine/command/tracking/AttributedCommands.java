package heartwood.engine.command.tracking;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import java.nio.ByteBuffer;

/**
 * Internal commands that carry a write or a script, and identify its sender. A NOLOOP client is
 * therefore not notified of its own changes, even if another node is the leader. And the client's
 * node tracks the keys that a script reads while it applies the script, so that it misses no later
 * change.
 *
 * <pre>
 *   argument 0   "sign"
 *   argument 1   author(8) command id(2) database(2) arguments      big endian
 * </pre>
 *
 * The highest bit of the author says that the reads of scripts are tracked.
 *
 * @param adding carries a write that may add data
 * @param freeing carries a write that adds none, so a full disk does not refuse it
 * @param reading carries a script that only reads. It runs on the client's node, and is never sent
 *     to another
 */
public record AttributedCommands(CommandSpec adding, CommandSpec freeing, CommandSpec reading) {
  /** Added to the author if the keys that scripts read must be tracked. */
  public static final long TRACKS_READS = Long.MIN_VALUE;

  private static final int AUTHOR_BYTES = 8;
  private static final int HEAD_BYTES = AUTHOR_BYTES + 4;

  public static void register(CommandTable table) {
    KeyspaceCommand run = (args, keyspace, reply) -> run(table, args, keyspace, reply);
    CarriedCommands signed = (request, visitor) -> visit(table, request, visitor);
    table.register(InternalCommand.SIGNED_ADDING, new Write(run), signed);
    table.register(InternalCommand.SIGNED_FREEING, new Write(run), signed);
    table.register(InternalCommand.SIGNED_READING, new Read(run), signed);
  }

  public static AttributedCommands of(CommandTable table) {
    return new AttributedCommands(
        table.get(InternalCommand.SIGNED_ADDING),
        table.get(InternalCommand.SIGNED_FREEING),
        table.get(InternalCommand.SIGNED_READING));
  }

  /** Whether a command can be signed. Audited commands and blocking commands cannot. */
  public boolean canSign(CommandSpec spec) {
    return spec.blocking() == null
        && spec != adding
        && spec != freeing
        && spec != reading
        && !spec.isAudited();
  }

  /** The command that carries another. */
  public CommandSpec carrierOf(CommandSpec spec) {
    return spec.isRead() ? reading : spec.mayAddData() ? adding : freeing;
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
    return Arguments.at(signed.array(), signed.offset(1) + HEAD_BYTES);
  }

  private static void run(
      CommandTable table, Arguments signed, Keyspace keyspace, ReplySink reply) {
    ByteBuffer head = signed.slice(1);
    long signature = head.getLong();
    long author = signature & ~TRACKS_READS;
    int id = Short.toUnsignedInt(head.getShort());
    int database = Short.toUnsignedInt(head.getShort());
    CommandSpec spec = table.requireId(id);
    KeyspaceChanges changes = keyspace.participants().changes();
    if (spec.isWrite()) {
      changes.sign(author);
    }
    changes.readFor(signature == author ? KeyspaceChanges.NO_AUTHOR : author);
    try {
      CommandCall.inner(spec, argumentsOf(signed), database, keyspace, reply);
    } finally {
      changes.readFor(KeyspaceChanges.NO_AUTHOR);
    }
  }
}
