package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.version.Feature;
import heartwood.storage.Hash64;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link CommandRecord} of a write, which lists the commands that a transaction or script
 * ran on one key. Stateless.
 */
public final class CommandRecords {
  private CommandRecords() {}

  /**
   * The record of a revision's write of a key, or null if it has none.
   *
   * @param rawKey the key of its metadata row
   */
  public static @Nullable CommandRecord find(Keyspace present, long revision, byte[] rawKey) {
    if (!present.has(Feature.UNDO_PARTS)) {
      return null;
    }
    Row metadata = present.history().past().at(revision).get(rawKey);
    if (metadata != null && metadata.born() == revision) {
      ByteBuffer inline = MetadataRow.commandsOf(metadata.value());
      if (inline == null || inline.hasRemaining()) {
        return inline == null ? null : CommandRecord.decode(inline);
      }
    }
    Row separate =
        present
            .history()
            .latest()
            .get(KeyLayout.deadKey(revision, KeyLayout.DEAD_COMMANDS, Hash64.hash(0, rawKey)));
    return separate == null ? null : CommandRecord.decode(separate.value().slice());
  }
}
