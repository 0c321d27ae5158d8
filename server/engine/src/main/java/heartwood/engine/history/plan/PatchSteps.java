package heartwood.engine.history.plan;

import heartwood.engine.history.patch.KeyPatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key's plan as a patch. It refers to no keyspace, so it outlives the read that made it.
 *
 * @param steps most keys have one. A key with very many edits changes in several revisions
 */
public record PatchSteps(KeyPatch patch, List<Step> steps) {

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
        : new PatchSteps(patch.rest(steps.get(0).partCount), steps.subList(1, steps.size()));
  }

  /** The same steps, after a guard has brought the patch up to date. */
  public PatchSteps with(KeyPatch checked) {
    return new PatchSteps(checked, steps);
  }
}
