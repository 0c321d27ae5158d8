package heartwood.server.net.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientRoundsTest {
  private long nowNanos;
  private final ClientRounds rounds = new ClientRounds(() -> nowNanos);
  private final List<ClientRounds.Client> clients =
      Stream.generate(() -> rounds.new Client()).limit(5).toList();

  /** Returns the positions of the served clients. All are always ready. */
  private String turn(long nanosEach) {
    rounds.beginTurn();
    StringBuilder served = new StringBuilder();
    for (int i = 0; i < clients.size(); i++) {
      if (clients.get(i).tryServe()) {
        served.append(i);
        nowNanos += nanosEach;
      }
    }
    return served.toString();
  }

  @Test
  void quickClientsAreAllServedInEachTurn() {
    assertThat(List.of(turn(1000), turn(1000))).containsOnly("01234");
  }

  @Test
  void slowClientsEndTheTurnAndNoneStarves() {
    assertThat(Stream.generate(() -> turn(ClientRounds.MAX_TURN_NANOS / 2)).limit(4).toList())
        .containsExactly("01", "23", "4", "01");
  }

  @Test
  void newInputDoesNotOvertakeAServedClientAfterAPause() {
    rounds.beginTurn();
    assertThat(clients.get(0).tryServe()).isTrue();
    nowNanos += ClientRounds.MAX_TURN_NANOS;
    assertThat(clients.get(1).tryServe()).isFalse();

    assertThat(List.of(turn(1000), turn(1000))).containsExactly("1", "01234");
  }
}
