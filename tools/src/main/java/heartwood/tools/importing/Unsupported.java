package heartwood.tools.importing;

import heartwood.rdb.KeyText;
import heartwood.tools.console.Failure;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Stops an import at data that Heartwood cannot hold, or lists it. Confined to one thread. */
final class Unsupported {
  static final String ADVICE = "Use --skip-unsupported to import everything else.";

  private static final int MAX_LISTED = 100;

  private final Settings settings;
  private final Set<String> listed = new HashSet<>();
  private long count;

  Unsupported(Settings settings) {
    this.settings = settings;
  }

  static String describe(String what, byte @Nullable [] key) {
    return key == null ? what : "key " + KeyText.quote(key) + ": " + what;
  }

  void skip(String description) {
    if (!settings.skipsUnsupported()) {
      throw Failure.failed("cannot import " + description + ". " + ADVICE);
    }
    count++;
    if (listed.size() < MAX_LISTED && listed.add(description)) {
      settings.report("Skipped %s.", description);
    }
  }

  void reportCount() {
    if (count > 0) {
      settings.report(
          "Skipped %s in all.", RdbLoad.count(count, "unsupported item", "unsupported items"));
    }
  }
}
