package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.script.ScriptCarrier;
import heartwood.engine.command.script.ScriptMentions;
import heartwood.engine.command.script.ScriptMentions.Use;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.ScriptText;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a write on the leader carry the scripts that it names and that the state may lack. Confined
 * to an event loop.
 */
record ScriptCarrying(CommandTable table, RecentScripts recent, AppliedView applied) {
  /** The most bytes that the {@link #carrier} adds to the write, and to each text. */
  private static final int FRAMING_BYTES = 64;

  /**
   * The script texts that must be logged with a write. Null if the client's unanswered commands may
   * still load one of its scripts, so that the write must wait.
   */
  @Nullable Collection<ScriptText> textsFor(
      DispatchedClient client, CommandSpec spec, Request write) {
    if (!ScriptMentions.arePossibleIn(spec)) {
      return List.of();
    }
    Needs needs = new Needs(client, applied.maxCommandBytes() - CommandBatch.commandBytes(write));
    ScriptMentions.forEach(spec, write, needs);
    return needs.mustWait ? null : needs.texts.values();
  }

  /** The internal command that holds a write together with script texts. */
  CommandSpec carrier() {
    return table.get(InternalCommand.WITH_SCRIPTS);
  }

  /** The request for the {@link #carrier}. */
  static Request wrap(
      DispatchedClient client, CommandSpec spec, Request write, Collection<ScriptText> texts) {
    return OnceRequest.of(
        OnceRequest.tokenOf(write), ScriptCarrier.of(spec, client.database(), write, texts));
  }

  /** Removes the carrier from a command that came back, so that it takes its usual route. */
  UnexecutedCommand unwrap(UnexecutedCommand command) {
    if (command.spec() != carrier()) {
      return command;
    }
    Arguments carrier = Arguments.from(command.request());
    return new UnexecutedCommand(
        ScriptCarrier.specOf(table, carrier),
        OnceRequest.of(OnceRequest.tokenOf(command.request()), ScriptCarrier.argumentsOf(carrier)),
        null,
        command.database(),
        command.version(),
        command.isSilent());
  }

  private final class Needs implements ScriptMentions.Visitor {
    final Map<ByteBuffer, ScriptText> texts = new LinkedHashMap<>();
    boolean mustWait;
    private final DispatchedClient client;
    private long freeBytes;

    Needs(DispatchedClient client, long freeBytes) {
      this.client = client;
      this.freeBytes = freeBytes - FRAMING_BYTES;
    }

    @Override
    public void onText(Request eval, Use use) {}

    @Override
    public void onSha1(byte[] sha1, Use use) {
      mustWait |= client.inFlight().scripts().mayContain(sha1);
      ScriptText script = recent.findUnrenewed(sha1);
      if (script != null
          && FRAMING_BYTES + script.text().length <= freeBytes
          && texts.put(ByteBuffer.wrap(sha1), script) == null) {
        freeBytes -= FRAMING_BYTES + script.text().length;
      }
    }
  }
}
