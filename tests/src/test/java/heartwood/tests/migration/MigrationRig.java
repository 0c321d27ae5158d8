package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** One node, which the tests of a class may share. Each test finds it empty. */
@Tag("slow")
abstract class MigrationRig {
  Path directory;
  @AutoClose Client heartwood;

  abstract LocalCluster cluster();

  /** The cluster version that the node reaches. */
  int version() {
    return ClusterVersion.LATEST;
  }

  @BeforeEach
  final void connect(@TempDir Path ofThisTest) throws IOException {
    directory = ofThisTest;
    cluster().awaitVersion(version());
    heartwood = new Client(cluster().address(1).proxyPort());
    heartwood.tryCall("IMPORT", "END");
    heartwood.run("FLUSHALL", "FUNCTION FLUSH");
  }

  final ToolRun importing(Object... arguments) {
    List<Object> words = new ArrayList<>(List.of("import", "-p", heartwood.port));
    words.addAll(List.of("--spool", directory.resolve("spool")));
    words.addAll(List.of(arguments));
    return new ToolRun(words.toArray());
  }

  final void assertSameAs(Redis redis) {
    Map<String, String> theirs = redis.client.contents();
    Map<String, String> ours = heartwood.contents();
    assertThat(ours.keySet()).isEqualTo(theirs.keySet());
    theirs.forEach(
        (key, value) ->
            assertThat(value.equals(ours.get(key)))
                .as("%s: %.600s, but Redis has %.600s", key, ours.get(key), value)
                .isTrue());
  }

  final void assertNoImportIsRunning() {
    assertThat(heartwood.call("IMPORT", "STATUS")).isEqualTo(Reply.Null.BULK);
  }
}
