package heartwood.server.config;

import heartwood.engine.keyspace.limit.MemoryBounds;

/** Configures a node that has only a part of the heap, beside others in one process. Stateless. */
public final class HeapShare {
  private HeapShare() {}

  /**
   * Lowers the command budget, the copy of vectors and the overlay. The overlay then does not grow
   * with the data.
   */
  public static ServerConfig within(ServerConfig config, long heapBytes) {
    long budgetBytes = MemoryBounds.budgetFor(heapBytes);
    ServerConfig budgeted =
        config.get(Directives.COMMAND_BUDGET) > budgetBytes
            ? config.with(Directives.COMMAND_BUDGET, budgetBytes)
            : config;
    long overlayBytes =
        Math.min(config.get(Directives.OVERLAY_MAX_BYTES), MemoryBounds.overlayFor(heapBytes));
    long copyBytes =
        Math.min(
            config.get(Directives.VECTOR_COPY_MAX_BYTES), MemoryBounds.vectorCopyFor(heapBytes));
    return budgeted
        .with(Directives.OVERLAY_MAX_BYTES, overlayBytes)
        .with(Directives.VECTOR_COPY_MAX_BYTES, copyBytes);
  }
}
