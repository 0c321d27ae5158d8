package heartwood.tools.backup;

import heartwood.engine.command.Timeline;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Restore;
import heartwood.storage.Directories;
import heartwood.tools.console.DiskGuard;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.TemporaryDisk;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code heartwood verify SOURCE}: restores a backup or an archive into a temporary directory. */
@Command(
    name = "verify",
    description =
        "Checks a backup or an archive: reads all checksums, restores it into a temporary directory, and compares the digests.")
@Page(examples = "heartwood verify monday.backup")
public final class BackupCheck implements Callable<Integer> {
  /** A binary file has a zero byte this early, and a configuration has none. */
  private static final int SNIFF_BYTES = 64;

  @Parameters(
      paramLabel = "SOURCE",
      description = "A backup or an archive: a path, s3://BUCKET/KEY, or - for standard input.")
  private String source = "";

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Where to restore SOURCE for the check. It needs space for the data. "
              + TemporaryDisk.DEFAULT)
  private @Nullable Path temporaryDirectory;

  @Mixin private S3Options s3 = new S3Options();

  /** What a sound source lacks all the same. */
  private final Set<String> shortcomings = new LinkedHashSet<>();

  /** Whether the arguments of {@code heartwood verify} name a backup, and not a stopped node. */
  public static boolean takes(List<String> arguments) throws IOException {
    if (arguments.stream().anyMatch(word -> word.matches("-|--s3-.*|--temp-dir(=.*)?"))) {
      return true;
    }
    String first = arguments.isEmpty() ? "-" : arguments.get(0);
    if (first.startsWith("-")) {
      return false;
    }
    if (first.contains("://") || first.endsWith(".backup") || Files.isDirectory(Path.of(first))) {
      return true;
    }
    if (!Files.isRegularFile(Path.of(first))) {
      return false;
    }
    try (InputStream in = Files.newInputStream(Path.of(first))) {
      byte[] start = in.readNBytes(SNIFF_BYTES);
      boolean isBinary = false;
      for (byte each : start) {
        isBinary |= each == 0;
      }
      return isBinary || (start.length <= Long.BYTES && BackupReader.beginsLikeBackup(start));
    }
  }

  @Override
  public Integer call() throws IOException {
    Path parent = temporaryDirectory != null ? temporaryDirectory : TemporaryDisk.folder();
    Path work = Files.createTempDirectory(parent, "heartwood-verify");
    try (Storage storage = s3.storage(source)) {
      ServerConfig config = DiskGuard.defaultConfig().with(Directives.DIR, work.toString());
      check(
          storage,
          new Restorer(
              storage,
              Restore.Target.empty(config),
              RestoreSource.At.END,
              Set.of(),
              Stdio.errWriter(),
              restore -> restore.check(System.currentTimeMillis())));
    } finally {
      Directories.delete(work);
    }
    Stdio.outWriter()
        .println(
            shortcomings.isEmpty()
                ? "ok."
                : "The files are sound, but " + String.join(", and ", shortcomings) + ".");
    return ExitCode.OK;
  }

  private void check(Storage storage, Restorer restorer) throws IOException {
    if (source.equals("-")) {
      print(restorer.fromBackup("standard input", Stdio.in()));
    } else if (Restorer.isFile(storage)) {
      try (InputStream in = storage.open("")) {
        print(restorer.fromBackup(source, in));
      }
    } else {
      checkArchive(storage, restorer);
    }
  }

  /** A fault in one cluster's folder does not end the check of the others. */
  private void checkArchive(Storage storage, Restorer restorer) throws IOException {
    List<String> faults = new ArrayList<>();
    for (Map.Entry<String, Catalog> each : Restorer.requireArchive(storage).entrySet()) {
      String folder = storage.describe(each.getKey());
      Catalog catalog = each.getValue();
      int count = catalog.files().size();
      Stdio.outWriter().println(folder + ": " + count + " " + Plural.noun(count, "file"));
      Consumer<Restorer.Seam> onSeam =
          seam -> {
            catalog.addSeam(seam.segment);
            faults.add(String.valueOf(seam.getMessage()));
          };
      try {
        readAll(storage, catalog.files());
        for (Catalog.Chain chain : catalog.earlierChains()) {
          try {
            restorer.requireContinuous(chain);
          } catch (Restorer.Seam e) {
            onSeam.accept(e);
          }
        }
        print(restorer.fromCatalog(catalog));
      } catch (Restorer.Seam e) {
        onSeam.accept(e);
      } catch (Failure e) {
        faults.add(folder + ": " + e.getMessage());
      }
      catalog.ranges().forEach(range -> Stdio.outWriter().println("restorable: " + range));
      for (String hole : catalog.holes()) {
        Stdio.outWriter().println("hole: " + hole);
        shortcomings.add("the log has a hole");
      }
    }
    if (!faults.isEmpty()) {
      throw Failure.failed(String.join("\n", faults));
    }
  }

  private static void readAll(Storage storage, List<ArchiveFile> files) throws IOException {
    long bytes = files.stream().mapToLong(ArchiveFile::bytes).sum();
    try (Progress progress = Progress.begin("checking the files", bytes);
        FetchAhead ahead = new FetchAhead(storage, files)) {
      for (ArchiveFile file : files) {
        try (InputStream in = ahead.next()) {
          BackupReader reader = Restorer.reader(storage, file, in);
          for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
            progress.add(block.payload().length);
          }
        }
      }
    }
  }

  private void print(NewFiles checked) {
    checked.close();
    Restore.Result result = checked.result();
    if (result.isImporting()) {
      shortcomings.add("an import had not finished, so keys may be missing");
    }
    Stdio.outWriter()
        .printf(
            "restored @%d (%s) as a test: %d %s, digests match%n",
            result.moment().revision(),
            Timeline.iso(result.moment().stampMillis()),
            result.keys(),
            Plural.noun(result.keys(), "key"));
  }
}
