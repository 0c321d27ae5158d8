package heartwood.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CommandRandomTest {
  @Test
  void aBoundedNumberIsTheRemainderThatReleasesCompute() {
    CommandRandom bounded = new CommandRandom();
    CommandRandom plain = new CommandRandom();

    LongStream bounds = LongStream.range(0, 500_000).map(i -> 1 + i % 1100);

    assertThat(bounds.filter(n -> bounded.next(n) != (plain.next() >>> 1) % n).count()).isZero();
  }
}
