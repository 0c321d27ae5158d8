package heartwood.server.net.forward;

import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.script.ScriptMentions;
import heartwood.engine.command.script.ScriptMentions.Use;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.ScriptText;
import heartwood.resp.Request;
import heartwood.server.dispatch.CommandEngine;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * Caches the scripts of forwarded commands, and sends a cached text before a command that names it.
 * A client keeps its connection through a failover, so it expects the new leader to know its
 * scripts. Confined to an event loop.
 */
final class ForwardedScripts implements ScriptMentions.Visitor {
  private final CommandEngine engine;
  private final RecentScripts recent;
  private final ByteBuf frame;
  private final Runnable maybeSendFrame;

  /** The scripts that the present batch of commands has sent. */
  private final Set<ByteBuffer> sent = new HashSet<>();

  /**
   * @param maybeSendFrame sends and empties the frame if it is full
   */
  ForwardedScripts(CommandEngine engine, ByteBuf frame, Runnable maybeSendFrame) {
    this.engine = engine;
    this.recent = engine.state().recentScripts();
    this.frame = frame;
    this.maybeSendFrame = maybeSendFrame;
  }

  /** Called before a command is written to the frame. */
  void before(ForwardedCommand command) {
    if (command.spec == engine.table().at()) {
      HistoryRead read = HistoryRead.parse(engine.table(), command.spec, command.arguments());
      ScriptMentions.forEach(read.spec(), read.request(), this);
    } else if (ScriptMentions.arePossibleIn(command.spec)) {
      ScriptMentions.forEach(command.spec, command.arguments(), this);
    }
  }

  /** The leader may evict a text at any time, so the next batch sends it again. */
  void endBatch() {
    sent.clear();
  }

  @Override
  public void onText(Request eval, Use use) {
    ScriptMentions.cacheText(eval, recent); // A write may be lost with the leader.
  }

  @Override
  public void onSha1(byte[] sha1, Use use) {
    ScriptText script = recent.findUnrenewed(sha1);
    if (script != null && sent.add(ByteBuffer.wrap(sha1))) {
      ForwardFormat.writeScript(frame, script);
      maybeSendFrame.run();
    }
    if (use == Use.READ && recent.onForwardedRead(sha1)) {
      engine.cacheWantedScripts();
    }
  }
}
