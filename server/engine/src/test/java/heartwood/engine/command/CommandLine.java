package heartwood.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.spec.KeyPositions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A command as one types it: words, in quotes where they hold spaces or {@code \xHH}. */
public final class CommandLine {
  private CommandLine() {}

  public static byte[][] parse(String line) {
    List<byte[]> words = new ArrayList<>();
    int i = 0;
    while (i < line.length()) {
      if (line.charAt(i) == ' ') {
        i++;
        continue;
      }
      if (line.charAt(i) != '"') {
        int space = line.indexOf(' ', i);
        int end = space < 0 ? line.length() : space;
        words.add(line.substring(i, end).getBytes(StandardCharsets.UTF_8));
        i = end;
      } else {
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        i++;
        while (line.charAt(i) != '"') {
          if (line.charAt(i) == '\\' && line.charAt(i + 1) == 'x') {
            word.write(Integer.parseInt(line.substring(i + 2, i + 4), 16));
            i += 4;
          } else {
            i += line.charAt(i) == '\\' ? 1 : 0;
            word.write(line.charAt(i++));
          }
        }
        i++;
        words.add(word.toByteArray());
      }
    }
    return words.toArray(new byte[0][]);
  }

  /** The keys that a key finder sees in a request. It must accept the request. */
  public static List<String> keysOf(Arguments args, BiPredicate<Arguments, KeyPositions> finder) {
    KeyPositions positions = new KeyPositions();
    assertThat(finder.test(args, positions)).isTrue();
    return IntStream.range(0, positions.count())
        .map(positions::position)
        .mapToObj(args::text)
        .toList();
  }

  /** The words of a command, one char per byte. */
  public static List<String> words(byte[][] command) {
    return Stream.of(command).map(word -> new String(word, StandardCharsets.ISO_8859_1)).toList();
  }
}
