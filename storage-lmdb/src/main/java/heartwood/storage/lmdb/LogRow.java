package heartwood.storage.lmdb;

import heartwood.raft.log.LogException;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.storage.FileFault;
import heartwood.storage.Hash64;
import heartwood.storage.journal.JournalPlace;
import heartwood.storage.journal.JournalReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of an entry in the table {@code log-<group>}, under its index (8 bytes, big endian).
 *
 * <pre>
 *   0         1      2      4         8        16       24
 *   +---------+------+------+---------+--------+--------+-----------
 *   | version | kind |  0   | CRC-32C | term   | chain  | payload ...      big endian
 *   +---------+------+------+---------+--------+--------+-----------
 *
 *   CRC-32C   of key, bytes 0..3, term, chain, payload
 *   chain(i)  = hash(mix(mix(chain(i-1), index), term * 256 + kind), payload)     {@link Hash64}
 *   chain of the base: the value in its former row; after a reset, mix(index, term)
 * </pre>
 *
 * <p>Version 1 contains the payload. Version 2 contains its location in the journal: file(4)
 * position(4) length(4).
 *
 * <p>The checksum detects a damaged entry. The chain detects an intact entry that does not belong
 * after the one before it, such as a page of an older write. Stateless.
 */
final class LogRow {
  private static final byte COPIED = 1;
  private static final byte IN_JOURNAL = 2;
  static final int HEADER_BYTES = 24;
  private static final int PLACE_BYTES = 12;

  /** The bytes before the payload that the checksum covers: key and header without the CRC. */
  private static final int COVERED_BYTES = 8 + HEADER_BYTES - 4;

  private LogRow() {}

  static long chain(long previous, LogEntry entry) {
    long place = Hash64.mix(previous, entry.index());
    return Hash64.hash(
        Hash64.mix(place, entry.term() * 256 + entry.kind().code()), entry.payload());
  }

  /** The chain value at the base of a log that has no information about earlier entries. */
  static long chainOfReset(long index, long term) {
    return Hash64.mix(index, term);
  }

  static int sizeOf(JournaledEntry written) {
    return HEADER_BYTES
        + (written.place() == null ? written.entry().payload().length : PLACE_BYTES);
  }

  static void encode(JournaledEntry written, long chain, ByteBuffer target) {
    LogEntry entry = written.entry();
    JournalPlace place = written.place();
    byte version = place == null ? COPIED : IN_JOURNAL;
    byte kind = entry.kind().code();
    target
        .put(version)
        .put(kind)
        .putShort((short) 0)
        .putInt(crc(version, entry.index(), kind, entry.term(), chain, entry.payload()))
        .putLong(entry.term())
        .putLong(chain);
    if (place == null) {
      target.put(entry.payload());
    } else {
      target.putInt(place.file()).putInt(place.position()).putInt(place.length());
    }
  }

  /** The length of the payload, whether it is in the row or in the journal. */
  static int payloadBytes(ByteBuffer row) {
    boolean isInJournal = row.get(row.position()) == IN_JOURNAL;
    return isInJournal && row.remaining() == HEADER_BYTES + PLACE_BYTES
        ? row.getInt(row.position() + HEADER_BYTES + 8)
        : Math.max(0, row.remaining() - HEADER_BYTES);
  }

  /** Checks everything except whether the chain continues that of the previous entry. */
  static LogEntry decode(long index, ByteBuffer row, @Nullable JournalReader journal) {
    if (row.remaining() < HEADER_BYTES) {
      throw corrupt(index, row.remaining() + " bytes (expected: 24 or more)");
    }
    int at = row.position();
    byte version = row.get(at);
    byte kind = row.get(at + 1);
    int crc = row.getInt(at + 4);
    long term = row.getLong(at + 8);
    long chain = row.getLong(at + 16);
    if (version != COPIED && version != IN_JOURNAL) {
      throw corrupt(index, "format version " + version + " (expected: 1 or 2)");
    }
    byte[] payload = payload(index, row, journal);
    if (row.getShort(at + 2) != 0 || crc != crc(version, index, kind, term, chain, payload)) {
      throw corrupt(index, "checksum mismatch");
    }
    return new LogEntry(index, term, EntryKind.of(kind), payload);
  }

  private static byte[] payload(long index, ByteBuffer row, @Nullable JournalReader journal) {
    int at = row.position() + HEADER_BYTES;
    if (row.get(row.position()) == COPIED) {
      byte[] payload = new byte[row.remaining() - HEADER_BYTES];
      row.get(at, payload);
      return payload;
    }
    if (row.remaining() != HEADER_BYTES + PLACE_BYTES) {
      throw corrupt(index, row.remaining() + " bytes (expected: 36)");
    }
    if (journal == null) {
      throw corrupt(index, "its payload is in the journal");
    }
    try {
      return journal.read(new JournalPlace(row.getInt(at), row.getInt(at + 4), row.getInt(at + 8)));
    } catch (IOException e) {
      throw corrupt(index, "its payload cannot be read: " + FileFault.describe(e));
    }
  }

  static long chainOf(ByteBuffer row) {
    return row.getLong(row.position() + 16);
  }

  static LogException.Corrupt corrupt(long index, String complaint) {
    return new LogException.Corrupt("entry " + index + ": " + complaint, index);
  }

  private static int crc(
      byte version, long index, byte kind, long term, long chain, byte[] payload) {
    byte[] covered = new byte[COVERED_BYTES];
    ByteBuffer.wrap(covered)
        .putLong(index)
        .put(version)
        .put(kind)
        .putShort((short) 0)
        .putLong(term)
        .putLong(chain);
    CRC32C crc = new CRC32C();
    crc.update(covered, 0, COVERED_BYTES);
    crc.update(payload, 0, payload.length);
    return (int) crc.getValue();
  }
}
