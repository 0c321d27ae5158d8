package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.lmdbjava.Meta;

class LmdbVersionTest {
  @Test
  void theBindingBringsLmdbZeroPointNine() {
    NativeLibrary.load();

    assertThat(Meta.version().major + "." + Meta.version().minor)
        .as(
            "LMDB 1.0 cannot read the files of 0.9, which all released data and backups are. An upgrade needs a migration, and new page layouts in this package")
        .isEqualTo("0.9");
  }
}
