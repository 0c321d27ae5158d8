package heartwood.tools.importing;

import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.tools.client.Words;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The keys that a server has changed since a mark, while the cluster stays at that mark for the
 * comparison. It is a Bloom filter of the commands' arguments, so its size is fixed. Confined to
 * one thread.
 */
final class ChangedKeys {
  private static final int BITS = 1 << 26;

  private final Replica replica;
  private final CommandStream commands;
  private final BitSet hashes = new BitSet();
  private boolean hasAll;

  ChangedKeys(Replica replica, Mark mark) {
    this.replica = replica;
    commands = replica.commandsAfter(mark, (database, command, end) -> add(command));
  }

  private void add(List<byte[]> command) {
    hasAll |= CommandReplay.changesAllKeys(Words.name(command));
    command.subList(1, command.size()).forEach(word -> hashes.set(bitOf(word)));
  }

  /** Reads the commands that the server has run until now. */
  void catchUp() {
    long offset = replica.serverOffset();
    while (commands.fedOffset() < offset) {
      if (!replica.tryFeed(commands)) {
        LockSupport.parkNanos(Replica.POLL_NANOS);
      }
    }
  }

  boolean mayContain(byte[] key) {
    return hasAll || hashes.get(bitOf(key));
  }

  private static int bitOf(byte[] word) {
    return (int) Hashing.komihash5_0().hashBytesToLong(word) & (BITS - 1);
  }
}
