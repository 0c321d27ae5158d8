package heartwood.server.trace;

/** Receives a node's spans. */
public interface SpanSink {
  /**
   * Called on event loops, the log thread and the apply thread, also concurrently. It must neither
   * block nor throw. A child may arrive before or after its parent.
   */
  void accept(Span span);
}
