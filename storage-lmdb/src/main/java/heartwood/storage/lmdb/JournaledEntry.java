package heartwood.storage.lmdb;

import heartwood.raft.message.LogEntry;
import heartwood.storage.journal.JournalPlace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry that is durable in the journal.
 *
 * @param place the location of its payload in the journal; null if LMDB must get a copy
 */
record JournaledEntry(LogEntry entry, @Nullable JournalPlace place) {
  static List<JournaledEntry> toCopy(List<LogEntry> entries) {
    return entries.stream().map(entry -> new JournaledEntry(entry, null)).toList();
  }

  JournaledEntry toCopy() {
    return place == null ? this : new JournaledEntry(entry, null);
  }
}
