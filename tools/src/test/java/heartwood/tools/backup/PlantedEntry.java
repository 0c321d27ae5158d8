package heartwood.tools.backup;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.version.ClusterVersion;
import heartwood.resp.Bytes;
import heartwood.resp.RespVersion;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.EntryFormat;
import java.util.Arrays;
import java.util.Objects;

/** Payloads of entries that no leader has proposed. */
public final class PlantedEntry {
  private PlantedEntry() {}

  public static byte[] of(long stampMillis, String... words) {
    return sealed(stampMillis, false, words);
  }

  /** Applying it throws outside the command, because its ONCE token has a negative time. */
  public static byte[] fatal(String... words) {
    return sealed(0, true, words);
  }

  private static byte[] sealed(long stampMillis, boolean isFatal, String... words) {
    Arguments arguments = Arguments.of(words);
    int id = Objects.requireNonNull(ReplayCommands.table().lookup(arguments)).id();
    byte[] bytes = new byte[1000];
    int offset = CommandHeader.put(bytes, EntryFormat.HEADER_BYTES, id, 0);
    if (isFatal) {
      OnceToken token = new OnceToken(0, Bytes.wrap(new byte[1]), 0, RespVersion.RESP2);
      offset = CommandHeader.putToken(bytes, EntryFormat.HEADER_BYTES, token);
      bytes[EntryFormat.HEADER_BYTES + CommandHeader.MIN_BYTES] = -1;
    }
    byte[] payload = Arrays.copyOf(bytes, Arguments.encode(arguments, bytes, offset));
    EntryFormat.seal(payload, 0, ClusterVersion.LATEST, stampMillis, 0, 1);
    return payload;
  }
}
