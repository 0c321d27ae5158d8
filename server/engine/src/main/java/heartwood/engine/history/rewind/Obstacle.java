package heartwood.engine.history.rewind;

/**
 * An earlier undo that prevents this one from repairing a key, and the interval that would repair
 * it. Immutable.
 *
 * @param undoRevision the last revision of the earlier undo
 * @param restoresKey false if it is enough to repeat this undo with that interval. Otherwise the
 *     whole key must go back to the start of the interval, and loses all writes since
 */
public record Obstacle(
    long undoRevision, long toRevision, long untilRevision, boolean restoresKey) {}
