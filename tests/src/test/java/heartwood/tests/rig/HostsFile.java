package heartwood.tests.rig;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.testsupport.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The only resolver of the nodes of {@link ClusterLayout#withHostNames}. Immutable. */
public record HostsFile(Path path) {
  /** Replaces the file in one step, with lines such as {@code 127.0.0.1 n1.test}. */
  public void write(String... lines) throws IOException {
    Files.writeString(draft(), String.join("\n", lines) + "\n");
    Files.move(draft(), path, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Makes every later look-up block for ever: the file becomes a pipe without a writer. */
  public void hang() throws IOException {
    ProcessRun.of("mkfifo", draft().toString()).requireSuccess();
    Files.move(draft(), path, StandardCopyOption.ATOMIC_MOVE);
  }

  private Path draft() {
    return path.resolveSibling(path.getFileName() + ".draft");
  }
}
