package heartwood.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import org.junit.jupiter.api.Test;

class NamespacesTest extends SteppedServer {
  @Test
  void flushedNamespacesLeaveTheHeapBeforeTheHorizon() {
    for (int i = 0; i < 100; i++) {
      run("FLUSHDB", "MSET a 1 b 2");
      server.endEntry();
    }

    assertThat(server.keyspace.command().state().namespaces().loadedCount())
        .isLessThanOrEqualTo(Keyspace.DEFAULT_DATABASES);
    server.reload();
    assertThat(call("DBSIZE")).isEqualTo("2");
  }
}
