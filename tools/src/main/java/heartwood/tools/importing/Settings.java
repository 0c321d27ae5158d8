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
  /** The name of the importer's connections, which history shows. */
  static final String NAME = "heartwood-import";

  static final int DEFAULT_BATCH_BYTES = 256 << 10;

  /** The defaults, for an import into an empty cluster. */
  static Settings ofNewImport(boolean skipsUnsupported, Path spool, PrintWriter out) {
    return new Settings(
        false, false, skipsUnsupported, false, false, true, "", DEFAULT_BATCH_BYTES, spool, out);
  }

  Settings skippingUnsupported() {
    return new Settings(
        replaces, restarts, true, follows, scans, compares, emptyJson, batchBytes, spool, out);
  }

  void report(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
    out.flush();
  }
}
