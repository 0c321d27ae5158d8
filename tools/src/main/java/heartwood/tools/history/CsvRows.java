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
  private static final String FORMULA_STARTS = "=+-@\t\r\n'＝＋－＠";

  /** Not a formula, and a spreadsheet should be able to add it up. */
  private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-\\d+(\\.\\d+)?");

  /** A spreadsheet may also split at these characters, and find a formula after them. */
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
   * @param isRaw whether cells that begin like a formula stay as they are
   */
  CsvRows(RecordOutput out, List<String> columns, boolean isRaw) {
    this.out = out;
    this.columns = columns;
    this.isRaw = isRaw;
    csv = CsvWriter.builder().quoteStrategy(OTHER_SEPARATORS).build(out.writer());
  }

  void writeHeader() throws IOException {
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
    cells.add(!isRaw && looksLikeFormula(text) ? "'" + text : text);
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

  /** A spreadsheet may trim spaces first. */
  private static boolean looksLikeFormula(String text) {
    int first = 0;
    while (first < text.length() && Character.isSpaceChar(text.charAt(first))) {
      first++;
    }
    return first < text.length()
        && FORMULA_STARTS.indexOf(text.charAt(first)) >= 0
        && !NEGATIVE_NUMBER.matcher(text).matches();
  }
}
