package heartwood.tools.launch;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JVM flags in the user's environment, without those that this JVM does not have. A new image
 * may have a newer Java, and must still start with the flags that the old one took. Immutable.
 */
final class UsersFlags {
  /** Each JVM reads these variables by itself. */
  private static final List<String> FOR_ALL_JVMS =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final String OPTION = "[\"']?-XX:[+-]?(\\w+)";

  /** The JVM takes these, but does not list them. */
  private static final Set<String> UNLISTED = Set.of("Flags", "VMOptionsFile", "PrintVMOptions");

  private final List<String> warnings = new ArrayList<>();
  private final String own;
  private final String forAllJvms;
  private final boolean needsLenientJvm;

  UsersFlags(Map<String, String> environment) {
    StringJoiner all = new StringJoiner(" ");
    for (String variable : FOR_ALL_JVMS) {
      all.add(knownIn(environment, variable));
    }
    forAllJvms = all.toString();
    needsLenientJvm = !warnings.isEmpty();
    own = knownIn(environment, "HEARTWOOD_OPTS");
  }

  private String knownIn(Map<String, String> environment, String variable) {
    String flags = environment.getOrDefault(variable, "").strip();
    if (flags.isEmpty()) {
      return ""; // A regular expression would slow down the start of each tool.
    }
    List<String> known = new ArrayList<>();
    for (String flag : flags.split("\\s+", -1)) {
      Matcher option = Pattern.compile(OPTION).matcher(flag);
      if (option.lookingAt() && !UNLISTED.contains(option.group(1)) && lacks(option.group(1))) {
        warnings.add(
            "Java %d does not take the flag %s, so it is ignored. Remove it from %s."
                .formatted(Runtime.version().feature(), option.group(1), variable));
      } else {
        known.add(flag);
      }
    }
    return String.join(" ", known);
  }

  /** Whether this JVM says that it has no such option. A locked option counts as missing. */
  private static boolean lacks(String name) {
    return has("MaxHeapSize") && !has(name); // Some runtimes list no options at all.
  }

  static boolean has(String name) {
    try {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return jvm != null && jvm.getVMOption(name) != null;
    } catch (IllegalArgumentException | LinkageError e) {
      return false;
    }
  }

  /** The flags of HEARTWOOD_OPTS. */
  String own() {
    return own;
  }

  String forAllJvms() {
    return forAllJvms;
  }

  /** Whether a JVM will read an unknown flag by itself, and so must be told to ignore it. */
  boolean needsLenientJvm() {
    return needsLenientJvm;
  }

  /** One sentence for each flag that is ignored. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
