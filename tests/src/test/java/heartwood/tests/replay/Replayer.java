package heartwood.tests.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.raft.message.LogEntry;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.apply.Replay;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.SlowLog;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/** Applies a recording to this build's state machine, as a follower does. Stateless. */
public final class Replayer {
  /** Holds a whole recording, because checkpoints into memory tables are slow. */
  private static final long OVERLAY_BYTES = 1L << 30;

  /** The reply of each slice of a REWIND but the last. No client gets it. */
  private static final String UNFINISHED = "+UNFINISHED\r\n";

  private Replayer() {}

  /** Replays one cluster version, for tests that need a JVM with other classes. */
  public static void main(String[] args) throws IOException {
    requireSameResults("version", Integer.parseInt(args[0]));
  }

  /** Throws an {@link AssertionError} if a reply or a digest is not the recorded one. */
  static void requireSameResults(String kind, int version) throws IOException {
    Recording recording = Recording.read(kind, version);
    ScriptThread.run(() -> requireSameResults(recording, version));
  }

  private static void requireSameResults(Recording recording, int version) {
    List<String> differences = new ArrayList<>();
    try (VersionedStore store =
        VersionedStore.openStepped(
            new MemoryTables(),
            KeyspaceLifecycle.rowKinds(),
            OVERLAY_BYTES,
            () -> Long.MAX_VALUE)) {
      Replay replay = replayOn(store);
      ByteBuf replies = Unpooled.buffer();
      replay.captureReplies(
          new ByteBufReplySink(replies, RespVersion.RESP2),
          new ByteBufReplySink(replies, RespVersion.RESP3));
      for (Recording.Step step : recording.steps()) {
        replies.clear();
        for (LogEntry entry : step.entries()) {
          try {
            replay.apply(entry, Long.MAX_VALUE);
          } catch (RuntimeException e) {
            throw new AssertionError(describe(version, step), e);
          }
        }
        String reply = Recording.shortened(replies.toString(ISO_8859_1).replace(UNFINISHED, ""));
        boolean isSameReply =
            step.writes().isEmpty()
                || compared(reply, step.command(), version)
                    .equals(compared(step.reply(), step.command(), version));
        if (!isSameReply || store.digest() != step.digest()) {
          differences.add(
              describe(version, step)
                  + result(step.digest(), step.reply(), recording.build())
                  + result(store.digest(), reply, "this build"));
        }
        if (store.digest() != step.digest()) {
          break; // All later digests differ too.
        }
      }
    }
    if (!differences.isEmpty()) {
      throw new AssertionError(String.join("\n", differences));
    }
  }

  static Replay replayOn(VersionedStore store) {
    SlowLog unused = new SlowLog(new LiveConfig(ServerConfig.defaults(), null), Clock.systemUTC());
    return new Replay(store, ReplayCommands.table(), new CommandObserver(unused));
  }

  /** The part of a reply that must be the same for the client and in the state machine. */
  private static String compared(String reply, String command, int version) {
    if (version == 0 && reply.startsWith("-")) {
      // 0.1.0 reworded some errors. Only from version 1 on can a script store their text.
      return reply.split(" ", 2)[0];
    }
    if (command.startsWith("ACL ")) { // The connection removes the revision of the change.
      return reply.replaceFirst("^\\*2\r\n:\\d+\r\n", "");
    }
    if (command.startsWith("FT.DROPINDEX ")) { // Only the last slice's OK reaches the client.
      return reply.replaceFirst("^(\\+OK\r\n)+", "$1");
    }
    if (command.equals("EXEC")) { // The connection adds an OK for each SELECT.
      return reply.replaceAll("^\\*\\d+\r\n|\\+OK\r\n", "");
    }
    return reply;
  }

  private static String describe(int version, Recording.Step step) {
    List<Long> indexes = step.entries().stream().map(LogEntry::index).toList();
    return "cluster version " + version + " differs at entries " + indexes + ": " + step.command();
  }

  private static String result(long digest, String reply, String build) {
    return "\n  %s: digest %016x, reply %s".formatted(build, digest, reply.replace("\r\n", " "));
  }
}
