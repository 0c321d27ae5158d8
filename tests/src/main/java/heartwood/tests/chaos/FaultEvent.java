package heartwood.tests.chaos;

import org.jspecify.annotations.Nullable;

/**
 * A fault that happened. Immutable.
 *
 * @param target the nodes that it hit
 * @param beginNanos since the history began
 * @param endNanos when it was over: the links work, or the node runs again
 * @param isAlone whether all nodes worked when it began, so that no earlier fault was left
 * @param electionNanos the time from the death or pause of a leader until another node led; null if
 *     the fault did not wait for that
 */
record FaultEvent(
    FaultForm form,
    String target,
    long beginNanos,
    long endNanos,
    boolean isAlone,
    @Nullable Long electionNanos) {}
