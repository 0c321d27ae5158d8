package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.version.ClusterVersion;
import heartwood.resp.RespVersion;
import heartwood.server.net.reply.BoundedCapture;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.apply.ForwardOutcomes.Outcome;
import heartwood.server.replication.apply.Origin;
import heartwood.server.replication.apply.WatchedCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries that serve blocked clients, where they were proposed and elsewhere. */
class BlockedRetryTest {
  private final Replica leader = new Replica();
  private final Replica follower = new Replica();

  /** Its tickets are 1, 2 and so on. */
  private final Origin origin = follower.state.forwardOutcomes().newOrigin(0, new BoundedCapture());

  private final List<String> told = new ArrayList<>();

  /** A client whose command is tried, and what the entry tells of it. */
  private final class Waiting implements ScheduledRetry {
    private final CommandBatch batch;
    private final int number;

    Waiting(int number, String operation) {
      this.number = number;
      this.batch = leader.batch(operation);
    }

    @Override
    public CommandBatch batch() {
      return batch;
    }

    @Override
    public byte[] logCommand(int keyIndex) {
      Arguments args = new Arguments();
      args.decode(
          batch.writeBytes(),
          CommandHeader.argumentsOffset(batch.writeBytes(), batch.sideOffset(0)));
      Arguments request =
          BlockedRetry.request(1 + number, number, batch.spec(0), args, 0, false, keyIndex);
      int bytes = CommandHeader.MIN_BYTES + (int) Arguments.encodedBytes(request);
      byte[] command = new byte[bytes];
      CommandBatch.encode(BlockedRetry.of(leader.table), 0, 0, request, command, 0);
      return command;
    }

    @Override
    public void tried(boolean isDone) {
      told.add(number + (isDone ? " done" : " waits"));
    }

    @Override
    public void skipped() {
      throw new AssertionError("these entries have no step budget");
    }

    @Override
    public void failed(boolean isUnknown) {
      throw new AssertionError("the entry was applied");
    }
  }

  @Test
  void everyNodeGivesTheSameClientsTheSameElements() {
    Waiting first = new Waiting(0, "w1 BLPOP q 0");
    Waiting second = new Waiting(1, "w2 BLMOVE q done LEFT LEFT 0");
    Waiting third = new Waiting(2, "w3 BRPOP q 0");
    EntryProposal entry =
        new EntryProposal(
            List.of(leader.batch("c LPUSH q a", "c GET none", "c LPUSH q b", "c LLEN q")),
            List.of(
                new Tries(1, List.of(first), List.of(0)),
                new Tries(2, List.of(first, second, third), List.of(0, 0, 0))),
            new EntryHeader(0, ClusterVersion.LATEST, 1000, 42),
            true,
            outcome -> {});

    leader.lead(entry);
    follower.follow(entry);

    assertThat(leader.takeAnswers())
        .containsExactly("c :1", "w1 *2 $1 q $1 a", "c $-1", "c :1", "w2 $1 b", "c :0");
    assertThat(told).containsExactly("0 done", "1 done", "2 waits");
    assertThat(follower.state.digest()).isEqualTo(leader.state.digest());
    assertThat(follower.state.revision()).isEqualTo(leader.state.revision());
  }

  @Test
  void aFollowerLearnsFromTheLogWhichOfItsClientsWereServed() {
    WatchedCommand first = watchPop();
    WatchedCommand second = watchPop();
    Tries both =
        new Tries(
            1,
            List.of(new Waiting(0, "w1 BLPOP q 0"), new Waiting(1, "w2 BLPOP q 0")),
            List.of(0, 0));

    follower.follow(
        new EntryProposal(
            List.of(leader.batch("c LPUSH q a")),
            List.of(both),
            new EntryHeader(0, ClusterVersion.LATEST, 1000, 42),
            true,
            outcome -> {}));
    assertThat(origin.outcomeOf(second)).isEqualTo(Outcome.OPEN);
    follower.beginTerm(2);

    assertThat(origin.outcomeOf(first)).isEqualTo(Outcome.EXECUTED);
    assertThat(first.reply())
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("*2\r\n$1\r\nq\r\n$1\r\na\r\n");
    assertThat(origin.outcomeOf(second)).isEqualTo(Outcome.NOT_EXECUTED);
  }

  @Test
  void aSnapshotHidesWhetherAClientWasServed() {
    WatchedCommand pop = watchPop();

    follower.state.load(leader.store);
    follower.beginTerm(2);

    assertThat(origin.outcomeOf(pop)).isEqualTo(Outcome.UNKNOWN);
  }

  private WatchedCommand watchPop() {
    CommandSpec pop = leader.batch("w BLPOP q 0").spec(0);
    WatchedCommand watched = new WatchedCommand(pop, new byte[0], RespVersion.RESP2, List.of());
    origin.watch(watched, 1);
    return watched;
  }
}
