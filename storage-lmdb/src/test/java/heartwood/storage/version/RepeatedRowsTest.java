package heartwood.storage.version;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatedRowsTest {
  private static final long HASH = 7L << 32;

  private final RepeatedRows rows = new RepeatedRows(this::read);
  private byte @Nullable [] stored;
  private int tableReads;

  private @Nullable ByteBuffer read(byte[] key) {
    tableReads++;
    return stored == null || key[0] != 'a' ? null : ByteBuffer.wrap(stored);
  }

  @ParameterizedTest
  @CsvSource({"-1, 2", "0, 2", "2048, 2", "2049, 10"})
  void onlySmallAndAbsentRowsAreCached(int rowBytes, int expectedReads) {
    stored = rowBytes < 0 ? null : new byte[rowBytes];

    for (int i = 0; i < 10; i++) {
      ByteBuffer row = rows.get(new byte[] {'a'}, HASH);
      assertThat(row).isEqualTo(stored == null ? null : ByteBuffer.wrap(stored));
      if (row != null) {
        row.position(row.limit()); // A caller may consume its buffer.
      }
    }

    assertThat(tableReads).isEqualTo(expectedReads);
  }

  @Test
  void keysWithOneHashKeepTheirOwnRowsEvenInOneArray() {
    stored = new byte[] {1};
    byte[] key = new byte[1];

    for (char letter : "aaabbbab".toCharArray()) {
      key[0] = (byte) letter;
      assertThat(rows.get(key, HASH) != null).isEqualTo(letter == 'a');
    }
  }

  @Test
  void keysThatAreReadOnceDoNotDisplaceACachedRow() {
    rows.get(new byte[] {'a'}, HASH);
    rows.get(new byte[] {'a'}, HASH);
    rows.get(new byte[] {'b'}, 2 * HASH);

    rows.get(new byte[] {'a'}, HASH);

    assertThat(tableReads).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "4000000, 0"})
  void aFullCacheIsEmptied(long unusedBytes, int expectedReads) {
    rows.limit(unusedBytes);
    stored = new byte[2048];
    for (int i = 0; i < 2 * 1100; i++) {
      getNumbered(i / 2);
    }
    tableReads = 0;

    getNumbered(0);
    getNumbered(1098);

    assertThat(tableReads).isEqualTo(expectedReads);
  }

  @Test
  void aLowerLimitFreesTheRows() {
    rows.limit(4_000_000);
    stored = new byte[2048];
    for (int i = 0; i < 2 * 1100; i++) {
      getNumbered(i / 2);
    }
    tableReads = 0;

    rows.limit(0);
    getNumbered(1098);

    assertThat(tableReads).isOne();
  }

  private void getNumbered(int number) {
    byte[] key = {'a', (byte) (number >> 8), (byte) number};
    rows.get(key, Layers.hashOf(key));
  }

  @Test
  void damageToAPageDoesNotReachACachedRow() {
    stored = new byte[] {1};
    rows.get(new byte[] {'a'}, HASH);
    rows.get(new byte[] {'a'}, HASH);

    Arrays.fill(requireNonNull(stored), (byte) 2);

    assertThat(rows.get(new byte[] {'a'}, HASH)).isEqualTo(ByteBuffer.wrap(new byte[] {1}));
  }
}
