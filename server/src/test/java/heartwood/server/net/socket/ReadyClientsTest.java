package heartwood.server.net.socket;

import static heartwood.server.net.socket.ReadyClients.MAX_TURN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadyClientsTest {
  private long nowNanos;
  private long nanosEach;
  private final StringBuilder served = new StringBuilder();
  private final ReadyClients ready = new ReadyClients(() -> nowNanos);
  private final List<ReadyClients.Client> clients =
      IntStream.range(0, 5).mapToObj(this::client).toList();

  private ReadyClients.Client client(int position) {
    return () -> {
      served.append(position);
      nowNanos += nanosEach;
    };
  }

  /** Returns the positions of the served clients. */
  private String turn(long serveNanos, int... reported) {
    nanosEach = serveNanos;
    served.setLength(0);
    ready.beginTurn();
    IntStream.of(reported).mapToObj(clients::get).forEach(ready::onReady);
    return served.toString();
  }

  @Test
  void quickClientsAreAllServedInEachTurn() {
    assertThat(List.of(turn(1000, 0, 1, 2, 3, 4), turn(1000, 0, 1, 2, 3, 4))).containsOnly("01234");
    assertThat(ready.hasWaiting()).isFalse();
  }

  @Test
  void slowClientsEndTheTurnAndNoneStarves() {
    assertThat(Stream.generate(() -> turn(MAX_TURN_NANOS / 2, 0, 1, 2, 3, 4)).limit(4).toList())
        .containsExactly("01", "23", "40", "12");
  }

  @Test
  void newInputDoesNotOvertakeAWaitingClientAfterAPause() {
    assertThat(turn(MAX_TURN_NANOS, 0, 3, 1)).isEqualTo("0");
    assertThat(ready.hasWaiting()).isTrue();

    assertThat(turn(1000, 2, 0)).isEqualTo("3120");
  }
}
