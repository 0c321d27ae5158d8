package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.simulation.SharedRequest.Point;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The model by which the simulation judges replies. */
@NullMarked
class SharedStateTest {
  /** A write that is not logged can be sent after the old deadline, while log time is before it. */
  @Test
  void deletedKeyIsMissingWhateverItsDeadlineWas() {
    SharedState held = SharedState.EMPTY.next(1, 1000).with("k", "v").withTtl("k", 50);
    SharedState deleted = held.next(2, 1010).with("k", SharedState.NIL);

    assertThat(new Point(deleted, deleted, 1100, 1010).mayFind("k", SharedState.NIL)).isTrue();
    assertThat(new Point(held, held, 1100, 1010).mayFind("k", SharedState.NIL)).isFalse();
  }
}
