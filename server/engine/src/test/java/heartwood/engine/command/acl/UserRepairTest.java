package heartwood.engine.command.acl;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.Keyspace;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a lost write, the page with the head can be older than a page with users. */
class UserRepairTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void usersThatAreNewerThanTheHeadAreTurnedOffAndKeepTheirNumbers(boolean hasHead) {
    DataServer server = new DataServer();
    Keyspace keyspace = server.keyspace;
    server.revision++;
    server.lifecycle.begin(server.store.write(server.revision), server.context());
    UserRows.put(keyspace, "zoe", UserFormat.encode(User.empty(7, "zoe").with(List.of("on"))));
    if (hasHead) {
      UserRows.markChanged(keyspace, 7, null);
    }

    UserRepair.turnOff(keyspace, true);

    assertThat(UserTable.of(keyspace.reads()).all()).hasSize(2).noneMatch(User::isOn);
    assertThat(UserRows.head(keyspace).nextNumber()).isEqualTo(8);
  }
}
