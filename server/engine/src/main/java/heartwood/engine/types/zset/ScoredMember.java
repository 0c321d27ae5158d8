package heartwood.engine.types.zset;

/**
 * A member of a sorted set. The caller must not change the array.
 *
 * @param score not NaN
 */
public record ScoredMember(byte[] member, double score) {}
