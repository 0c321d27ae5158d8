package heartwood.tests.rig;

import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.cluster.LocalCluster;
import java.util.function.BooleanSupplier;

/** Three clients that write a history. {@link PastJudge} checks it against their notes. */
public final class PastLoad extends CheckedLoad {
  private final int writes;

  /**
   * @param writes how many lie between two faults
   */
  public PastLoad(LocalCluster cluster, PastNotes notes, int writes, long seed) {
    super(cluster, 20);
    this.writes = writes;
    for (int i = 0; i < 3; i++) {
      add(nodeOf(i), true, new PastWriter(notes, seed + i));
    }
  }

  @Override
  protected BooleanSupplier progress() {
    return more(writes);
  }
}
