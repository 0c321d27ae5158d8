package heartwood.server.net.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestMemoryTest {
  private static final int MB = 1 << 20;

  private final RequestMemory memory = new RequestMemory(40 * MB);

  /** A request whose arguments have a megabyte each. */
  private final class Upload {
    boolean isPaused;
    int receivedMb;
    final RequestMemory.Share share = memory.new Share(() -> isPaused = false);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7, 15})
  void allUploadsEndWithinTheLimit(int requestMb) {
    Random random = new Random(requestMb);
    List<Upload> open = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      open.add(new Upload());
    }

    while (!open.isEmpty()) {
      assertThat(open.stream().anyMatch(each -> !each.isPaused)).as("no deadlock").isTrue();
      Upload upload = open.get(random.nextInt(open.size()));
      boolean leaves = random.nextInt(500) == 0;
      if (leaves || upload.receivedMb == requestMb) {
        upload.share.endReservation();
        open.remove(upload);
      } else if (!upload.isPaused) {
        upload.share.reserve((upload.receivedMb + 1L) * MB);
        upload.isPaused = upload.share.isWaiting();
        upload.receivedMb += upload.isPaused ? 0 : 1;
      }
      assertThat(open.stream().mapToInt(each -> each.receivedMb).sum())
          .isLessThanOrEqualTo(10 + requestMb);
    }

    assertThat(memory.isScarce()).isFalse();
  }

  @Test
  void waitingUploadsNeedOnlyTheMemoryOfOtherUploads() {
    RequestMemory.Share small = new Upload().share;
    RequestMemory.Share large = new Upload().share;
    small.tryHold(100);
    large.reserve(11 * MB);

    new Upload().share.reserve(MB);

    assertThat(large.isNeeded()).isTrue();
    assertThat(small.isNeeded()).isFalse();
    large.tryHold(22 * MB);
    assertThat(small.isNeeded()).isTrue();
  }

  @Test
  void bufferMayShrinkButNotGrowAboveTheLimit() {
    RequestMemory.Share first = new Upload().share;
    RequestMemory.Share second = new Upload().share;

    assertThat(first.tryHold(39 * MB)).isTrue();
    assertThat(second.tryHold(5 * MB)).isFalse();
    assertThat(first.tryHold(38 * MB)).isTrue();
    assertThat(memory.isScarce()).isTrue();
  }
}
