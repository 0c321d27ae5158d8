package heartwood.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowTreeTest {
  @Test
  void treeEqualsASortedMapAndAChangeLeavesTheFormerTreeAlone() {
    SplittableRandom random = new SplittableRandom(1);
    NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    RowTree tree = RowTree.EMPTY;

    for (int step = 0; step < 3000; step++) {
      byte[] key = {(byte) random.nextInt(256)};
      byte[] value = {(byte) step};
      boolean isPut = random.nextBoolean();
      RowTree former = tree;
      tree = isPut ? tree.with(key, value) : tree.without(key);
      byte[] formerValue = isPut ? model.put(key, value) : model.remove(key);

      byte[] probe = {(byte) random.nextInt(256)};
      assertThat(former.get(key)).isSameAs(formerValue);
      assertThat(tree.get(probe)).isSameAs(model.get(probe));
      assertSameRow(tree.first(), model.firstEntry());
      assertSameRow(tree.last(), model.lastEntry());
      assertSameRow(tree.ceiling(probe), model.ceilingEntry(probe));
      assertSameRow(tree.higher(probe), model.higherEntry(probe));
      assertSameRow(tree.lower(probe), model.lowerEntry(probe));
    }
  }

  /** Without rotations, this many rows would overflow the stack. */
  @Test
  void rowsInKeyOrderKeepTheTreeShallow() {
    RowTree tree = RowTree.EMPTY;

    for (int i = 0; i < 50_000; i++) {
      tree = tree.with(keyOf(50_000 + i), keyOf(i)).with(keyOf(49_999 - i), keyOf(i));
    }

    assertThat(tree.get(keyOf(0))).isEqualTo(tree.get(keyOf(99_999))).isEqualTo(keyOf(49_999));
  }

  private static byte[] keyOf(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static void assertSameRow(
      RowTree.@Nullable Node row, Map.@Nullable Entry<byte[], byte[]> expected) {
    assertThat(row == null ? null : row.value)
        .isSameAs(expected == null ? null : expected.getValue());
  }
}
