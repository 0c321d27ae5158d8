package heartwood.server.dispatch.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusedMultiTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final RefusedMulti multi = new RefusedMulti();

  /** A pool hands the connection on, though no EXEC has come. */
  @Test
  void clientMayContinueWithoutATransactionAfterARefusedMulti() {
    multi.begin(0);

    multi.onSent(SECOND, true);

    assertThat(multi.isOpen()).isFalse();
  }

  @Test
  void slowlyArrivingTransactionIsRefusedUntilItsEnd() {
    multi.begin(0);

    for (int part = 1; part <= 10; part++) {
      multi.onSent(part * SECOND / 2, true);
      assertThat(multi.isOpen()).isTrue();
    }
  }

  @Test
  void serverSideDelayDoesNotCountAsAClientPause() {
    multi.begin(0);

    multi.onSent(5 * SECOND, false);

    assertThat(multi.isOpen()).isTrue();
  }
}
