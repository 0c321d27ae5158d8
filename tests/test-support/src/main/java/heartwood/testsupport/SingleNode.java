package heartwood.testsupport;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The configuration of a node that a test runs alone. Stateless. */
public final class SingleNode {
  private SingleNode() {}

  /**
   * The flags of a node on a free port, which also serves on a busy machine with a nearly full
   * disk. An error in its log fails the calling test.
   *
   * @param more flags that add to those, or override them
   */
  public static List<String> flags(Path directory, String... more) {
    TestLog.current().failOnErrors();
    List<String> flags = new ArrayList<>(List.of("--port", "0", "--dir", directory.toString()));
    flags.addAll(List.of("--disk-min-free", "0", "--leader-wait-ms", "60000"));
    flags.addAll(List.of(more));
    return flags;
  }
}
