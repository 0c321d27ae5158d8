package heartwood.engine.history.patch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What an undo has done with one write of a key. Parts are given by their hashes. Immutable.
 *
 * @param isWhole whether it left the write out for all parts
 * @param skipped the parts for which it left the write out
 * @param scaled the parts for which it multiplied the write by {@code scale}
 * @param scalesTtl whether that applied to the expiries of fields, and not to their numbers
 */
public record WriteDecision(
    boolean isWhole,
    SortedSet<Long> skipped,
    SortedSet<Long> scaled,
    BigDecimal scale,
    boolean scalesTtl) {

  public static final WriteDecision WHOLE =
      new WriteDecision(
          true, Collections.emptySortedSet(), Collections.emptySortedSet(), BigDecimal.ZERO, false);

  void encode(StateWriter out) {
    out.flag(isWhole);
    if (!isWhole) {
      out.list(skipped, out::number).list(scaled, out::number);
    }
    if (!scaled.isEmpty()) {
      out.text(scale.toString()).flag(scalesTtl);
    }
  }

  static WriteDecision decode(ByteBuffer in) {
    if (StateWriter.flagIn(in)) {
      return WHOLE;
    }
    SortedSet<Long> skipped = new TreeSet<>(StateWriter.listIn(in, in::getLong));
    SortedSet<Long> scaled = new TreeSet<>(StateWriter.listIn(in, in::getLong));
    return scaled.isEmpty()
        ? new WriteDecision(false, skipped, scaled, BigDecimal.ZERO, false)
        : new WriteDecision(
            false,
            skipped,
            scaled,
            new BigDecimal(requireNonNull(StateWriter.textIn(in))),
            StateWriter.flagIn(in));
  }
}
