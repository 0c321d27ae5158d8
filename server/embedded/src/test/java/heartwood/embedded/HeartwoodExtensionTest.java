package heartwood.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class HeartwoodExtensionTest {
  private static final List<Heartwood> given = new ArrayList<>();

  @AfterAll
  static void allClustersAreClosed() {
    assertThat(given).isNotEmpty();
    for (Heartwood cluster : given) {
      assertThatIllegalStateException().isThrownBy(() -> cluster.advanceTime(Duration.ZERO));
    }
  }

  @Nested
  class InAnInstanceField {
    @RegisterExtension final HeartwoodExtension extension = new HeartwoodExtension();

    @RepeatedTest(2)
    void eachTestGetsANewCluster(Heartwood cluster) {
      assertThat(given).doesNotContain(cluster);
      given.add(cluster);
    }
  }

  @Nested
  @ExtendWith(HeartwoodExtension.class)
  class OnAClass {
    private static Set<Heartwood> shared = Set.of();

    @BeforeAll
    static void remember(Heartwood cluster) {
      shared = Set.of(cluster);
      given.add(cluster);
    }

    @RepeatedTest(2)
    void testsShareOneRunningCluster(Heartwood cluster) {
      assertThat(shared).containsExactly(cluster);
      cluster.advanceTime(Duration.ZERO);
    }
  }
}
