package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.types.DataCommands;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyBackpressureTest {
  @ParameterizedTest
  @CsvSource({
    "ZPOPMIN k, true",
    "ZPOPMAX k, true",
    "ZMPOP 1 k MIN, true",
    "SORT k, true",
    "GEORADIUS k 0 0 1 m, true",
    "GEORADIUSBYMEMBER k a 1 m, true",
    "SET k v GET, true",
    "SET k v, false",
    "ZADD k 1 a, false"
  })
  void writesThatReplyWithValuesArePaced(String command, boolean isPaced) {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    Arguments request = Arguments.of(command.split(" "));

    assertThat(requireNonNull(table.lookup(request)).returnsData(request)).isEqualTo(isPaced);
  }
}
