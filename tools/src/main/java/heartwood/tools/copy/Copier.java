package heartwood.tools.copy;

import heartwood.tools.client.ServerError;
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

  private final Source source;
  private final Target target;
  private final Journal journal;
  private final boolean replaces;
  private final Outcome outcome = new Outcome();
  private final RememberedIds rememberedIds;

  /** Small keys of one shard. They follow each other in the plan, so none is repeated. */
  private final List<byte[]> batch = new ArrayList<>();

  /** The last batch. Until it ends, it owns the target and the outcome. */
  private @Nullable Background<Outcome> writing;

  private int batchShard;
  private long batchBytes;

  Copier(Source source, Target target, Journal journal, boolean replaces) {
    this.source = source;
    this.target = target;
    this.journal = journal;
    this.replaces = replaces;
    rememberedIds = new RememberedIds(source, target, outcome);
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
      awaitWrites();
    }
    if (!outcome.hasFailures()) {
      journal.delete();
    }
    outcome.lastRevision = target.lastRevision();
    return outcome;
  }

  /**
   * The further options for the undo of a run. A purged name would make it end as incomplete. A
   * renamed one must stay selected, or the undo would keep the real key.
   */
  String undoOptionsOfEnd() {
    StringBuilder options = new StringBuilder();
    journal.abandoned().forEach(name -> options.append(" --exclude ").append(name));
    return options + " --until @" + outcome.lastRevision;
  }

  private void add(Plan.Key key, Progress progress) {
    if (key.isLarge()) {
      copyBatch(progress);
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

  /** Reads a batch while the target still writes the one before. */
  private void copyBatch(Progress progress) {
    List<RemoteValues.Dump> dumps = source.values(batchShard).dump(source.database(), batch);
    source.requireSameCluster();
    List<@Nullable SmallKey> decoded = new ArrayList<>();
    dumps.forEach(dump -> decoded.add(SmallKey.of(dump, replaces)));
    awaitWrites();
    Iterator<byte[]> wanted = batch.iterator();
    List<SmallKey> keys = new ArrayList<>();
    for (int i = 0; i < dumps.size(); i++) {
      RemoteValues.Dump dump = dumps.get(i);
      for (byte[] key = wanted.next(); !Arrays.equals(key, dump.key()); key = wanted.next()) {
        outcome.vanished.add(key);
      }
      SmallKey key = decoded.get(i);
      if (!target.isLiveUntil(key == null ? dump.expiry() : key.goneAt())) {
        outcome.vanished.add(dump.key()); // Writing it would delete a key that it should replace.
      } else if (key != null) {
        keys.add(key);
      } else if (ServerError.of(dump.payload()).is("COMPACTED")) {
        outcome.failed.add(dump.key(), ServerError.of(dump.payload()).message());
      } else {
        copyInPages(batchShard, dump.key(), progress);
      }
    }
    wanted.forEachRemaining(outcome.vanished::add);
    if (!keys.isEmpty()) {
      rememberedIds.addTo(batchShard, keys);
      writing =
          Background.start(
              () -> {
                new SmallWrites(target, journal, replaces, outcome).write(keys);
                return outcome;
              });
    }
    progress.add(batch.size());
    batch.clear();
    batchBytes = 0;
  }

  private void awaitWrites() {
    if (writing != null) {
      writing.await();
      writing = null;
    }
  }

  private void copyInPages(int shard, byte[] key, Progress progress) {
    awaitWrites();
    PartialKey partial = new PartialKey(target, journal, progress);
    new LargeKey(source, shard, key, target, partial, rememberedIds).copy(replaces, outcome);
  }
}
