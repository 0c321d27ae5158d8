package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.SavedIndex;
import heartwood.rdb.ValueVisitor;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A digest of the data that Redis would load from a dump or an append-only file. It depends on
 * neither the order nor the encoding. Of the commands, it follows only the deletions that Redis
 * logs when keys expire. Confined to one thread.
 */
final class FileDigest {
  private static final Hasher64 HASHER = Hashing.komihash5_0();

  /** The most deletions that the digest follows. Their hashes must fit into the smallest heap. */
  private static final int MAX_DELETIONS = 1_000_000;

  private final long nowMillis;
  private final Set<String> indexes = new HashSet<>();
  private final LongStream.Builder deletions = LongStream.builder();
  private int deletionCount;
  private boolean isUnknown;
  private long exportedRevision;
  private long sum;

  /**
   * @param path a file, or a folder with a manifest
   * @param nowMillis keys and fields that expire by then are left out
   */
  public FileDigest(Path path, long nowMillis) throws IOException {
    this.nowMillis = nowMillis;
    List<SourceFile> files = SourceFile.allOf(path);
    for (SourceFile file : files) {
      long offset = new Snapshot(new long[0]).read(file);
      file.readCommands(
          offset, 0, false, (database, words, end) -> onCommand(database, words), bytes -> {});
    }
    if (deletionCount > 0 && !isUnknown) {
      sum = 0;
      Snapshot remaining = new Snapshot(deletions.build().sorted().toArray());
      for (SourceFile file : files) {
        remaining.read(file);
      }
    }
  }

  /** The revision of the node's export with which the file begins; 0 if there is none. */
  public long exportedRevision() {
    return exportedRevision;
  }

  /** Whether it has the data of an export. It may lack the indexes, which no Redis loads. */
  public boolean matches(FileDigest export) {
    return !isUnknown && sum == export.sum && export.indexes.containsAll(indexes);
  }

  private void onCommand(int database, List<byte[]> words) {
    String name = Words.name(words);
    if ((name.equals("del") || name.equals("unlink"))
        && words.size() == 2
        && ++deletionCount <= MAX_DELETIONS) {
      deletions.add(hashOf(database, words.get(1)));
    } else if (!ReplicatedForms.isIgnored(name)) {
      isUnknown = true;
    }
  }

  private static long hashOf(int database, byte[] key) {
    return HASHER.hashLongLongToLong(database, HASHER.hashBytesToLong(key));
  }

  /** Adds the RDB data at the start of a file. */
  private final class Snapshot implements FileVisitor {
    private final long[] deletedKeys;
    private long keyHash;
    private @Nullable ValueDigest value;

    Snapshot(long[] deletedKeys) {
      this.deletedKeys = deletedKeys;
    }

    /** Returns the offset of the commands. */
    long read(SourceFile file) throws IOException {
      long offset = file.readSnapshot(this, bytes -> {});
      endKey();
      return offset;
    }

    @Override
    public ValueVisitor key(int database, byte[] key, long expiry) {
      endKey();
      keyHash = hashOf(database, key);
      value = new ValueDigest(key, expiry, nowMillis);
      return value;
    }

    private void endKey() {
      if (value != null
          && value.hasContents()
          && (value.expiry() == ValueVisitor.NO_EXPIRY || value.expiry() > nowMillis)
          && Arrays.binarySearch(deletedKeys, keyHash) < 0) {
        sum += HASHER.hashLongLongLongToLong(keyHash, value.expiry(), value.hashWithType());
      }
      value = null;
    }

    @Override
    public void aux(byte[] name, byte[] text) {
      if (new String(name, US_ASCII).equals("heartwood-revision")) {
        exportedRevision = Long.parseLong(new String(text, US_ASCII));
      }
    }

    @Override
    public void function(byte[] code) {
      sum += HASHER.hashBytesToLong(code);
    }

    @Override
    public void index(SavedIndex index) {
      indexes.add(index.name());
    }

    @Override
    public void unsupported(String what, byte @Nullable [] key, long offset) {
      isUnknown = true;
    }
  }
}
