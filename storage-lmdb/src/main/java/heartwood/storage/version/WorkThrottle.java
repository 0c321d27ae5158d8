package heartwood.storage.version;

/** Lets long work pause, so that other threads get the CPU. */
@FunctionalInterface
interface WorkThrottle {
  /** Never pauses. */
  WorkThrottle HURRIED = done -> {};

  /**
   * Called every millisecond or so of work.
   *
   * @param done the completed share of the work, 0 to 1
   */
  void rest(double done);
}
