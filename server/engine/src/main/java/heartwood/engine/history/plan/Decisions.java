package heartwood.engine.history.plan;

import heartwood.engine.history.patch.Runs;
import heartwood.engine.history.patch.WriteDecision;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a fold does with each write, for the record of its patch. Confined to one thread.
 */
final class Decisions {
  private final Selection selection;
  private Runs.Writer runs = new Runs.Writer();

  /** The parts of the present write that only saved a wrong content again, and are left out too. */
  private final Set<PartId> resaved = new TreeSet<>();

  Decisions(Selection selection) {
    this.selection = selection;
  }

  void onResave(PartId part) {
    resaved.add(part);
  }

  void onSkipped(Write write) {
    add(write, WriteDecision.WHOLE);
  }

  /** Ends any other write. The picked parts may be none. */
  void onOther(Write write, Set<PartId> picked) {
    if (picked.isEmpty() && resaved.isEmpty()) {
      add(write, null);
      return;
    }
    BigDecimal scale = selection.scale();
    SortedSet<Long> skipped = hashesOf(resaved);
    SortedSet<Long> scaled = new TreeSet<>();
    (scale == null ? skipped : scaled).addAll(hashesOf(picked));
    resaved.clear();
    add(
        write,
        scale == null || scaled.isEmpty()
            ? new WriteDecision(false, skipped, scaled, BigDecimal.ZERO, false)
            : new WriteDecision(false, skipped, scaled, scale, selection.has(Change.Kind.TTL)));
  }

  private void add(Write write, @Nullable WriteDecision decision) {
    runs.add(write.revision, decision);
    write.newer.present.meter().requireFree(4L * runs.length());
  }

  /** The fold has given up on the key, so the writes up to here stay in it. */
  void clear() {
    runs = new Runs.Writer();
  }

  /** The first write that it has left out or scaled; empty if there is none. */
  LongStream firstRevision() {
    return LongStream.of(runs.firstRevision()).filter(each -> each != 0);
  }

  ByteBuffer finish() {
    return runs.finish();
  }

  static SortedSet<Long> hashesOf(Collection<PartId> parts) {
    return parts.stream().map(PartId::storedHash).collect(Collectors.toCollection(TreeSet::new));
  }
}
