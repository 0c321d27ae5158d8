package heartwood.engine.command.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.UnknownCommandException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TransactionCommandsTest {
  private static final int UNKNOWN_ID = 64_999;

  private final DataServer server = new DataServer();

  /** The other nodes may know the command, and would have another state. */
  @Test
  void unknownCommandInALoggedTransactionStopsTheNode() {
    CommandSpec set = Objects.requireNonNull(server.table.named("set"));
    CommandQueue queued = new CommandQueue();
    queued.add(set, Arguments.of("SET", "a", "1"));
    queued.add(set, Arguments.of("SET", "b", "1"));
    Arguments request = TransactionRequest.of(ByteBuffer.allocate(0), queued);
    ByteBuffer.wrap(request.array()).putShort(request.offset(3), (short) UNKNOWN_ID);

    assertThatThrownBy(() -> server.write(TransactionCommands.of(server.table).run().id(), request))
        .isInstanceOf(UnknownCommandException.class);
  }
}
