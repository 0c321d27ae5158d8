package heartwood.tools.backup;

import heartwood.testsupport.Sizes;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
@Tag("long")
class RestoreModelTest {
  static LongStream seeds() {
    return LongStream.iterate(Long.getLong("restore.firstSeed", 1), seed -> seed + 1)
        .limit(Sizes.of("restore.seeds", 2, 4));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void restoredNodeHoldsExactlyOnePastState(long seed, @TempDir Path directory) throws Exception {
    new RestoreModel(directory, seed).run();
  }
}
