package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.tools.console.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BenchOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "--against=no-such-server, or the path to a heartwood command",
    "--against=. , or the path to a heartwood command",
    "--against=kvrocks --loads=get-at, kvrocks has no history",
    "--against=redis --against=etcd --loads=incr, etcd has only",
    "--port=1 --kill, cannot be used with --port",
    "--port=1 --config=history-retention=0, cannot be used with --port",
    "--cold --checkpoint, cannot be used with --checkpoint"
  })
  void impossibleRunsAreRefusedBeforeAServerStarts(String line, String reason) {
    BenchCommand command = CommandLine.populateCommand(new BenchCommand(), line.split(" ", -1));

    assertThatThrownBy(command::call).isInstanceOf(Failure.class).hasMessageContaining(reason);
  }
}
