package heartwood.tools.copy;

import heartwood.engine.types.stream.IdempotentIds;
import heartwood.engine.version.Feature;
import heartwood.rdb.DumpPayload;
import heartwood.rdb.EntryId;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies what XADD IDMP remembers in a stream, and its limits, so that a producer's retry adds no
 * second entry. Heartwood lists the ids, and Redis has them only in a DUMP. A stream whose ids
 * cannot be copied is named. Confined to one thread.
 */
final class RememberedIds {
  private final Source source;
  private final Outcome outcome;
  private final boolean canStore;

  RememberedIds(Source source, Target target, Outcome outcome) {
    this.source = source;
    this.outcome = outcome;
    long version = Words.infoNumber(target.info("raft"), "raft_cluster_version");
    canStore = Feature.COPIED_IDEMPOTENT_IDS.isIn((int) version);
  }

  /** Appends commands to those of the streams among these keys. */
  void addTo(int shard, List<SmallKey> keys) {
    List<SmallKey> streams = keys.stream().filter(key -> key.streamPayload() != null).toList();
    List<List<byte[]>> questions = streams.stream().map(key -> infoOf(key.name())).toList();
    List<Reply> infos = source.server(shard).callAll(source.database(), questions);
    for (int i = 0; i < streams.size(); i++) {
      SmallKey stream = streams.get(i);
      copy(shard, stream.name(), infos.get(i), stream.streamPayload(), stream.commands()::add);
    }
  }

  /** Adds them to a large stream that has all its entries. */
  void addTo(int shard, byte[] key, PartialKey partial) {
    Reply info = source.server(shard).callIn(source.database(), infoOf(key).toArray());
    copy(shard, key, info, null, command -> partial.onPart(List.of(command)));
  }

  private static List<byte[]> infoOf(byte[] key) {
    return Words.of("XINFO", "STREAM", key);
  }

  private void copy(
      int shard,
      byte[] key,
      Reply info,
      @Nullable DumpPayload payload,
      Consumer<List<byte[]>> sink) {
    String error = Words.error(info);
    if (error != null && error.startsWith("NOPERM")) {
      outcome.withoutIds.add(key); // Only that reply would show whether the stream has any.
    }
    if (error != null
        || !(Words.field(info, "idmp-duration") instanceof Reply.IntegerReply seconds)) {
      return;
    }
    long maxCount = Words.number(Words.field(info, "idmp-maxsize"));
    if (seconds.value() != IdempotentIds.DEFAULT_SECONDS
        || maxCount != IdempotentIds.DEFAULT_MAX_PER_PRODUCER) {
      sink.accept(
          Words.of("XCFGSET", key, "IDMP-DURATION", seconds.value(), "IDMP-MAXSIZE", maxCount));
    }
    if (Words.number(Words.field(info, "iids-tracked")) == 0) {
      return;
    }
    if (canStore && payload != null && !source.isHeartwood()) {
      sink.accept(ofDump(key, payload));
    } else if (!canStore || !source.isHeartwood() || !tryList(shard, key, sink)) {
      outcome.withoutIds.add(key);
    }
  }

  /** False if the source's cluster version is too old. */
  private boolean tryList(int shard, byte[] key, Consumer<List<byte[]>> sink) {
    long cursor = 0;
    do {
      Reply reply =
          source
              .server(shard)
              .callIn(source.database(), "XINFO", "STREAM", key, "IDMP-IDS", cursor);
      if (!(reply instanceof Reply.Array page)) {
        return false;
      }
      List<byte[]> command = Words.of("XCFGSET", key, "IDMP-IDS");
      page.elements().stream().skip(1).map(Words::bytes).forEach(command::add);
      sink.accept(command);
      cursor = Words.number(page.elements().get(0));
    } while (cursor != 0);
    return true;
  }

  /** In Redis, an id is as old as its entry. */
  private static List<byte[]> ofDump(byte[] key, DumpPayload payload) {
    SortedMap<EntryId, List<byte[]>> ids = new TreeMap<>();
    try {
      payload.read(
          MemoryLimit.NONE,
          new ValueVisitor() {
            @Override
            public void idempotentId(byte[] producer, byte[] id, EntryId entry) {
              byte[] sender = IdempotentIds.producerHash(producer, 0);
              ids.put(entry, Words.of(sender, IdempotentIds.hash(id), entry, entry.millis()));
            }
          });
    } catch (RdbException e) {
      throw new AssertionError("SmallKey has read this payload", e);
    }
    List<byte[]> command = Words.of("XCFGSET", key, "IDMP-IDS", 0);
    ids.values().forEach(command::addAll);
    return command;
  }
}
