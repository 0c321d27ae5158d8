package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes stored bytes as CSV. A cell that is not text is in Base64, and a last column names such
 * cells. Confined to one thread.
 */
final class CsvRows {
  /** With the wide forms, which some spreadsheets accept, and the escape itself. */
  private static final String FORMULA_STARTS = "=+-@'＝＋－＠";

  /** A spreadsheet may drop these at the start of a cell. */
  private static final String BLANK_STARTS = "\t\r\n";

  /** Not a formula, and a spreadsheet should be able to add it up. */
  private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-\\d+(\\.\\d+)?");

  /**
   * A spreadsheet that splits only at semicolons or tabs finds our quotes in the middle of its
   * cells, where they protect nothing. So each of these may begin a cell.
   */
  private static final String CELL_BREAKS = ";\t\r\n";

  /** Keeps a cell whole in a spreadsheet that splits at commas and at these characters. */
  private static final QuoteStrategy OTHER_SEPARATORS =
      new QuoteStrategy() {
        @Override
        public boolean quoteValue(int line, int column, String value) {
          return value.indexOf(';') >= 0 || value.indexOf('\t') >= 0 || value.indexOf(' ') >= 0;
        }
      };

  private final RecordOutput out;
  private final CsvWriter csv;
  private final List<String> columns;
  private final boolean isRaw;
  private final List<String> cells = new ArrayList<>();
  private final List<String> encoded = new ArrayList<>();

  /**
   * @param isRaw whether the text is for a program, and gets neither escapes nor a byte order mark
   */
  CsvRows(RecordOutput out, List<String> columns, boolean isRaw) {
    this.out = out;
    this.columns = columns;
    this.isRaw = isRaw;
    csv = CsvWriter.builder().quoteStrategy(OTHER_SEPARATORS).build(out.writer());
  }

  void writeHeader() throws IOException {
    if (!isRaw && out.mayBeginFile()) {
      out.writer().append('\uFEFF'); // Otherwise Excel reads the file in a legacy encoding.
    }
    cells.addAll(columns);
    write("base64");
  }

  /** Adds the next cell. Null is an empty one. */
  void add(byte @Nullable [] bytes) {
    String text = bytes == null ? "" : tryText(bytes);
    if (text == null) {
      encoded.add(columns.get(cells.size()));
      text = Base64.getEncoder().encodeToString(bytes);
    }
    add(text);
  }

  void add(String text) {
    cells.add(isRaw ? text : escape(text));
  }

  void end() throws IOException {
    write(String.join(" ", encoded));
    encoded.clear();
  }

  private void write(String lastCell) throws IOException {
    cells.add(lastCell);
    csv.writeRecord(cells);
    csv.flush();
    cells.clear();
    out.endRecord();
  }

  /** Control characters are no text: NUL ends a string in SQLite, and ESC commands a terminal. */
  private static @Nullable String tryText(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    boolean mayBeMalformed = false;
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (Character.isISOControl(each) && each != '\t' && each != '\n' && each != '\r') {
        return null;
      }
      mayBeMalformed |= each == '\uFFFD';
    }
    return mayBeMalformed && !Arrays.equals(text.getBytes(UTF_8), bytes) ? null : text;
  }

  /** Puts an apostrophe wherever a cell may begin with a formula. */
  private static String escape(String text) {
    boolean isFormula = isNext(text, 0, "", FORMULA_STARTS) || isNext(text, 0, "", BLANK_STARTS);
    if (isFormula && NEGATIVE_NUMBER.matcher(text).matches()) {
      return text;
    }
    StringBuilder escaped = new StringBuilder(isFormula ? "'" : "");
    int copied = 0;
    for (int i = 1; i < text.length(); i++) {
      // Quotes are doubled in the file, so there they read as an empty text before the formula.
      if (CELL_BREAKS.indexOf(text.charAt(i - 1)) >= 0 && isNext(text, i, "\"", FORMULA_STARTS)) {
        escaped.append(text, copied, i).append('\'');
        copied = i;
      }
    }
    return escaped.isEmpty() ? text : escaped.append(text, copied, text.length()).toString();
  }

  /** Whether one of the wanted characters follows, after any spaces and ignored characters. */
  private static boolean isNext(String text, int position, String ignored, String wanted) {
    int next = position;
    while (next < text.length()
        && (Character.isSpaceChar(text.charAt(next)) || ignored.indexOf(text.charAt(next)) >= 0)) {
      next++;
    }
    return next < text.length() && wanted.indexOf(text.charAt(next)) >= 0;
  }
}
