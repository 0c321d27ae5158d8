package heartwood.storage.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LiveLeavesTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void findsTheSameLeafAsALinearSearchAlsoAfterItWasCleared() {
    LiveLeaves leaves = new LiveLeaves();
    for (int leafCount : new int[] {3000, 100, 5000}) {
      leaves.clear();
      List<Long> model = new ArrayList<>(List.of(LiveLeaves.NEVER));
      while (model.size() < leafCount) {
        int split = random.nextInt(model.size());
        leaves.split(split);
        model.add(split, model.get(split));
        for (int position : new int[] {split, random.nextInt(model.size())}) {
          long lastLive = random.nextInt(300) == 0 ? Long.MAX_VALUE : random.nextLong(-1, 1000);
          leaves.set(position, lastLive);
          model.set(position, lastLive);
        }

        int from = random.nextInt(model.size());
        long revision = random.nextLong(980, 1010);
        assertThat(leaves.next(from, revision, true)).isEqualTo(next(model, from, revision, 1));
        assertThat(leaves.next(from, revision, false)).isEqualTo(next(model, from, revision, -1));
      }
    }
  }

  private static int next(List<Long> model, int from, long revision, int step) {
    for (int i = from + step; i >= 0 && i < model.size(); i += step) {
      if (model.get(i) >= revision) {
        return i;
      }
    }
    return LiveLeaves.NO_LEAF;
  }
}
