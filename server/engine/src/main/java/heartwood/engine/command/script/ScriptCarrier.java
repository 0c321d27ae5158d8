package heartwood.engine.command.script;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.RedisText;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ScriptText;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The internal command that carries a write, with the texts of scripts that the write names and the
 * state may lack. The write itself is unchanged, so its rights and its ONCE token are too.
 * Stateless.
 *
 * <pre>
 *   argument 0         "with-scripts"
 *   argument 1         command id(2) database(2) arguments      big endian
 *   each further one   a {@link ScriptText}
 * </pre>
 */
public final class ScriptCarrier {
  private static final int WRITE = 1;
  private static final int HEAD_BYTES = 4;

  private ScriptCarrier() {}

  static void register(CommandTable table) {
    CarriedCommands write =
        (request, visitor) ->
            visitor.command(
                specOf(table, request), argumentsOf(request), request.slice(WRITE).getChar(2));
    table.register(
        InternalCommand.WITH_SCRIPTS,
        new Write((request, keyspace, reply) -> run(write, request, keyspace, reply)),
        write);
  }

  /** The carrier's request. */
  public static Arguments of(
      CommandSpec spec, int database, Request write, Collection<ScriptText> scripts) {
    ByteBuffer carried =
        ByteBuffer.allocate(HEAD_BYTES + Math.toIntExact(Arguments.encodedBytes(write)));
    carried.putShort((short) spec.id()).putShort((short) database);
    Arguments.encode(write, carried.array(), HEAD_BYTES);
    List<byte[]> words = new ArrayList<>(List.of(RedisText.ascii("with-scripts"), carried.array()));
    scripts.forEach(script -> words.add(script.encode()));
    return Arguments.of(words.toArray(new byte[0][]));
  }

  public static CommandSpec specOf(CommandTable table, Arguments carrier) {
    return table.requireId(carrier.slice(WRITE).getChar(0));
  }

  public static Arguments argumentsOf(Arguments carrier) {
    return Arguments.at(carrier.array(), carrier.offset(WRITE) + HEAD_BYTES);
  }

  private static void run(
      CarriedCommands write, Arguments request, Keyspace keyspace, ReplySink reply) {
    for (int i = WRITE + 1; i < request.count(); i++) {
      keyspace.participants().scripts().offer(ScriptText.decode(request.slice(i)));
    }
    write.forEach(
        request,
        (spec, args, database) -> CommandCall.inner(spec, args, database, keyspace, reply));
  }
}
