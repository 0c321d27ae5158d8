package heartwood.tools.bench;

/** A reason to restart the servers during a run. */
enum Restart {
  /** Before the first round and after the last, so that the files hold all data. */
  CHECKPOINT,
  /** Before each round, with an empty page cache. */
  COLD,
  /** With kill -9, at the end of the last round. */
  KILL
}
