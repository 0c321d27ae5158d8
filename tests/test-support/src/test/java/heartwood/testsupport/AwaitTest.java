package heartwood.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class AwaitTest {
  @Test
  void theFirstAcceptedValueIsReturned() {
    Iterator<Integer> values = List.of(1, 2, 3).iterator();

    int value = Await.value("above 1", values::next, each -> each > 1);

    assertThat(value).isEqualTo(2);
  }

  @Test
  void aFailureShowsTheLastValue() {
    assertThatThrownBy(() -> Await.value("up", Duration.ZERO, () -> "down", "up"::equals))
        .hasMessageEndingWith("up, last seen: down");
  }
}
