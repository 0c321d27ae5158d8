package heartwood.server.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the lines of a text file that a user wrote. It may be UTF-8 with or without a byte order
 * mark, or UTF-16 with one, and have any line ends. Comments may have any encoding. Stateless.
 */
public final class TextFile {
  private TextFile() {}

  /**
   * The lines without their ends.
   *
   * @throws CharacterCodingException if a line has another encoding. The message names the first
   *     such line
   */
  public static List<String> lines(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "is a directory, not a file");
    }
    return lines(Files.readAllBytes(file));
  }

  /** The password or token in a file, without the white space around it. */
  public static String secret(Path file) throws IOException {
    return String.join("\n", lines(file)).strip();
  }

  /**
   * The text with one character for each byte of its UTF-8 form. Other bytes are kept, because ACL
   * rules and PEM files may have any.
   */
  public static String raw(byte[] bytes) throws IOException {
    // No mark begins with ASCII, so a start with such a file need not load Commons IO.
    boolean isUnmarked = bytes.length == 0 || bytes[0] >= 0;
    return new String(
        isUnmarked ? bytes : ByteOrderMarks.remove(new ByteArrayInputStream(bytes)).readAllBytes(),
        StandardCharsets.ISO_8859_1);
  }

  /** Like {@link #lines(Path)}, but for a file that was already read. */
  public static List<String> lines(byte[] bytes) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line : raw(bytes).lines().toList()) {
      lines.add(decoded(line, lines.size() + 1));
    }
    return lines;
  }

  private static String decoded(String line, int number) throws CharacterCodingException {
    if (line.indexOf('\0') >= 0) {
      throw new NotTextException(
          "line "
              + number
              + " contains a NUL character: the file is damaged or not encoded in UTF-8");
    }
    ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1));
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      if (line.stripLeading().startsWith("#")) {
        return line; // Redis accepts any bytes in a comment.
      }
      throw new NotTextException(
          "line " + number + " is not UTF-8 text: save the file in that encoding");
    }
  }

  /** An exception with the line and the reason in its message. */
  private static final class NotTextException extends CharacterCodingException {
    private static final long serialVersionUID = 1L;
    private final String message;

    NotTextException(String message) {
      this.message = message;
    }

    @Override
    public String getMessage() {
      return message;
    }
  }
}
