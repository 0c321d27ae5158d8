package heartwood.server.dispatch;

import heartwood.resp.Request;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.AsciiWords;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.dispatch.LoopDispatcher.Outcome;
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

  /**
   * The client has sent something.
   *
   * @param isFirst whether everything that it sent before has been dispatched; if not, this node
   *     may have caused the pause
   */
  void onSent(long nowNanos, boolean isFirst) {
    if (isOpen && isFirst && nowNanos - sentNanos >= PAUSE_NANOS) {
      isOpen = false;
    }
    sentNanos = nowNanos;
  }

  /** Refuses a request of the transaction. Returns null if the request may run. */
  @Nullable Outcome refuse(
      DispatchedClient client, @Nullable CommandSpec spec, Request request, LocalReplies answers) {
    if (spec != null && spec.has(CommandTrait.ENDS_TRANSACTION)) {
      isOpen = false;
      return null;
    }
    boolean isExec = isWord(request, "exec");
    boolean isDiscard = isWord(request, "discard");
    Outcome outcome =
        isDiscard ? answers.ok(client) : answers.error(client, isExec ? ABORTED : REFUSED);
    isOpen = outcome == Outcome.HELD || !(isExec || isDiscard);
    return outcome;
  }

  /** Whether the request is just this word, ignoring case. */
  static boolean isWord(Request request, String word) {
    return request.count() == 1 && AsciiWords.equal(request, 0, word);
  }
}
