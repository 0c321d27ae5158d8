package heartwood.tools.copy;

import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Hash64;
import heartwood.tools.cli.KeyFile;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that choose the keys. A picocli mixin, read-only once {@link #readFile} has run. */
final class KeyChoice {
  @Option(names = "--match", paramLabel = "PATTERN", description = "The keys with this pattern.")
  private @Nullable String pattern;

  @Option(
      names = "--keys",
      paramLabel = "FILE",
      description =
          "The keys in this file, one on each line. - is standard input. With --match, only those that match.")
  private @Nullable String fileName;

  @Option(
      names = "--db",
      paramLabel = "N",
      description = "The database, on both sides. Default: 0.")
  private int database;

  @Mixin private Escapes escapes = new Escapes();

  private @Nullable KeyFile file;

  void requireValid() {
    if (pattern == null && fileName == null) {
      throw Failure.usage("say what to copy: --match PATTERN or --keys FILE");
    } else if (database < 0 || database >= Keyspace.DEFAULT_DATABASES) {
      throw Failure.usage("--db must be between 0 and " + (Keyspace.DEFAULT_DATABASES - 1));
    }
    pattern(); // It refuses an unknown escape.
  }

  void readFile() throws IOException {
    file = fileName == null ? null : KeyFile.read(fileName);
  }

  boolean readsStandardInput() {
    return KeyFile.STANDARD_INPUT.equals(fileName);
  }

  int database() {
    return database;
  }

  byte[] pattern() {
    return escapes.pattern(pattern == null ? "*" : pattern);
  }

  /** All listed keys, also those that do not match, in pages; null if there is no list. */
  @Nullable List<List<byte[]>> listed() {
    return file == null ? null : file.batches();
  }

  /** Equal for equal choices. */
  long hash() {
    long hash = Hash64.hash(database, pattern());
    for (List<byte[]> page : file == null ? List.<List<byte[]>>of() : file.batches()) {
      for (byte[] key : page) {
        hash = Hash64.hash(hash, key);
      }
    }
    return hash;
  }
}
