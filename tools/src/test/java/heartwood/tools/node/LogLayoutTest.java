package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LogLayoutTest {
  private static final String ROLE = "role changed node={} term={} leader={} reason=\"{}\"";

  private final LogLayout text = new LogLayout(false);
  private final LogLayout json = new LogLayout(true);

  @Test
  void textHasTheEventAndThenTheFields() {
    assertThat(text.doLayout(line(ROLE, "n1", 7L, null, "timeout")))
        .matches("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} WARN  .*\n")
        .endsWith(" [raft] role changed node=n1 term=7 leader=none reason=\"timeout\"\n");
  }

  @Test
  void jsonHasAMemberForEachField() {
    assertThat(json.doLayout(line(ROLE, "n1", 7L, null, "timeout")))
        .isEqualTo(
            """
            {"time":"2030-01-02T03:04:05.000Z","level":"WARN","thread":"raft","logger":"ROOT",\
            "message":"role changed","node":"n1","term":7,"leader":null,"reason":"timeout"}
            """);
  }

  @Test
  void valueCannotForgeAFieldOrALine() throws IOException {
    LoggingEvent line = line(ROLE, "a term=9", 7L, "", "x\" leader=n9\nERROR \\");

    assertThat(text.doLayout(line))
        .endsWith("node=\"a term=9\" term=7 leader=\"\" reason=\"x\\\" leader=n9\\nERROR \\\\\"\n");
    assertThat(parsed(line).get("reason").asText()).isEqualTo("x\" leader=n9\nERROR \\");
  }

  @Test
  void stackTraceFollowsTheTextButStaysInsideTheJson() throws IOException {
    LoggingEvent line = line("command failed command={}", "set", new IOException("broken"));

    assertThat(text.doLayout(line)).contains("command=set\njava.io.IOException: broken\n\tat ");
    assertThat(parsed(line).get("exception").asText()).startsWith("java.io.IOException: broken\n");
  }

  @Test
  void lineOfALibraryIsKeptWhole() throws IOException {
    LoggingEvent line = line("Unknown option '{}' for x=1", "SO_X");

    assertThat(parsed(line).get("message").asText()).isEqualTo("Unknown option 'SO_X' for x=1");
  }

  @Test
  void traceIdOfTheThreadIsAField() throws IOException {
    LoggingEvent line = line("audit command=\"{}\"", "FLUSHALL");
    line.setMDCPropertyMap(Map.of("traceId", "4bf9"));

    assertThat(text.doLayout(line)).endsWith("command=\"FLUSHALL\" traceId=4bf9\n");
    assertThat(parsed(line).get("traceId").asText()).isEqualTo("4bf9");
  }

  private JsonNode parsed(LoggingEvent line) throws IOException {
    assertThat(json.doLayout(line)).hasLineCount(1);
    return new ObjectMapper().readTree(json.doLayout(line));
  }

  static LoggingEvent line(String format, @Nullable Object... values) {
    LoggingEvent line =
        new LoggingEvent(null, LogSettings.root(), Level.WARN, format, null, values);
    line.setInstant(Instant.parse("2030-01-02T03:04:05Z"));
    line.setThreadName("raft");
    return line;
  }
}
