package heartwood.engine.keyspace;

/**
 * The value of a key, of any type. {@link ValueOperations#open} opens it. Valid within one command.
 */
public interface Value {
  /** The encoding that Redis would use for this value. */
  String encoding();

  /** Estimates the memory that Redis would need, from the sizes of at most so many elements. */
  long estimatedBytes(long samples);
}
