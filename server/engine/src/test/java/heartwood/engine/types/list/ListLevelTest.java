package heartwood.engine.types.list;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Work on encoded parts must give the results of decoding them, because digests cover the bytes.
 */
class ListLevelTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @EnumSource
  void addedPartsAreEncodedLikeAWholeLevel(ListEnd end) {
    for (int round = 0; round < 300; round++) {
      List<ListPart> parts = anyParts(round % 17, 3);
      ByteBuffer stored = encoded(parts);
      ListLevel level =
          new ListLevel(end, KeyLayout.bytes(stored), 1, stored.limit(), parts.size());

      for (ListPart part : anyParts(round % 3, 1)) {
        level.add(part);
        end.add(parts, part);
      }
      ByteBuffer written = ByteBuffer.allocate(level.maxBytes());
      level.put(written);

      assertThat(written.flip()).isEqualTo(encoded(parts));
      assertThat(level.parts()).isEqualTo(parts);
    }
  }

  @Test
  void skippingBranchesEndsAfterTheLastOne() {
    for (int count = 0; count < 40; count++) {
      ByteBuffer stored = encoded(anyParts(count, 1));

      assertThat(ListPart.skipBranches(KeyLayout.bytes(stored), 1, count))
          .isEqualTo(stored.limit());
    }
  }

  private List<ListPart> anyParts(int count, int skippedBound) {
    List<ListPart> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      parts.add(new ListPart(anyNumber(), anyNumber(), random.nextInt(skippedBound)));
    }
    return parts;
  }

  private long anyNumber() {
    return 1 + random.nextLong(1L << random.nextInt(60));
  }

  private static ByteBuffer encoded(List<ListPart> parts) {
    ByteBuffer target = ByteBuffer.allocate(1 + parts.size() * ListPart.MAX_BYTES);
    ListPart.putAll(target.put((byte) parts.size()), parts);
    return target.flip();
  }
}
