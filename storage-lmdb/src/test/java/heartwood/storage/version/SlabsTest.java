package heartwood.storage.version;

import static heartwood.storage.version.Slabs.SLAB_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlabsTest {
  @Test
  void oversizedPiecesReplaceTheSlabsThatWereKeptForReuse() {
    Slabs slabs = new Slabs();
    for (int i = 0; i < 40; i++) {
      slabs.allocate(SLAB_BYTES);
    }
    long peakBytes = slabs.bytes();
    slabs.clear();
    int small = slabs.allocate(1);
    slabs.slab(small)[Slabs.offset(small)] = 7;

    for (int i = 0; i < 10; i++) {
      slabs.allocate(4 * SLAB_BYTES);
      assertThat(slabs.bytes() + slabs.freeBytes()).isEqualTo(peakBytes);
    }
    slabs.allocate(4 * SLAB_BYTES);

    assertThat(slabs.freeBytes()).isZero();
    assertThat(slabs.view(small, 0, 1).get()).isEqualTo((byte) 7);
    assertThat(slabs.slab(slabs.allocate(SLAB_BYTES))).hasSize(SLAB_BYTES);
  }
}
