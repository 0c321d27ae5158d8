package heartwood.storage.lmdb;

import heartwood.raft.message.LogEntry;
import java.util.List;

/**
 * Decides which payloads stay in the journal, instead of being copied to LMDB. A file can only be
 * kept whole, so enough of it must be large payloads. Otherwise many small entries would be stored
 * twice.
 *
 * @param leastPayloadBytes the smallest payload that may stay; LMDB would need whole pages for such
 *     a payload
 * @param leastShare the share of a file that such payloads must fill
 */
record JournalRetentionRule(int leastPayloadBytes, double leastShare) {
  static final JournalRetentionRule USUAL = new JournalRetentionRule(2048, 0.5);

  boolean mayStay(LogEntry entry) {
    return entry.payload().length >= leastPayloadBytes;
  }

  boolean isWorthKeeping(List<JournaledEntry> entries, int fileBytes) {
    long bytes = 0;
    for (JournaledEntry each : entries) {
      bytes += each.place() == null ? 0 : each.place().length();
    }
    return bytes > 0 && bytes >= leastShare * fileBytes;
  }
}
