package heartwood.server.replication;

import static heartwood.server.replication.Replica.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.raft.message.MalformedException;
import heartwood.storage.memory.MemoryTables;
import org.junit.jupiter.api.Test;

/** An entry has the same effect on every node, also if a command in it fails. */
class ReplicaAgreementTest {
  private static final long NOON = 1_700_000_000_000L;

  private final Replica replica = new Replica();

  ReplicaAgreementTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void replicasThatWereFedTheSameEntriesHaveTheSameDigestAndRevision() {
    Replica follower = new Replica();
    follower.clockMillis = NOON - 3_600_000; // The clock is nobody's business.
    EntryProposal first = entry(NOON, replica.batch("a SET k 1", "a GET k", "a EXPIRE k 10"));
    EntryProposal second = entry(NOON + 20_000, replica.batch("b INCR k", "b HSET h f v"));

    replica.lead(first);
    replica.lead(second);
    follower.follow(first);
    follower.follow(second);

    assertThat(follower.state.digest()).isEqualTo(replica.state.digest());
    assertThat(follower.store.applied())
        .usingRecursiveComparison()
        .isEqualTo(replica.store.applied());
    assertThat(follower.answers).isEmpty();
  }

  @Test
  void replicasThatWroteDifferentlyHaveDifferentDigests() {
    Replica other = new Replica();

    replica.write(NOON, "a SET k 1");
    other.write(NOON, "a SET k 2");

    assertThat(other.state.digest()).isNotEqualTo(replica.state.digest());
  }

  @Test
  void differentTimestampsChangeTheDigestOfAnExpiringKey() {
    Replica later = new Replica();

    replica.write(NOON, "a SET k 1 EX 10");
    later.write(NOON + 1, "a SET k 1 EX 10");

    assertThat(later.state.digest()).isNotEqualTo(replica.state.digest());
  }

  @Test
  void everyCommandOfTheLogIsARevisionAlsoWhenItChangesNothing() {
    replica.write(NOON, "a SET k 1");
    long before = replica.state.revision();

    replica.write(NOON, "a DEL missing", "a GET k", "a HSET k f v"); // The last one: WRONGTYPE.

    assertThat(replica.state.revision()).isEqualTo(before + 3); // Two commands, and the entry's.
  }

  @Test
  void commandThatThrowsIsRolledBackOnEveryNode() {
    CommandTable table = tableWhereAppendFails();
    Replica leader = new Replica(new MemoryTables(), table);
    Replica follower = new Replica(new MemoryTables(), table);
    EntryProposal entry =
        entry(NOON, leader.batch("a SET k old", "a APPEND k new", "a GET k", "a SET l after"));

    leader.lead(entry);
    follower.follow(entry);

    assertThat(leader.answers)
        .containsExactly("a +OK", "a -ERR internal error", "a $3 old", "a +OK");
    assertThat(follower.state.digest()).isEqualTo(leader.state.digest());
    follower.read(follower.batch("b GET k", "b GET l"));
    assertThat(follower.answers).containsExactly("b $3 old", "b $5 after");
  }

  /** SET and GET as they are, and an APPEND that sets, replies and then throws. */
  private static CommandTable tableWhereAppendFails() {
    KeyspaceCommand set = command("set");
    CommandTable table = new CommandTable();
    table.write("set", set);
    table.read("get", command("get"));
    table.write(
        "append",
        (args, keyspace, reply) -> {
          set.run(args, keyspace, reply);
          throw new IllegalStateException("as planned");
        });
    return table;
  }

  private static KeyspaceCommand command(String name) {
    return requireNonNull(DataServer.newTable().lookup(Arguments.of(name))).keyspaceCommand();
  }

  @Test
  void anEntryThatIsDamagedIsNotApplied() {
    EntryProposal damaged = entry(NOON, replica.batch("a SET k 1"));
    damaged.payload()[damaged.payload().length - 1] ^= 1;

    assertThatThrownBy(() -> replica.follow(damaged)).isInstanceOf(MalformedException.class);

    assertThat(replica.state.appliedIndex()).isZero();
  }

  @Test
  void aCommandThatThisVersionDoesNotKnowStopsTheNode() {
    Replica older = new Replica(new MemoryTables(), new CommandTable());
    EntryProposal entry = entry(NOON, replica.batch("a SET k 1"));

    assertThatThrownBy(() -> older.follow(entry))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("unknown to this version");
  }
}
