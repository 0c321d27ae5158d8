package heartwood.engine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionCursorTest {
  private enum Order {
    ASC,
    DESC
  }

  @Test
  void aKeywordMatchesInAnyCaseAndOnlyAMatchMovesTheCursor() {
    OptionCursor words = optionsOf("SCAN Count 5");

    assertThat(words.tryTake("match")).isFalse();
    assertThat(words.tryTake("count")).isTrue();
    assertThat(words.takeLong()).isEqualTo(5);
    assertThat(words.keyword()).isEqualTo("Count");
    assertThat(words.hasNext()).isFalse();
    assertThat(words.tryTake("count")).isFalse();
  }

  @Test
  void aKeywordWithTooFewValuesDoesNotMatch() {
    OptionCursor words = optionsOf("SORT LIMIT 0 10");

    assertThat(words.tryTake("limit", 3)).isFalse();
    assertThat(words.tryTake("limit", 2)).isTrue();
    assertThat(words.take(2)).isEqualTo(2);
    assertThat(words.position()).isEqualTo(4);
  }

  @Test
  void aConstantMatchesByItsWholeName() {
    OptionCursor words = optionsOf("SORT Desc descending");

    assertThat(words.tryTake(Order.values())).isEqualTo(Order.DESC);
    assertThat(words.tryTake(Order.values())).isNull();
    assertThat(words.takeText()).isEqualTo("descending");
    assertThat(words.tryTake(Order.values())).isNull();
  }

  @Test
  void aMissingValueIsASyntaxError() {
    assertThatThrownBy(() -> optionsOf("SCAN").takeLong("ERR other")).hasMessage(Errors.SYNTAX);
    assertThatThrownBy(() -> optionsOf("SORT 1").take(2)).hasMessage(Errors.SYNTAX);
  }

  @Test
  void aBoundedNumberHasOneError() {
    assertThat(optionsOf("SCAN 9").takeLong(1, 9, "ERR bad")).isEqualTo(9);
    assertThatThrownBy(() -> optionsOf("SCAN 10").takeLong(1, 9, "ERR bad")).hasMessage("ERR bad");
    assertThatThrownBy(() -> optionsOf("SCAN x").takeLong(1, 9, "ERR bad")).hasMessage("ERR bad");
  }

  @Test
  void eachArgumentIsReportedOnceEvenIfItIsOnlyCompared() {
    List<Integer> read = new ArrayList<>();
    OptionCursor words = new OptionCursor(Arguments.of("X", "a", "b", "c", "d"), 1, read::add);

    words.tryTake("x");
    words.take(2);
    words.tryTake("x");

    assertThat(read).containsExactly(1, 2, 3);
  }

  private static OptionCursor optionsOf(String line) {
    return new OptionCursor(Arguments.of(line.split(" ")), 1);
  }
}
