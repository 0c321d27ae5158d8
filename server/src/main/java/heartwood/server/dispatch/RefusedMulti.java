package heartwood.server.dispatch;

import heartwood.resp.Request;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.CommandTrait;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commands that a client sends after a refused MULTI, because a transaction must not
 * run in part. Clients send MULTI, the commands and EXEC together, so the commands arrive before
 * the client knows about the refusal. They are refused until EXEC or DISCARD, just as Redis refuses
 * a transaction that has an error in it. Confined to the client's event loop.
 *
 * <p>A client that waits for each reply knows about the refusal. It may go on without a
 * transaction, and then no EXEC comes. So a pause between two commands also ends the refused
 * transaction.
 */
final class RefusedMulti {
  /** Longer than the gap between two packets of a pipeline, even if one must be sent again. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String REFUSED =
      "ERR MULTI was refused, so the command was not executed; DISCARD ends the transaction";
  private static final String ABORTED =
      "EXECABORT Transaction discarded because of previous errors.";

  private boolean isOpen;

  /** When the client last sent something, by {@link System#nanoTime}. */
  private long sentNanos;

  /** MULTI itself was refused. */
  void begin(long nowNanos) {
    isOpen = true;
    sentNanos = nowNanos;
  }

  boolean isOpen() {
    return isOpen;
  }

  void end() {
    isOpen = false;
  }

  /**
   * The client has sent something.
   *
   * @param isFirst whether everything that it sent before has been dispatched; if not, this node
   *     may have caused the pause
   */
  void onSent(long nowNanos, boolean isFirst) {
    if (isOpen && isFirst && nowNanos - sentNanos >= PAUSE_NANOS) {
      end();
    }
    sentNanos = nowNanos;
  }

  /**
   * The reply to a request that is refused: an error, or empty for OK. Null if the request may run.
   *
   * @param spec the command that the request calls; null if there is none
   */
  @Nullable String replyTo(Request request, @Nullable CommandSpec spec) {
    if (spec != null && spec.has(CommandTrait.ENDS_TRANSACTION)) {
      return null;
    }
    if (isWord(request, "exec")) {
      return ABORTED;
    }
    return isWord(request, "discard") ? "" : REFUSED;
  }

  /** Whether the request is just this word, ignoring case. The word is given in lower case. */
  static boolean isWord(Request request, String word) {
    if (request.count() != 1 || request.length(0) != word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      if ((request.byteAt(0, i) | 0x20) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }
}
