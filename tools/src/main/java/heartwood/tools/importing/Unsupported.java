package heartwood.tools.importing;

import heartwood.engine.command.data.importing.ImportCommands;
import heartwood.rdb.KeyText;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stops an import at data that Heartwood cannot hold, or lists it. The list is part of the
 * position, so the run that ends an import also reports what earlier runs skipped. Confined to one
 * thread.
 */
final class Unsupported {
  static final String ADVICE = "Use --skip-unsupported to import everything else.";

  /** What a key with a {@linkplain #isReserved reserved} name is described as. */
  static final String RESERVED = "the importer needs this name for itself";

  static final byte[] PARTIAL_KEY = Words.word(ImportCommands.PARTIAL_KEY);

  private final Settings settings;
  private final BatchWriter writer;

  Unsupported(Settings settings, BatchWriter writer) {
    this.settings = settings;
    this.writer = writer;
  }

  static String describe(String what, byte @Nullable [] key) {
    return key == null ? what : "key " + KeyText.quote(key) + ": " + what;
  }

  /** Whether the end of the import deletes a key of this name. */
  static boolean isReserved(byte[] key) {
    return Arrays.equals(key, PARTIAL_KEY);
  }

  void skip(String description) {
    if (!settings.skipsUnsupported()) {
      throw Failure.failed("cannot import " + description + ". " + ADVICE);
    }
    NamedCount before = writer.skipped();
    writer.setSkipped(before.plus(description));
    if (writer.skipped().names().size() > before.names().size()) {
      settings.report("Skipped %s.", description);
    }
  }

  void reportCount() {
    NamedCount skipped = writer.skipped();
    if (skipped.count() > 0) {
      settings.report(
          "Skipped %s in all:%s",
          RdbLoad.count(skipped.count(), "unsupported item", "unsupported items"), skipped.lines());
    }
  }
}
