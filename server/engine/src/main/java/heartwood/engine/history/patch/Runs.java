package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link WriteDecision}s of an undo for one key, oldest first. Successive writes of the key
 * with the same decision share a run, so a million increments may take a few bytes.
 *
 * <pre>
 *   run   first revision, from the end of the last run │ length │ has a new decision 1 │ decision
 * </pre>
 */
public final class Runs {
  private Runs() {}

  /** Takes each write of a key in turn. Confined to one thread. */
  public static final class Writer {
    private final StateWriter out = new StateWriter();
    private @Nullable WriteDecision written;
    private long writtenEnd;
    private long firstRevision;

    /** The decision of the open run; null if there is none. */
    private @Nullable WriteDecision open;

    private long openFirst;
    private long openLast;

    /**
     * @param decision null for a write that stands
     */
    public void add(long revision, @Nullable WriteDecision decision) {
      if (!Objects.equals(decision, open)) {
        close();
        open = decision;
        openFirst = revision;
      }
      openLast = revision;
      firstRevision = firstRevision == 0 && decision != null ? revision : firstRevision;
    }

    private void close() {
      if (open != null) {
        out.varint(openFirst - writtenEnd).varint(openLast - openFirst).flag(!open.equals(written));
        if (!open.equals(written)) {
          open.encode(out);
        }
        written = open;
        writtenEnd = openLast;
        open = null;
      }
    }

    /** The first write with a decision, or 0. */
    public long firstRevision() {
      return firstRevision;
    }

    public int length() {
      return out.length();
    }

    public ByteBuffer finish() {
      close();
      return out.toBuffer();
    }
  }

  /** Must be asked in ascending order. Confined to one thread. */
  public static final class Reader {
    private final ByteBuffer in;
    private @Nullable WriteDecision decision;
    private long first;
    private long last;

    Reader(ByteBuffer runs) {
      in = runs.duplicate();
    }

    /** Null for a write that stands. */
    public @Nullable WriteDecision at(long revision) {
      while (last < revision && in.hasRemaining()) {
        first = last + Varint.get(in);
        last = first + Varint.get(in);
        decision = StateWriter.flagIn(in) ? WriteDecision.decode(in) : decision;
      }
      return first <= revision && revision <= last ? decision : null;
    }
  }
}
