package heartwood.engine.history.writers;

/**
 * The revisions that a search has read: the baseline {@code baseline < r <= from}, and the interval
 * {@code from < r <= until}. Immutable.
 *
 * @param hasBaseline false if history has too little before the interval to tell what is new
 * @param isCut whether the interval begins later than asked, because it has too many changes
 */
public record Window(
    long baseline,
    long baselineMillis,
    long from,
    long fromMillis,
    long until,
    long baselineChangeCount,
    long changeCount,
    boolean hasBaseline,
    boolean isCut) {
  /** A copy whose baseline ends, and whose interval begins, at the given revision. */
  Window withBaselineUpTo(long revision, long millis) {
    return new Window(
        baseline,
        baselineMillis,
        revision,
        millis,
        until,
        baselineChangeCount,
        changeCount,
        true,
        isCut);
  }
}
