package heartwood.engine.command.data;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A line of {@code write-examples.txt}, which has one for each write command that a transaction can
 * contain. In all lines, # stands for the number of the repetition. Immutable.
 */
public record WriteExample(boolean fitsBudget, List<String> setup, String command) {
  public static byte[][] words(String line, int repetition) {
    return CommandLine.parse(line.replace("#", Integer.toString(repetition)));
  }

  /** By the name of the command. */
  public static Map<String, WriteExample> readAll() {
    CommandTable table = DataServer.newTable();
    Map<String, WriteExample> examples = new TreeMap<>();
    try (InputStream in = WriteExample.class.getResourceAsStream("write-examples.txt")) {
      List<String> setup = List.of();
      String text = new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().filter(each -> !each.startsWith("//")).toList()) {
        if (line.startsWith("given")) {
          setup = Stream.of(line.split("; ")).skip(1).toList();
        } else if (!line.isBlank()) {
          boolean fits = line.startsWith("fits ");
          String command = line.substring(fits ? "fits ".length() : 0);
          CommandSpec spec = table.lookup(Arguments.of(words(command, 0)));
          examples.put(
              requireNonNull(spec, command).name(), new WriteExample(fits, setup, command));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return examples;
  }
}
