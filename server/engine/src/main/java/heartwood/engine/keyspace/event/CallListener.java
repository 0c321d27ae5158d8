package heartwood.engine.keyspace.event;

import heartwood.resp.Request;
import org.jspecify.annotations.Nullable;

/**
 * Receives the commands that run inside another one: in a script or a transaction. It only
 * observes, so nothing that it does may change a result. Called on the thread of the keyspace.
 */
public interface CallListener {
  CallListener NONE = new CallListener() {};

  /**
   * An inner command begins. Calls may be nested, and one that throws does not end.
   *
   * @param request stays unchanged until the outermost command has ended
   */
  default void onCall(int commandId, Request request, int database) {}

  /**
   * The innermost running command has replied.
   *
   * @param error the start of its error; null if there is none
   */
  default void onReturn(@Nullable String error) {}

  /** A script has called a command that does not exist. The request is valid during this call. */
  default void onUnknown(Request request) {}

  /** A script begins. The array does not change. */
  default void onScript(byte[] sha1) {}

  /** A function begins. The request is valid during this call. */
  default void onFunction(String name, Request fcall) {}

  /** The script or function has ended. */
  default void onScriptEnd() {}

  /** The revision is discarded, so none of its commands has any effect. */
  default void onDiscard() {}
}
