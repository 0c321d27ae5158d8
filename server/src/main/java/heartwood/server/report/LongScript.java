package heartwood.server.report;

import java.util.List;

/**
 * A script or function that is running on some node. Immutable.
 *
 * @param id names this run in the whole cluster
 * @param user the number of its user; -1 if its node only replicates it
 * @param function its name; empty for a script, and while a library is loaded
 * @param fcall the shortened request of a function
 */
public record LongScript(
    String id,
    State state,
    long ageMillis,
    int user,
    boolean isFunction,
    String function,
    List<byte[]> fcall) {
  /** The names are part of the peer protocol. */
  public enum State {
    /** A trial, or a read. */
    KILLABLE,
    /** The script runs under its cap, or waits for a trial. */
    CAPPED,
    /** The script is in the log, and another node may have finished it. */
    UNKILLABLE
  }
}
