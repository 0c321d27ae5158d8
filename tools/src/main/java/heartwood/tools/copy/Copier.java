package heartwood.tools.copy;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import heartwood.tools.importing.RemoteValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the keys of a plan: small ones in batches, and large ones one by one. Confined to one
 * thread.
 */
final class Copier {
  /** Other writes wait for a transaction, so it is short. */
  private static final int BATCH_KEYS = 1000;

  private static final long BATCH_BYTES = 1 << 20;
  private static final ValueVisitor IGNORED = new ValueVisitor() {};

  private final Source source;
  private final Target target;
  private final Journal journal;
  private final boolean replaces;
  private final Outcome outcome = new Outcome();

  /** Small keys of one shard. */
  private final List<byte[]> batch = new ArrayList<>();

  private int batchShard;
  private long batchBytes;

  Copier(Source source, Target target, Journal journal, boolean replaces) {
    this.source = source;
    this.target = target;
    this.journal = journal;
    this.replaces = replaces;
  }

  /** Returns the options of {@code heartwood rewind} that select the writes of this copy. */
  String begin() {
    return " --client %s --db %d --to @%s"
        .formatted(target.clientName(), target.database(), journal.begin());
  }

  Outcome run(Plan plan) throws IOException {
    try (Progress progress = Progress.beginKeys("copying", plan.keyCount())) {
      plan.forEach(key -> add(key, progress));
      copyBatch(progress);
    }
    if (!outcome.hasFailures()) {
      journal.delete();
    }
    outcome.lastRevision = target.lastRevision();
    return outcome;
  }

  private void add(Plan.Key key, Progress progress) {
    if (key.isLarge()) {
      copyInPages(key.shard(), key.name(), progress);
      progress.add(1);
      return;
    }
    if (key.shard() != batchShard
        || batch.size() == BATCH_KEYS
        || batchBytes + key.bytes() > BATCH_BYTES) {
      copyBatch(progress);
    }
    batchShard = key.shard();
    batch.add(key.name());
    batchBytes += key.bytes();
  }

  private void copyBatch(Progress progress) {
    Iterator<byte[]> wanted = batch.iterator();
    List<List<byte[]>> restores = new ArrayList<>();
    for (RemoteValues.Dump dump : source.values(batchShard).dump(source.database(), batch)) {
      for (byte[] key = wanted.next(); !Arrays.equals(key, dump.key()); key = wanted.next()) {
        outcome.vanished.add(key);
      }
      byte[] payload = restorable(dump.payload());
      if (dump.expiry() != ValueVisitor.NO_EXPIRY && dump.expiry() <= target.nowMillis()) {
        outcome.vanished.add(dump.key()); // RESTORE would delete a key that it should replace.
      } else if (payload == null) {
        copyInPages(batchShard, dump.key(), progress);
      } else {
        restores.add(Words.of("RESTORE", dump.key(), dump.expiry(), payload, "ABSTTL"));
      }
    }
    wanted.forEachRemaining(outcome.vanished::add);
    if (replaces) {
      restores.forEach(command -> command.add(Words.word("REPLACE")));
    }
    write(restores);
    progress.add(batch.size());
    batch.clear();
    batchBytes = 0;
  }

  /** Null if the source has no payload for the key, or one of a form that Heartwood cannot read. */
  private static byte @Nullable [] restorable(Reply reply) {
    if (!(reply instanceof Reply.BulkString)) {
      return null;
    }
    try {
      byte[] bytes = DumpPayload.downgrade(Words.bytes(reply));
      DumpPayload.of(bytes, 0, bytes.length).read(MemoryLimit.NONE, IGNORED);
      return bytes;
    } catch (RdbException e) {
      return null;
    }
  }

  private void write(List<List<byte[]>> restores) {
    if (restores.isEmpty()) {
      return;
    }
    List<List<byte[]>> commands = new ArrayList<>(restores);
    commands.addAll(journal.recordWritten(restores.stream().map(each -> each.get(1)).toList()));
    Reply reply = target.transact(commands);
    if (Target.isRolledBack(reply) && restores.size() > 1) {
      write(restores.subList(0, restores.size() / 2));
      write(restores.subList(restores.size() / 2, restores.size()));
      return;
    }
    for (int i = 0; i < restores.size(); i++) {
      count(
          restores.get(i).get(1), reply instanceof Reply.Array all ? all.elements().get(i) : reply);
    }
  }

  private void count(byte[] key, Reply reply) {
    ServerError error = ServerError.of(reply);
    if (error.message().isEmpty() || error.is("EXECUTED")) {
      outcome.writtenCount++;
    } else if (error.message().contains("BUSYKEY")) {
      outcome.appeared.add(key);
    } else {
      outcome.failed.add(key, error.message());
    }
  }

  private void copyInPages(int shard, byte[] key, Progress progress) {
    new LargeKey(source, shard, key, new PartialKey(target, journal, progress))
        .copy(replaces, outcome);
  }
}
