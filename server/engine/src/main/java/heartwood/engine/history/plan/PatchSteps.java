package heartwood.engine.history.plan;

import heartwood.engine.history.patch.KeyPatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key's plan as a patch. It refers to no keyspace, so it outlives the read that made it.
 *
 * @param steps most keys have one. A key with very many edits changes in several revisions
 * @param nextPosition null unless the key has too many edits for one plan. The next plan then
 *     begins at this part
 */
public record PatchSteps(KeyPatch patch, List<Step> steps, @Nullable ByteBuffer nextPosition) {

  /**
   * @param bytes about what its revision writes
   */
  public record Step(int partCount, long bytes) {}

  /** The part of the patch that is due. */
  public KeyPatch next() {
    return patch.first(steps.get(0).partCount);
  }

  /** What is left after {@link #next}; null if that was all. */
  public @Nullable PatchSteps rest() {
    return steps.size() == 1
        ? null
        : new PatchSteps(
            patch.rest(steps.get(0).partCount, steps.size() > 2 || nextPosition != null),
            steps.subList(1, steps.size()),
            nextPosition);
  }

  public boolean hasOneStep() {
    return steps.size() == 1 && nextPosition == null;
  }
}
