package heartwood.server.replication.read;

/**
 * What became of a read. Unless it was taken, it waits with its client's later reads. Each reason
 * says what wakes it. An early wake-up is harmless, because the read then waits again.
 */
enum ReadOutcome {
  /** It was answered, or passed on with a reserved place for its reply. */
  TAKEN,
  /** It is too large for the raft loop. A task on the apply thread wakes it. */
  AWAITS_APPLY_THREAD,
  /** A reader computes the replies of its batch. That reader's end wakes it. */
  AWAITS_READER,
  /** The size of an earlier long read's reply is not known yet. That reply wakes it. */
  AWAITS_LONG_READ,
  /** Clients must first receive earlier replies. Any freed memory wakes it. */
  AWAITS_MEMORY,
  /** Its reply depends on a time that the log has not reached. The requested entry wakes it. */
  AWAITS_TIME
}
