package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.config.ByteOrderMarks;
import heartwood.tools.console.Failure;
import heartwood.tools.console.PackedInput;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The keys that a user has listed in a file, one on each line. They are sorted, and each appears
 * once. Immutable.
 *
 * <p>A line is the key's name, byte for byte. A line in double quotes has the escapes that {@code
 * cli --no-raw --scan} prints, so any name can be listed. Blank lines are ignored. The file may
 * have any line ends and a byte order mark, and may be compressed with gzip.
 */
public final class KeyFile {
  /** The name that stands for standard input. */
  public static final String STANDARD_INPUT = "-";

  /** REWIND takes this many KEY options. */
  private static final int BATCH_KEYS = 1000;

  private static final int BATCH_BYTES = 256 << 10;

  /** All keys are held in memory, so their names and overhead may take this share of the heap. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 2;

  private static final int OVERHEAD_BYTES = 32;

  private final List<List<byte[]>> batches = new ArrayList<>();
  private final List<byte[]> firstKeys = new ArrayList<>();
  private int keyCount;

  private KeyFile(List<byte[]> keys) {
    keys.sort(Arrays::compareUnsigned);
    List<byte[]> batch = new ArrayList<>();
    long batchBytes = 0;
    for (byte[] key : keys) {
      if (!batch.isEmpty() && Arrays.equals(key, batch.get(batch.size() - 1))) {
        continue;
      }
      if (batch.isEmpty() || batch.size() == BATCH_KEYS || batchBytes > BATCH_BYTES) {
        batch = new ArrayList<>();
        batches.add(Collections.unmodifiableList(batch));
        firstKeys.add(key);
        batchBytes = 0;
      }
      batch.add(key);
      batchBytes += key.length;
      keyCount++;
    }
  }

  /**
   * @param name a path, or {@link #STANDARD_INPUT}
   * @throws Failure if the file is no list of keys, or is empty
   */
  public static KeyFile read(String name) throws IOException {
    if (name.equals(STANDARD_INPUT)) {
      return read("standard input", Stdio.in());
    } else if (Files.isDirectory(Path.of(name))) {
      throw Failure.usage(name + " is a directory, not a list of keys");
    }
    try (InputStream in = Files.newInputStream(Path.of(name))) {
      return read(name, in);
    }
  }

  private static KeyFile read(String name, InputStream in) throws IOException {
    InputStream text = ByteOrderMarks.remove(PackedInput.unpack(name, in));
    BufferedReader lines = new BufferedReader(new InputStreamReader(text, ISO_8859_1));
    List<byte[]> keys = new ArrayList<>();
    long bytes = 0;
    long number = 0;
    try (Progress progress = Progress.beginKeys("reading the keys", Progress.UNKNOWN)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        number++;
        if (!line.isBlank()) {
          keys.add(keyOf(line, name, number));
          progress.add(1);
          bytes += line.length() + OVERHEAD_BYTES;
        }
        if (bytes > MAX_BYTES) {
          throw Failure.usage(
              name + " has more keys than fit in memory. Split it before line " + number);
        }
      }
    }
    if (keys.isEmpty()) {
      throw Failure.usage(name + " lists no key");
    }
    return new KeyFile(keys);
  }

  private static byte[] keyOf(String line, String name, long number) {
    if (line.indexOf('\0') >= 0) {
      throw Failure.usage(
          ("%s: line %d has a NUL byte. If the file is UTF-16, save it as UTF-8. A key with such a"
                  + " byte needs quotes, as in \"a\\x00b\"")
              .formatted(name, number));
    } else if (!line.startsWith("\"")) {
      return line.getBytes(ISO_8859_1);
    }
    List<byte[]> words = CommandWords.split(line.getBytes(ISO_8859_1));
    if (words == null || words.size() != 1) {
      throw Failure.usage(
          "%s: line %d begins with a quote, but is not one key in quotes".formatted(name, number));
    }
    return words.get(0);
  }

  public int keyCount() {
    return keyCount;
  }

  /** All keys, in parts that each fit into one command. */
  public List<List<byte[]>> batches() {
    return Collections.unmodifiableList(batches);
  }

  /** The batch that has a listed key. */
  public List<byte[]> batchOf(byte[] key) {
    int position = Collections.binarySearch(firstKeys, key, Arrays::compareUnsigned);
    return batches.get(position >= 0 ? position : Math.max(0, -position - 2));
  }
}
