package heartwood.server.net.reply;

import heartwood.engine.keyspace.limit.MemoryBounds;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that one command uses to prepare a large reply: what a read collects, the parts of a
 * transaction's reply, or a reply that becomes JSON. All reservations of a node together have a
 * limit. Confined to one thread at a time.
 */
public final class HeapReservation {

  private final AtomicLong totalBytes;
  private long bytes;

  HeapReservation(AtomicLong totalBytes) {
    this.totalBytes = totalBytes;
  }

  /** Returns false, and changes nothing, at the limit. A small reservation is never refused. */
  public boolean tryAdd(long more) {
    long total;
    do {
      total = totalBytes.get();
      if (total + more > MemoryBounds.MAX_RESERVED_BYTES
          && bytes + more > ReplyMemory.SMALL_BYTES) {
        return false;
      }
    } while (!totalBytes.compareAndSet(total, total + more));
    bytes += more;
    return true;
  }

  public boolean tryGrowTo(long wantedBytes) {
    return wantedBytes <= bytes || tryAdd(wantedBytes - bytes);
  }

  public boolean isSmall() {
    return bytes <= ReplyMemory.SMALL_BYTES;
  }

  /** Gives everything back. The reservation can be used again. */
  public void release() {
    if (bytes > 0) {
      totalBytes.addAndGet(-bytes);
      bytes = 0;
    }
  }
}
