package heartwood.tools.copy;

import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import heartwood.tools.console.Progress;
import heartwood.tools.importing.RemoteValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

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
    List<SmallKey> keys = new ArrayList<>();
    for (RemoteValues.Dump dump : source.values(batchShard).dump(source.database(), batch)) {
      for (byte[] key = wanted.next(); !Arrays.equals(key, dump.key()); key = wanted.next()) {
        outcome.vanished.add(key);
      }
      SmallKey key = SmallKey.of(dump);
      ServerError error = ServerError.of(dump.payload());
      if (error.is("COMPACTED")) {
        outcome.failed.add(dump.key(), error.message());
      } else if (!target.isLiveUntil(dump.expiry())) {
        outcome.vanished.add(dump.key()); // Writing it would delete a key that it should replace.
      } else if (key == null) {
        copyInPages(batchShard, dump.key(), progress);
      } else {
        keys.add(key);
      }
    }
    wanted.forEachRemaining(outcome.vanished::add);
    if (!keys.isEmpty()) {
      write(keys);
    }
    progress.add(batch.size());
    batch.clear();
    batchBytes = 0;
  }

  /** If one key cancels the transaction, halving finds that key. */
  private void write(List<SmallKey> keys) {
    List<byte[]> names = keys.stream().map(SmallKey::name).toList();
    UUID id = UUID.randomUUID();
    List<List<byte[]>> commands = new ArrayList<>();
    keys.forEach(key -> commands.addAll(key.commands()));
    commands.addAll(journal.recordWritten(id, names));
    Reply reply = target.transactUnlessExists(replaces ? List.of() : names, commands);
    if (reply instanceof Reply.Array replies) {
      List<byte[]> written = countWritten(keys, replies.elements().iterator());
      if (written.size() < keys.size()) {
        target.transact(journal.recordWritten(id, written));
      }
    } else if (ServerError.of(reply).is("EXECUTED")) {
      outcome.writtenCount += keys.size();
    } else if (keys.size() > 1) {
      write(keys.subList(0, keys.size() / 2));
      write(keys.subList(keys.size() / 2, keys.size()));
    } else if (reply instanceof Reply.SimpleError error) {
      outcome.failed.add(names.get(0), error.message());
    } else {
      outcome.appeared.add(names.get(0));
    }
  }

  /** Returns the keys whose commands have all succeeded. */
  private List<byte[]> countWritten(List<SmallKey> keys, Iterator<Reply> replies) {
    List<byte[]> written = new ArrayList<>();
    for (SmallKey key : keys) {
      String error = null;
      for (int i = 0; i < key.commands().size(); i++) {
        error = replies.next() instanceof Reply.SimpleError failure ? failure.message() : error;
      }
      if (error == null) {
        written.add(key.name());
      } else {
        outcome.failed.add(key.name(), error);
      }
    }
    outcome.writtenCount += written.size();
    return written;
  }

  private void copyInPages(int shard, byte[] key, Progress progress) {
    new LargeKey(source, shard, key, target, new PartialKey(target, journal, progress))
        .copy(replaces, outcome);
  }
}
