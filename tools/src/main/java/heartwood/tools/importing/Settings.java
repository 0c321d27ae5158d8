package heartwood.tools.importing;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The options of one import, as {@link ImportCommand} describes them. Immutable.
 *
 * @param out receives the report
 */
record Settings(
    boolean replaces,
    boolean restarts,
    boolean skipsUnsupported,
    boolean follows,
    boolean scans,
    boolean compares,
    String emptyJson,
    int batchBytes,
    Path spool,
    PrintWriter out) {
  void report(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
    out.flush();
  }
}
