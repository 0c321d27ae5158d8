package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandAction.OnKeyspace;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.types.DataCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The command files declare how a command is treated, so the dispatcher needs no names. */
class CommandNamesTest {
  private static final Path SOURCES = Path.of("src/main/java/heartwood/server/dispatch");
  private static final Pattern LITERAL = Pattern.compile("\"([A-Za-z_|]+)\"");

  @Test
  void dispatchNamesNoDataCommand() throws IOException {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    List<String> literals = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        LITERAL.matcher(Files.readString(file)).results().forEach(m -> literals.add(m.group(1)));
      }
    }

    assertThat(literals)
        .isNotEmpty()
        .filteredOn(word -> isOnKeyspace(table.named(word.toLowerCase(Locale.ROOT))))
        .isEmpty();
  }

  private static boolean isOnKeyspace(@Nullable CommandSpec spec) {
    return spec != null && spec.action() instanceof OnKeyspace;
  }
}
