package heartwood.server.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.net.reply.BoundedCapture;
import heartwood.server.replication.apply.ForwardOutcomes.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two event loops have drawn random numbers that lie close together, the first the lower one. */
class ForwardOutcomesTest {
  private static final long SEED = 1L << 60;

  private final DispatchRig rig = new DispatchRig().lead().follow();
  private final ForwardOutcomes outcomes = rig.state.forwardOutcomes();
  private final CommandSpec spec = BlockedRetry.of(rig.engine.table());
  private final Origin first = outcomes.newOrigin(SEED, new BoundedCapture());
  private final Origin second = outcomes.newOrigin(SEED + (1L << 40), new BoundedCapture());

  @Test
  void loggedWriteIsFoundByTheLoopThatSentIt() {
    watch(first);
    WatchedCommand write = watch(second);

    assertThat(outcomes.beginWrite(write.ticket().number())).isNotNull();
  }

  @Test
  void fenceSettlesOnlyTheWritesOfItsLoop() {
    WatchedCommand ofFirst = watch(first);
    WatchedCommand ofSecond = watch(second);

    outcomes.onFence(ofSecond.ticket().number());

    assertThat(first.outcomeOf(ofFirst)).isEqualTo(Outcome.OPEN);
    assertThat(second.outcomeOf(ofSecond)).isEqualTo(Outcome.NOT_EXECUTED);
  }

  private WatchedCommand watch(Origin origin) {
    WatchedCommand write = new WatchedCommand(spec, new byte[0], RespVersion.RESP2, List.of());
    origin.watch(write, outcomes.appliedTerm());
    return write;
  }
}
