package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.ByteText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option {@code --escaped}, which lets an argument have any bytes. Read-only once parsed. */
public final class Escapes {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x\\p{XDigit}{2}|.?)", Pattern.DOTALL);

  /** The bytes of one character in UTF-8, or else one byte. */
  private static final Pattern CHARACTER =
      Pattern.compile(
          "[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xef][\\x80-\\xbf]{2}|[\\xf0-\\xf4][\\x80-\\xbf]{3}|.",
          Pattern.DOTALL);

  private static final Pattern VISIBLE = Pattern.compile("[^\\p{ASCII}\\p{C}\\p{Z}\\uFFFD]");
  private static final ByteText PLAIN = ByteText.asciiExcept("");
  private static final ByteText LITERAL = ByteText.asciiExcept(" *?[]\\'");

  /** What the JVM puts in place of bytes that it cannot decode. */
  private static final char REPLACEMENT = '\uFFFD';

  /** The locale's encoding, in which the JVM has read the arguments. */
  private static final Charset ARGUMENTS = encodingOfArguments();

  @Option(
      names = "--escaped",
      description =
          "Keys and patterns have escapes: \\xac for any byte, and \\\\, \\\", \\n, \\r and \\t.")
  private boolean isOn;

  /** With ASCII, other characters cannot come from a command line. */
  private static Charset encodingOfArguments() {
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", UTF_8.name()));
    return charset.equals(StandardCharsets.US_ASCII) ? UTF_8 : charset;
  }

  /** The number of the first argument that the JVM has changed, from 1; or 0. */
  public static int firstUndecoded(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].indexOf(REPLACEMENT) >= 0) {
        return i + 1;
      }
    }
    return 0;
  }

  /**
   * Writes bytes as a part of a pattern that matches only them, and that {@link #pattern} reads
   * back with the option. It is safe on a terminal, and between a shell's single quotes. Visible
   * characters stay text if the locale has UTF-8.
   */
  public static String literalOf(byte[] bytes) {
    return visible(bytes, LITERAL);
  }

  /** Like {@link #literalOf}, for text that is only read. Wildcards and spaces stay as they are. */
  public static String textOf(byte[] bytes) {
    return visible(bytes, PLAIN);
  }

  private static String visible(byte[] bytes, ByteText others) {
    boolean hasUtf8 = ARGUMENTS.equals(UTF_8) && Charset.defaultCharset().equals(UTF_8);
    String raw = new String(bytes, ISO_8859_1);
    if (!hasUtf8 || raw.chars().allMatch(each -> each < 0x80)) {
      return others.of(raw);
    }
    return CHARACTER
        .matcher(raw)
        .replaceAll(
            found -> {
              String text = new String(found.group().getBytes(ISO_8859_1), UTF_8);
              boolean isText = VISIBLE.matcher(text).matches();
              return Matcher.quoteReplacement(isText ? text : others.of(found.group()));
            });
  }

  /** The option for a command line that a tool prints; empty if it is off. */
  public String option() {
    return isOn ? " --escaped" : "";
  }

  public byte[] word(String argument) {
    return bytesOf(argument, false);
  }

  /** An escaped byte stands for itself, even if it is a wildcard. */
  public byte[] pattern(String argument) {
    return bytesOf(argument, true);
  }

  private byte[] bytesOf(String argument, boolean isPattern) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int from = 0;
    for (Matcher escape = ESCAPE.matcher(argument); isOn && escape.find(); from = escape.end()) {
      bytes.writeBytes(argument.substring(from, escape.start()).getBytes(ARGUMENTS));
      int value = valueOf(escape.group(1), argument);
      if (isPattern && "*?[]^-\\".indexOf(value) >= 0) {
        bytes.write('\\');
      }
      bytes.write(value);
    }
    bytes.writeBytes(argument.substring(from).getBytes(ARGUMENTS));
    return bytes.toByteArray();
  }

  private static int valueOf(String escape, String argument) {
    return switch (escape) {
      case "n" -> '\n';
      case "r" -> '\r';
      case "t" -> '\t';
      case "\\", "\"", "*", "?", "[", "]" -> escape.charAt(0);
      default -> {
        if (escape.length() < 3) {
          throw Failure.usage("'" + argument + "' has an unknown escape: \\" + escape);
        }
        yield HexFormat.fromHexDigits(escape, 1, 3);
      }
    };
  }
}
