package heartwood.engine.tracking;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The options of CLIENT TRACKING ON. Immutable.
 *
 * @param isNoLoop whether the client wants no invalidations for its own changes
 * @param redirect the client that gets the invalidations; 0: the client itself
 * @param prefixes in the mode {@link Mode#BROADCAST}, the prefixes of the keys to track
 */
public record TrackingOptions(
    Mode mode, boolean isNoLoop, long redirect, List<ByteBuffer> prefixes) {
  /** Which keys a client gets invalidations for. */
  public enum Mode {
    /** All keys that the client has read. */
    READ,
    /** Keys that the client read directly after CLIENT CACHING YES. */
    OPTIN,
    /** All keys that the client has read, except directly after CLIENT CACHING NO. */
    OPTOUT,
    /** All keys that begin with one of the client's prefixes, whether or not it has read them. */
    BROADCAST
  }
}
