package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A node advises skipping a failed entry, which loses its writes. */
@NullMarked
class FailedEntryBlameTest {
  @Test
  void threadThatHasStoppedIsNoFaultOfTheEntry() {
    assertThat(blamesEntry(new IllegalStateException())).isTrue();
    assertThat(blamesEntry(new RejectedExecutionException())).isFalse();
  }

  private static boolean blamesEntry(RuntimeException failure) {
    Replica replica = new Replica();
    replica.loopFailure = failure;
    assertThatThrownBy(() -> replica.write(1000, "a SET key value")).isSameAs(failure);
    return replica.state.failedEntry() != null;
  }
}
