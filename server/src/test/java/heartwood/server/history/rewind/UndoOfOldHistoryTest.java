package heartwood.server.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.UndoExamples;
import org.junit.jupiter.api.Test;

/** An undo of writes from before cluster version 5, which have no marks. */
class UndoOfOldHistoryTest extends UndoExamples {
  private final OldCluster old;

  UndoOfOldHistoryTest() {
    this(new OldCluster(4));
  }

  private UndoOfOldHistoryTest(OldCluster old) {
    super(old.rig);
    this.old = old;
  }

  @Test
  void anOverwriteWithoutAMarkIsAConflict() {
    damageAndUpgrade(BAD + "SET k 1|SET own 1", "SET k 2", BAD + "SET k 3");

    assertThat(rewind("k own", "CLIENT bad*")).matches("k skipped .* own deleted .*");
  }

  @Test
  void theTargetOfAMoveWithoutAMarkStays() {
    old.ask("RPUSH a job");
    damageAndUpgrade(BAD + "RPOPLPUSH a b", "RPUSH a next");

    assertThat(rewind("b", "CLIENT bad*")).startsWith("b skipped");
  }

  private void damageAndUpgrade(String... connections) {
    to = "@" + rig.state.revision();
    for (String commands : connections) {
      old.run(commands.split("\\|", -1));
    }
    until = "@" + rig.state.revision();
    old.upgrade();
  }
}
