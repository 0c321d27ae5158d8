package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.WaitedKey;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyTableTest {
  private record Value(WaitedKey key, int step) implements KeyTable.Entry {}

  @Test
  void behavesLikeAMapWhileItGrowsAndShrinks() {
    KeyTable table = new KeyTable();
    Map<WaitedKey, Value> model = new HashMap<>();
    Random random = new Random(1);
    for (int step = 0; step < 40_000; step++) {
      WaitedKey key =
          new WaitedKey(random.nextInt(2), ByteBuffer.allocate(4).putInt(0, random.nextInt(500)));
      assertThat(table.get(key)).isEqualTo(model.get(key));
      assertThat(table.mayContain(key) || !model.containsKey(key)).isTrue();

      boolean isGrowing = step / 5000 % 2 == 0;
      if (random.nextInt(100) < (isGrowing ? 80 : 2)) {
        model.put(key, new Value(key, step));
        table.put(key, new Value(key, step));
      } else if (model.remove(key) != null) {
        table.remove(key);
      }
      assertThat(table.size()).isEqualTo(model.size());
    }
  }
}
