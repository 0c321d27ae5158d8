package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.runAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.LogException;
import heartwood.raft.message.LogEntry;
import heartwood.raft.node.NodeRig.TestProposal;
import heartwood.raft.node.NodeRig.TestRead;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ApplierTest {
  private static final long NO_ENTRY = 0;

  private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private final ArrayDeque<Runnable> apply = new ArrayDeque<>();
  private final Set<Long> damaged = new HashSet<>();
  private final List<Long> met = new ArrayList<>();
  private final List<String> reads = new ArrayList<>();
  private final NodeRig state = new NodeRig(3);
  private boolean isDiskQuick = true;
  private final Applier applier =
      new Applier(
          state,
          this::entries,
          new NodeExecutors(loop::addLast, Runnable::run, new ApplyThread(), Runnable::run),
          damage -> met.add(damage.index()),
          failure -> {
            throw new AssertionError(failure);
          },
          () -> false,
          () -> isDiskQuick);

  private final class ApplyThread implements StandInExecutor {
    @Override
    public void execute(Runnable task) {
      apply.addLast(task);
    }

    @Override
    public boolean tryStandIn(Runnable task) {
      boolean isIdle = apply.isEmpty();
      if (isIdle) {
        task.run();
      }
      return isIdle;
    }
  }

  private List<LogEntry> entries(long fromIndex, long toIndex, int maxBytes) {
    if (damaged.contains(NO_ENTRY)) {
      throw new LogException.Corrupt("row votes: missing");
    }
    List<LogEntry> entries = new ArrayList<>();
    for (long index = fromIndex; index <= toIndex; index++) {
      if (damaged.contains(index)) {
        if (entries.isEmpty()) {
          throw new LogException.Corrupt("entry " + index, index);
        }
        break;
      }
      entries.add(NodeRig.entry(index, 1));
    }
    return entries;
  }

  private void runAllOfBoth() {
    runAll(apply);
    runAll(loop);
  }

  @Test
  void entriesAfterADamagedOneWaitForIt() {
    damaged.add(2L);
    applier.apply(1, 3, Map.of());
    applier.apply(4, 5, Map.of()); // Passed on before the damage was found.
    runAllOfBoth();
    applier.apply(6, 6, Map.of());
    runAllOfBoth();
    assertThat(state.applied).containsExactly("1/1");
    assertThat(met).containsExactly(2L);
    assertThat(applier.blockedIndex()).isEqualTo(2);

    damaged.clear();
    applier.retryBlocked();
    runAllOfBoth();

    assertThat(state.applied).containsExactly("1/1", "2/1", "3/1", "4/1", "5/1", "6/1");
    assertThat(applier.blockedIndex()).isZero();
  }

  @Test
  void damageOutsideTheEntriesIsAFailure() {
    damaged.add(NO_ENTRY);
    applier.apply(1, 3, Map.of());

    assertThatThrownBy(this::runAllOfBoth).hasRootCauseInstanceOf(LogException.Corrupt.class);
    assertThat(applier.isBlocked()).isFalse();
  }

  @Test
  void aReadThatNeedsABlockedEntryIsNotAnswered() {
    damaged.add(2L);
    applier.apply(1, 2, Map.of());
    applier.serve(List.of(read("sees 1")), 1);
    applier.serve(List.of(read("sees 2")), 2);
    runAllOfBoth();

    assertThat(reads).containsExactly("sees 1 ready");
    for (int i = 0; i < 150; i++) {
      applier.tick();
    }
    runAllOfBoth();

    assertThat(reads).containsExactly("sees 1 ready", "sees 2 failed");
  }

  /** Replies carry no number, so the client would take the second reply for the first. */
  @Test
  void aReadIsNotAnsweredBeforeAnEarlierOneHasFailed() {
    damaged.add(2L);
    applier.apply(1, 2, Map.of());
    runAllOfBoth();
    applier.serve(List.of(read("first")), 2);
    for (int i = 0; i < 150; i++) {
      applier.tick();
    }
    runAll(apply); // It fails, and the loop has not reported it yet.
    damaged.clear();
    applier.retryBlocked();
    applier.serve(List.of(read("second")), 2);
    runAll(apply);
    assertThat(reads).isEmpty();
    runAllOfBoth();
    applier.retryBlocked();
    runAllOfBoth();

    assertThat(reads).containsExactly("first failed", "second ready");
  }

  @Test
  void proposalsAfterADamagedEntryHaveAnUnknownOutcome() {
    damaged.add(2L);
    TestProposal second = new TestProposal();
    TestProposal third = new TestProposal();
    TestProposal fourth = new TestProposal();
    applier.apply(1, 3, Map.of(2L, second, 3L, third));
    runAllOfBoth();
    applier.apply(4, 4, Map.of(4L, fourth));
    damaged.clear();
    applier.retryBlocked();
    runAllOfBoth();

    assertThat(state.applied).containsExactly("1/1", "2/1", "3/1", "4/1");
    assertThat(second.outcomes).containsExactly("unknown");
    assertThat(third.outcomes).containsExactly("unknown");
    assertThat(fourth.outcomes).containsExactly("unknown");
  }

  @Test
  void noReplyOvertakesAnEarlierOutcome() {
    TestProposal lost = new TestProposal();
    TestProposal later = new TestProposal();
    applier.reportOutcome(lost::notExecuted);
    applier.apply(1, 1, Map.of(1L, later));
    runAll(apply);
    assertThat(later.outcomes).as("the other is still being reported").isEmpty();
    runAllOfBoth();
    TestProposal last = new TestProposal();
    applier.apply(2, 2, Map.of(2L, last));
    runAllOfBoth();

    assertThat(lost.outcomes).containsExactly("not executed");
    assertThat(later.outcomes).containsExactly("unknown");
    assertThat(last.outcomes).containsExactly("executed");
  }

  @Test
  void loopAppliesInlineOnlyWhileTheApplyQueueIsEmpty() {
    applier.serve(List.of(read("quick 1")), 0);
    state.isUnburdened = false;
    applier.serve(List.of(read("quick 2")), 0);

    assertThat(reads).containsExactly("quick 1 ready");
    runAll(apply);
    assertThat(reads).containsExactly("quick 1 ready", "quick 2 ready");
  }

  @Test
  void loopAppliesNoEntryInlineWhileTheDiskIsStalled() {
    applier.apply(1, 1, Map.of(1L, quickProposal()));
    isDiskQuick = false;
    applier.apply(2, 2, Map.of(2L, quickProposal()));

    assertThat(state.applied).containsExactly("1/1");
    runAll(apply);
    assertThat(state.applied).containsExactly("1/1", "2/1");
  }

  private static Proposal quickProposal() {
    TestProposal proposal = new TestProposal();
    proposal.isQuick = true;
    return proposal;
  }

  private ReadRequest read(String name) {
    return new TestRead(name, reads);
  }
}
