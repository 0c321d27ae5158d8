package heartwood.engine.keyspace.limit;

import static heartwood.engine.keyspace.limit.MemoryBounds.heapMegabytesFor;

/**
 * A log entry is within the cluster's budget, but needs more memory than this node has. The node
 * must stop: if it discarded the command, its state would differ from that of the other nodes.
 */
public final class HeapTooSmallException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HeapTooSmallException(long budgetBytes, long affordableBytes) {
    super(
        "the next log entry needs more memory than this node's heap of "
            + heapMegabytesFor(affordableBytes)
            + " MB allows. Start the node with a heap of at least "
            + heapMegabytesFor(budgetBytes)
            + " MB, as in HEARTWOOD_OPTS=-Xmx"
            + heapMegabytesFor(budgetBytes)
            + "m");
  }
}
