package heartwood.tools.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.KeyText;
import heartwood.rdb.RdbException;
import heartwood.rdb.RdbFile;
import heartwood.rdb.SavedIndex;
import heartwood.tools.console.Failure;
import heartwood.tools.console.OutputFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that create an export's indexes, as lines for redis-cli. Immutable. */
record IndexScript(List<SavedIndex> indexes) {
  /** Reads the indexes at the beginning of an RDB file, and leaves the stream where it was. */
  static IndexScript peek(BufferedInputStream file, long bytes) throws IOException {
    file.mark(Integer.MAX_VALUE);
    try {
      IndexScript script = new IndexScript(RdbFile.readOwnIndexes(file, bytes));
      file.reset();
      file.mark(0); // Otherwise the stream would keep the whole file.
      return script;
    } catch (RdbException e) {
      throw Failure.failed("the file was damaged in transit: " + e.getMessage() + ".");
    }
  }

  /** Without indexes, it only empties the script of an export that is being replaced. */
  void write(Path file, boolean mayReplace) throws IOException {
    if (!indexes.isEmpty() || (mayReplace && Files.exists(file))) {
      try (OutputFile output = OutputFile.createReport(file, mayReplace)) {
        output.stream().write(text().getBytes(UTF_8));
        output.commit();
      }
    }
  }

  /**
   * @param file null if none was written
   */
  void report(@Nullable Path file, PrintWriter out) {
    if (indexes.isEmpty()) {
      return;
    }
    out.print("Only Heartwood reads the file's indexes. To create them on another server, run");
    out.println(file == null ? ":\n" + text().strip() : ": redis-cli < " + file);
    if (indexes.stream().anyMatch(index -> index.database() != 0)) {
      out.println("Redis will refuse those that are not in database 0.");
    }
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    int database = 0;
    for (SavedIndex index : indexes) {
      if (index.database() != database) {
        database = index.database();
        text.append("SELECT ").append(database).append('\n');
      }
      for (List<byte[]> command : index.commands()) {
        text.append(String.join(" ", command.stream().map(IndexScript::word).toList()))
            .append('\n');
      }
    }
    return text.toString();
  }

  private static String word(byte[] bytes) {
    String plain = new String(bytes, ISO_8859_1);
    return plain.matches("[\\w.:$-]+") ? plain : KeyText.quoteWhole(bytes);
  }
}
