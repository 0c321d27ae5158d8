package heartwood.tools.console;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads a file that the user may have compressed. It decompresses gzip, and refuses other packed
 * formats by their name. The first bytes decide, not the file's name. Stateless.
 */
public final class PackedInput {
  private static final int START_BYTES = 262;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String GZIP = "1f8b";

  /** Patterns for the first bytes in hex. */
  private static final Map<String, String> OTHER_FORMATS =
      Map.of(
          "28b52ffd.*", "zstd",
          "fd377a585a00.*", "xz",
          "425a683.*", "bzip2",
          "04224d18.*", "lz4",
          "504b0304.*", "zip",
          "377abcaf271c.*", "7z",
          "ff060000734e61507059.*", "Snappy",
          // A tar file has "ustar" at offset 257, after the padding of a name.
          ".{490}(00){12}7573746172", "tar");

  private PackedInput() {}

  /** Whether {@link #unpack} would return other bytes than those of a stream, or fail. */
  public static boolean isPacked(InputStream in) throws IOException {
    String start = HexFormat.of().formatHex(in.readNBytes(START_BYTES));
    return start.startsWith(GZIP) || OTHER_FORMATS.keySet().stream().anyMatch(start::matches);
  }

  /**
   * Returns the plain bytes of a stream. Reading them throws a {@link Failure} if the compressed
   * data is truncated or damaged.
   *
   * @param name of the file, for errors
   */
  public static InputStream unpack(String name, InputStream packed) throws IOException {
    PushbackInputStream in = new PushbackInputStream(packed, START_BYTES);
    if (peek(in).startsWith(GZIP)) {
      try {
        in = new PushbackInputStream(new Gzip(name, in), START_BYTES);
      } catch (EOFException | ZipException e) {
        throw damaged(name, e);
      }
    }
    String start = peek(in);
    OTHER_FORMATS.forEach(
        (pattern, format) -> {
          if (start.matches(pattern)) {
            throw Failure.failed(
                name
                    + " has the format "
                    + format
                    + ". Unpack it first: only gzip is read directly.");
          }
        });
    return in;
  }

  private static String peek(PushbackInputStream in) throws IOException {
    byte[] start = in.readNBytes(START_BYTES);
    in.unread(start);
    return HexFormat.of().formatHex(start);
  }

  private static Failure damaged(String name, IOException cause) {
    String problem = cause instanceof EOFException ? "truncated" : "damaged: " + cause.getMessage();
    return Failure.failed(name + ": its gzip data is " + problem + ".");
  }

  private static final class Gzip extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final String name;

    Gzip(String name, InputStream packed) throws IOException {
      super(
          new FilterInputStream(packed) {
            /** Otherwise the JDK ends after a member if a pipe has not delivered the next yet. */
            @Override
            public int available() {
              return 1;
            }
          },
          BUFFER_BYTES);
      this.name = name;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        int count = super.read(target, offset, length);
        if (count < 0 && (inf.getRemaining() > TRAILER_BYTES || in.read() >= 0)) {
          throw new ZipException("other bytes follow its end"); // The JDK would ignore them.
        }
        return count;
      } catch (EOFException | ZipException e) {
        throw damaged(name, e);
      }
    }
  }
}
