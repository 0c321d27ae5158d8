package heartwood.tools.copy;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.importing.RemoteValues;
import heartwood.tools.importing.ValueCommands;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands that write one small key. Each RESTORE is a line in the audit log of every node, so
 * it serves only streams, which no other command copies exactly, and documents, which it checks
 * before it replaces anything. Only {@link RememberedIds} adds commands later.
 *
 * @param goneAt see {@link ValueCommands#goneAt}
 * @param streamPayload null for another type
 */
@SuppressWarnings("ArrayRecordComponent") // Nothing compares or changes it.
record SmallKey(
    byte[] name, List<List<byte[]>> commands, long goneAt, @Nullable DumpPayload streamPayload) {
  /**
   * Null if the source has no payload for the key, or one that Heartwood cannot read.
   *
   * @param replaces false if the commands run only while the key is missing
   */
  static @Nullable SmallKey of(RemoteValues.Dump dump, boolean replaces) {
    if (!(dump.payload() instanceof Reply.BulkString)) {
      return null;
    }
    Collected collected = new Collected();
    long goneAt = dump.expiry();
    DumpPayload ofStream = null;
    try {
      byte[] bytes = DumpPayload.downgrade(Words.bytes(dump.payload()));
      DumpPayload payload = DumpPayload.of(bytes, 0, bytes.length);
      if (payload.type() == ValueType.STREAM || payload.type() == ValueType.JSON) {
        payload.read(MemoryLimit.NONE, new ValueVisitor() {});
        ofStream = payload.type() == ValueType.STREAM ? payload : null;
        collected.all.add(
            Words.of("RESTORE", dump.key(), dump.expiry(), bytes, "ABSTTL", "REPLACE"));
      } else {
        ValueCommands value = new ValueCommands(dump.key(), dump.expiry(), collected);
        payload.read(MemoryLimit.NONE, value);
        goneAt = value.goneAt();
      }
    } catch (RdbException e) {
      return null;
    }
    if (!replaces && Words.name(collected.all.get(0)).equals("del")) {
      collected.all.remove(0);
    }
    return new SmallKey(dump.key(), collected.all, goneAt, ofStream);
  }

  private static final class Collected implements ValueCommands.Sink {
    final List<List<byte[]>> all = new ArrayList<>();

    @Override
    public void onPart(List<List<byte[]>> commands) {
      all.addAll(commands);
    }

    @Override
    public void onEnd(List<List<byte[]>> commands) {
      all.addAll(commands);
    }
  }
}
