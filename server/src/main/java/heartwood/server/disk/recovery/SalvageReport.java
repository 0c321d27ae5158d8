package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceRepair;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.resp.ByteText;
import heartwood.storage.Cursor;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lists what a salvage loses. The preview names the first keys, and a file names all. Confined to
 * one thread.
 */
final class SalvageReport implements KeyspaceRepair.Findings {
  /** The keys take about a fifth of the heap at most. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 5;

  private static final int BYTES_PER_KEY = 200;

  private record Key(int database, ByteBuffer name) {}

  private final Set<Key> lost = new LinkedHashSet<>();
  private final Set<Key> doubtful = new LinkedHashSet<>();
  private final Set<String> sentences = new LinkedHashSet<>();
  private boolean isAllInDoubt;
  private long bytes;
  private long unnamedCount;

  @Override
  public void onLostKey(int database, byte[] key) {
    unnamedCount += bytes > MAX_BYTES ? 1 : 0;
    add(lost, database, key);
    doubtful.remove(new Key(database, ByteBuffer.wrap(key)));
  }

  @Override
  public void onDoubtfulKey(int database, byte[] key) {
    add(doubtful, database, key);
  }

  private void add(Set<Key> keys, int database, byte[] key) {
    if (bytes > MAX_BYTES) {
      onAllInDoubt("too many are affected to follow each");
      return;
    }
    bytes += keys.add(new Key(database, ByteBuffer.wrap(key))) ? BYTES_PER_KEY + key.length : 0;
  }

  @Override
  public void onAllInDoubt(String reason) {
    isAllInDoubt = true;
    sentences.add("ALL keys are in doubt, because " + reason + ".");
  }

  @Override
  public void onOtherLoss(String sentence) {
    sentences.add(sentence);
  }

  boolean isAllInDoubt() {
    return isAllInDoubt;
  }

  /** Writes the file, durably, and returns the lines of the preview. */
  List<String> write(Path file, Keyspace result) throws IOException {
    List<String> lines = new ArrayList<>();
    PrivateFiles.createIfMissing(file);
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      long keptCount = 0;
      for (int database = 0; database < result.databases().count(); database++) {
        keptCount += result.databases().counts(database).keys();
      }
      lines.add(
          keysAre(keptCount)
              + " kept. The last entry is of "
              + Timeline.iso(result.context().stampMillis())
              + ".");
      lines.addAll(sentences);
      if (unnamedCount > 0) {
        lines.add(keysAre(unnamedCount) + " lost beyond those that are named.");
      }
      out.write(String.join("\n", lines) + "\n");
      lines.addAll(list(out, "lost", lost).lines("keys are dropped, because they may lack a row:"));
      lines.addAll(
          list(out, "doubt", doubtful)
              .lines("keys are in doubt. They may be missing, outdated or wrong:"));
      for (int database = 0; isAllInDoubt && database < result.databases().count(); database++) {
        byte[] first =
            KeyLayout.namespacePosition(
                KeyLayout.DIRECTORY, result.databases().namespace(database));
        try (Cursor rows = result.reads().scan(first, KeyLayout.after(first))) {
          while (rows.next()) {
            out.write(line("doubt", database, MetadataRow.keyOf(rows.key(), rows.value())));
          }
        }
      }
    }
    Directories.sync(file);
    return lines;
  }

  private static KeyList list(BufferedWriter out, String kind, Set<Key> keys) throws IOException {
    KeyList list = new KeyList();
    for (Key key : keys) {
      byte[] name = KeyLayout.bytes(key.name);
      list.add(key.database, name);
      out.write(line(kind, key.database, name));
    }
    return list;
  }

  /** The key is quoted as redis-cli reads it. */
  private static String line(String kind, int database, byte[] key) {
    return kind + " " + database + " \"" + ByteText.asciiExcept("\"\\").of(key) + "\"\n";
  }

  private static String keysAre(long count) {
    return count == 1 ? "1 key is" : count + " keys are";
  }
}
