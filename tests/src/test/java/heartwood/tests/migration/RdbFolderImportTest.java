package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Directories;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Imports each RDB file of {@code -Drdb.folder=DIR}, and compares the result with what a real
 * server loads from it. {@code -Dredis.server=PATH} must name Redis 7.4 or later.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "rdb.folder", matches = ".+")
class RdbFolderImportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  static List<Path> files() {
    return Directories.list(Path.of(System.getProperty("rdb.folder"))).stream()
        .filter(file -> file.toString().endsWith(".rdb"))
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @MethodSource("files")
  void aFileGivesWhatRedisLoadsOrIsRefused(Path file) throws IOException {
    Files.copy(file, directory.resolve("dump.rdb"));
    Redis redis;
    try {
      redis = new Redis(RealServer.REDIS_8_8, directory);
    } catch (IOException | UncheckedIOException refusedByRedis) {
      importWithoutRedis(file);
      return;
    }
    try (redis) {
      importing(file).expect(0);
      assertSameAs(redis);
    }
  }

  /** The file has a newer version, data of modules, or opcodes of Redis Enterprise. */
  private void importWithoutRedis(Path file) {
    ToolRun run = importing(file);
    if (run.awaitExitCode() == 0) {
      assertThat(run.expect(0)).contains("values and expiries are equal");
      System.out.println(file.getFileName() + ": " + run.expect(0));
      return;
    }
    String refusal = run.expect(1);
    System.out.println(file.getFileName() + ": " + refusal);
    assertThat(refusal).containsPattern("unknown (type|opcode) \\d+|the module type \\S{9}");
    assertThat(heartwood.contents()).isEmpty();
    assertNoImportIsRunning();
    if (refusal.contains("module")) {
      assertThat(importing(file, "--skip-unsupported").expect(0))
          .containsPattern("Skipped .*the module type");
    }
  }
}
