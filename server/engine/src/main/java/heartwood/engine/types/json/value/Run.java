package heartwood.engine.types.json.value;

/** Whole entries in an array, see {@link Encoding}. They are {@code from <= position < to}. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Run(byte[] bytes, int from, int to) {}
