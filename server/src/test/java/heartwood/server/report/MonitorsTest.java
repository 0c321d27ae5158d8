package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class MonitorsTest {
  private final Monitors monitors =
      new Monitors(Clock.fixed(Instant.ofEpochSecond(1_700_000_000, 42_000), ZoneOffset.UTC));
  private final List<String> lines = new ArrayList<>();
  private final CommandTable table;

  MonitorsTest() throws ConfigException {
    table = new FakeNode().table;
    monitors.add((line, maxUnreadBytes) -> lines.add(line));
  }

  @Test
  void lineHasTheFormatAndEscapesOfRedis() {
    show("SET", "k", "\"\\\r\n\t\7\b\0é");

    assertThat(lines)
        .containsExactly(
            "1700000000.000042 [3 host:1] \"SET\" \"k\" \"\\\"\\\\\\r\\n\\t\\a\\b\\x00\\xc3\\xa9\"");
  }

  @Test
  void passwordsAreNeverShown() {
    show("AUTH", "hunter2");
    show("auth", "default", "hunter2", "hunter2");
    show("HELLO", "3", "SETNAME", "me", "AUTH", "default", "hunter2");
    show("CONFIG", "SET", "requirepass", "hunter2");

    assertThat(lines).hasSize(3).noneMatch(line -> line.contains("hunter2"));
    assertThat(lines.get(2)).endsWith("\"me\" \"AUTH\" \"(redacted)\" \"(redacted)\"");
  }

  @Test
  void largeArgumentsAreTruncated() {
    show("MSET", "k", "x".repeat(Monitors.MAX_SHOWN_BYTES + 93), "other", "y");

    assertThat(lines.get(0)).endsWith("x... (100 more bytes)\" \"... (2 more arguments)\"");
  }

  private void show(String... words) {
    Arguments args = Arguments.of(words);
    monitors.show(Objects.requireNonNull(table.lookup(args)), args, 3, "host:1");
  }
}
