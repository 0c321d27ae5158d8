package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.script.ScriptFlags;
import heartwood.resp.Request;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A lookup of the flags of the scripts that a held command calls.
 *
 * @param flags the distinct flags; completed on the client's event loop
 */
public record ScriptLookup(List<Call> calls, CompletableFuture<List<ScriptFlags>> flags) {
  /**
   * One call of a script.
   *
   * @param subject wraps the script's text or hash, or the function's name
   */
  public record Call(CommandSpec spec, ByteBuffer subject) implements Comparable<Call> {
    public static Call of(CommandSpec spec, Request request) {
      return new Call(spec, ByteBuffer.wrap(Arguments.bytesOf(request, 1)));
    }

    /** An order keeps a hash table fast even if a client chooses colliding subjects. */
    @Override
    public int compareTo(Call other) {
      return spec == other.spec ? subject.compareTo(other.subject) : spec.id() - other.spec.id();
    }
  }
}
