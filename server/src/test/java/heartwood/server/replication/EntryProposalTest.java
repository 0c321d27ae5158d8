package heartwood.server.replication;

import static heartwood.engine.version.ClusterVersion.LATEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.types.DataCommands;
import heartwood.server.replication.EntryProposal.Outcome;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an entry that was proposed here ends, on the raft loop. */
class EntryProposalTest {
  private final List<Outcome> told = new ArrayList<>();

  @Test
  void committedProposalCannotBecomeNotExecuted() {
    EntryProposal proposal = proposal();

    proposal.committed();
    assertThatThrownBy(proposal::notExecuted).hasMessageContaining("none after COMMITTED");
    proposal.unknown();

    assertThat(told).containsExactly(Outcome.COMMITTED, Outcome.UNKNOWN);
  }

  @Test
  void finalOutcomeNeverChanges() {
    EntryProposal refused = proposal();
    refused.notExecuted();

    assertThatThrownBy(refused::unknown).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(refused::committed).isInstanceOf(IllegalStateException.class);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_EXECUTED);
  }

  @Test
  void largeCommandIsCopiedOnlyOnceIntoItsEntry() {
    CommandBatch batch = batchOf("SET", "large", "v".repeat(1 << 20));

    EntryProposal first = new EntryProposal(List.of(batch), 0, LATEST, 1, 2, ended -> {});
    EntryProposal second = new EntryProposal(List.of(batch), 0, LATEST, 3, 4, ended -> {});

    assertThat(first.payload()).isSameAs(batch.writeBytes());
    assertThat(second.payload()).as("the first one's header stays").isNotSameAs(first.payload());
    EntryFormat.requireIntact(first.payload());
    EntryFormat.requireIntact(second.payload());
  }

  @ParameterizedTest
  @CsvSource({"true, '', 10.0.0.5", "true, a, 10.0.0.5", "false, a,"})
  void entryHasOnlyTheAllowedPartsOfASenderAndNeedsNoCopy(
      boolean logsAddresses, String name, @Nullable String address) {
    TestClient client = new TestClient(name);
    client.sender = new Sender(7, "10.0.0.5");
    for (int length : new int[] {1, 1 << 20}) {
      CommandBatch batch = batchOf(client, "SET", "k", "v".repeat(length));

      byte[] payload =
          new EntryProposal(
                  List.of(batch),
                  List.of(),
                  new EntryHeader(0, LATEST, 1, 2),
                  logsAddresses,
                  ended -> {})
              .payload();

      EntryNames names = new EntryNames();
      assertThat(names.beginEntry(payload))
          .isEqualTo(CommandBatch.FIRST_WRITE + batch.writeLength());
      assertThat(names.next()).isEqualTo(name);
      assertThat(names.sender()).isEqualTo(new Sender(7, address));
      assertThat(new String(payload, ISO_8859_1).contains("10.0.0.5")).isEqualTo(address != null);
      assertThat(payload == batch.writeBytes()).isEqualTo(length > 1);
    }
  }

  private static CommandBatch batchOf(String... words) {
    return batchOf(new TestClient("a"), words);
  }

  private static CommandBatch batchOf(TestClient client, String... words) {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    Arguments command = Arguments.of(words);
    CommandBatch batch = new CommandBatch();
    batch.addWrite(client, Objects.requireNonNull(table.lookup(command)), command);
    return batch;
  }

  private EntryProposal proposal() {
    return new EntryProposal(List.of(), 0, 0, 0, 0, ended -> told.add(ended.outcome()));
  }
}
