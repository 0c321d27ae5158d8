package heartwood.engine.types.json.value;

import heartwood.engine.keyspace.Keyspace;

/**
 * Counts the work and the memory of a command on documents. Each method may throw to end the
 * command. Confined to the thread of its keyspace.
 */
public interface JsonMeter {
  /** Counts nothing, so all threads may share it. */
  JsonMeter NONE =
      new JsonMeter() {
        @Override
        public void steps(long steps) {}

        @Override
        public void collect(long bytes) {}

        @Override
        public void requireFree(long bytes) {}
      };

  static JsonMeter of(Keyspace keyspace) {
    return new JsonMeter() {
      @Override
      public void steps(long steps) {
        keyspace.budget().onSteps(steps);
      }

      @Override
      public void collect(long bytes) {
        keyspace.meter().collect(bytes);
      }

      @Override
      public void requireFree(long bytes) {
        keyspace.meter().requireFree(bytes);
      }
    };
  }

  /** Counts steps of about a nanosecond each. */
  void steps(long steps);

  /** Counts memory that is held until the command ends. A negative number releases it. */
  void collect(long bytes);

  /** Checks that there is memory for an array that is needed for a moment. */
  void requireFree(long bytes);
}
