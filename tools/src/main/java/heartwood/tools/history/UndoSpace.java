package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the preview says about the space for an undo, and what the run does when max-data-bytes
 * refuses it. Confined to its client's thread.
 */
final class UndoSpace {
  /** How long older history may take to give way. */
  private static final int PATIENCE_SECONDS = 30;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** max-data-bytes has refused a request, and waiting does not help. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String error) {
      super(error, null, false, false);
    }
  }

  private final PrintWriter out;

  /** What the pages of the last preview need so far. */
  private long neededBytes;

  private @Nullable String warning;
  private boolean hasWaited;

  UndoSpace(PrintWriter out) {
    this.out = out;
  }

  void beginPreview() {
    neededBytes = 0;
    warning = null;
  }

  /** The option for the next page of a preview. */
  List<byte[]> option() {
    return Words.of("SPACE", neededBytes);
  }

  /** Takes the element that the option has added. A page without keys knows less than others. */
  void onPage(Reply space) {
    List<Reply> parts = Words.list(space);
    if (Words.number(parts.get(0)) > neededBytes) {
      neededBytes = Words.number(parts.get(0));
      warning = parts.get(1) instanceof Reply.BulkString text ? Words.text(text) : null;
    }
  }

  /** Empty if the undo fits, or if that is unknown. */
  List<String> warnings() {
    return warning == null ? List.of() : List.of("WARNING: " + warning);
  }

  /**
   * Sends a request. Unless the preview has found too little space, it repeats a refused one for a
   * while, because older history gives way only after the data has grown.
   *
   * @throws Refused if max-data-bytes refuses it for good
   */
  Reply call(Supplier<Reply> request) {
    Reply reply = request.get();
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (ServerError.of(reply).isOverQuota()) {
      if (warning != null || System.nanoTime() - endNanos > 0) {
        throw new Refused(ServerError.of(reply).message());
      } else if (!hasWaited) {
        hasWaited = true;
        out.println(
            "The data has reached max-data-bytes. Waiting up to "
                + PATIENCE_SECONDS
                + " seconds for older history to give way.");
        out.flush();
      }
      LockSupport.parkNanos(RETRY_NANOS);
      reply = request.get();
    }
    return reply;
  }
}
