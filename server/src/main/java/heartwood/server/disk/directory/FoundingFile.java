package heartwood.server.disk.directory;

import heartwood.raft.message.MalformedException;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ProbeFormat;
import heartwood.server.config.ConfigFile;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code FOUNDING}: the incarnation of a directory without a log, and the founding records
 * that it has prepared. Confined to one thread.
 *
 * <pre>
 *   one line, hexadecimal: an empty node's answer (see ProbeFormat), a space, and its CRC-32C
 * </pre>
 */
public final class FoundingFile {
  private static final Logger logger = LoggerFactory.getLogger(FoundingFile.class);

  private final Path directory;
  private final Path file;

  public FoundingFile(Path directory) {
    this.directory = directory;
    this.file = NodeFile.FOUNDING.in(directory);
  }

  /**
   * Returns null if the directory has prepared nothing. A damaged file counts as a lost disk: the
   * node has no log yet, and begins again with another incarnation.
   */
  public Answer.@Nullable Empty read() {
    if (Files.notExists(file)) {
      return null;
    }
    try {
      String line = Files.readString(file).strip();
      byte[] bytes = HexFormat.of().parseHex(line.split(" ", -1)[0]);
      if (line.equals(line(bytes))
          && ProbeFormat.decodeAnswer(bytes) instanceof Answer.Empty state) {
        return state;
      }
      return damaged();
    } catch (IllegalArgumentException | MalformedException | CharacterCodingException e) {
      return damaged();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Answer.@Nullable Empty damaged() {
    logger.warn("damaged founding record ignored, starting as an empty node file={}", file);
    return null;
  }

  /** Writes the file, and creates the directory if necessary. Both are durable on return. */
  public void write(Answer.Empty state) {
    if (!Files.isDirectory(directory)) {
      Directories.create(directory);
    }
    try {
      ConfigFile.replace(file, List.of(line(ProbeFormat.encode(state))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Must be durable before Raft starts. Otherwise a node that later lost only its log would take
   * its old place again, without its votes.
   */
  void delete() {
    if (!Files.notExists(file)) {
      Directories.delete(file);
      Directories.sync(directory);
    }
  }

  private static String line(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return HexFormat.of().formatHex(bytes) + " " + Long.toHexString(crc.getValue());
  }
}
