package heartwood.tools.importing;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import heartwood.tools.console.PackedInput;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A plain copy of standard input, a pipe or a gzipped file. An import reads its source up to three
 * times, and must know its size. Confined to one thread.
 */
final class UnpackedFile implements AutoCloseable {
  static final Path STANDARD_INPUT = Path.of("-");

  private static final int CHUNK_BYTES = 64 << 10;

  private final String name;
  private final Spool spool;
  private final HashStream64 hash = Hashing.komihash5_0().hashStream();

  /** Reads all of the source into a spool, and takes over that spool. */
  UnpackedFile(Path source, Spool spool) throws IOException {
    this.spool = spool;
    boolean isStandard = source.equals(STANDARD_INPUT);
    name = isStandard ? "standard input" : source.toString();
    spool.snapshot().toFile().deleteOnExit(); // For Ctrl-C.
    try (InputStream packed = isStandard ? Stdio.in() : new FileInputStream(source.toFile());
        InputStream in = PackedInput.unpack(name, packed)) {
      copy(in);
    } catch (IOException e) {
      close();
      throw Failure.failed(
          "cannot copy "
              + name
              + " to "
              + spool.snapshot()
              + " (--spool): "
              + FileFault.describe(e));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  static boolean isNeededFor(Path source) throws IOException {
    if (source.equals(STANDARD_INPUT)) {
      return true;
    }
    if (!Files.isRegularFile(source)) {
      return Files.exists(source) && !Files.isDirectory(source);
    }
    try (InputStream in = Files.newInputStream(source)) {
      return PackedInput.isPacked(in);
    }
  }

  private void copy(InputStream in) throws IOException {
    byte[] chunk = new byte[CHUNK_BYTES];
    try (Progress progress = Progress.begin("reading", Progress.UNKNOWN);
        OutputStream out = spool.writeSnapshot()) {
      for (int count; (count = in.readNBytes(chunk, 0, chunk.length)) > 0; progress.add(count)) {
        out.write(chunk, 0, count);
        hash.putBytes(chunk, 0, count);
      }
    }
  }

  SourceFile file() throws IOException {
    return new SourceFile(spool.snapshot(), name, Files.size(spool.snapshot()));
  }

  /** Identifies the contents, so that an import resumes only with the same ones. */
  String origin() {
    return "hash " + Long.toHexString(hash.getAsLong());
  }

  @Override
  public void close() throws IOException {
    try (spool) {
      spool.remove();
    }
  }
}
