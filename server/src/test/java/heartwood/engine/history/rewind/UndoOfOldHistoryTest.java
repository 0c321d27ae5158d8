package heartwood.engine.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.UndoExamples;
import org.junit.jupiter.api.Test;

/** An undo of writes from before cluster version 5, which have no marks. */
class UndoOfOldHistoryTest {
  private static final String BAD = "CLIENT SETNAME bad-1|";

  private final OldCluster old = new OldCluster(4);

  @Test
  void anOverwriteWithoutAMarkIsAConflict() {
    String interval = damage(BAD + "SET k 1|SET own 1", "SET k 2", BAD + "SET k 3");

    assertThat(upgradeAndUndo("k own", interval))
        .matches("k merged \\d+ string 1 1 0 own deleted .*");
  }

  @Test
  void theTargetOfAMoveWithoutAMarkStays() {
    old.ask("RPUSH a job");
    String interval = damage(BAD + "RPOPLPUSH a b", "RPUSH a next");

    assertThat(upgradeAndUndo("b", interval)).startsWith("b skipped");
  }

  /** Sends each connection's commands, and returns the options that undo them. */
  private String damage(String... connections) {
    long before = old.rig.state.revision();
    for (String commands : connections) {
      old.run(commands.split("\\|", -1));
    }
    return "TO @" + before + " UNTIL @" + old.rig.state.revision();
  }

  private String upgradeAndUndo(String keys, String interval) {
    String rewind = "REWIND " + keys + " " + interval + " CLIENT bad*";
    return UndoExamples.plain(old.upgrade().proxiedClient().ask(rewind));
  }
}
