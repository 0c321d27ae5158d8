package heartwood.tests.rig;

import heartwood.testsupport.TestLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Flags for nodes on a busy machine, where a whole process may stand still for a second. With the
 * server's own short times, tests would meet elections that they did not ask for. Stateless.
 */
public final class SteadyFlags {
  private static final Map<String, String> FLAGS =
      new TreeMap<>(Map.of("--election-timeout-ms", "1500", "--leader-wait-ms", "60000"));

  private SteadyFlags() {}

  /**
   * These flags, and those of the steady ones that are not among them. An error in the log of their
   * node fails the calling test.
   */
  public static String[] with(String... flags) {
    TestLog.current().failOnErrors();
    List<String> all = new ArrayList<>(List.of(flags));
    FLAGS.forEach(
        (name, value) -> {
          if (!all.contains(name)) {
            all.addAll(List.of(name, value));
          }
        });
    return all.toArray(String[]::new);
  }
}
