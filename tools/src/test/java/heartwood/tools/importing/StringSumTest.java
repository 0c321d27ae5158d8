package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import heartwood.tools.client.ClientOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first import of a drop-in claims only what it has compared. */
@Tag("slow")
class StringSumTest {
  private static final String DUMP =
      "REDIS0009\0\3key\5value\374expiry\0\0\0\1a\0\374\1\0\0\0\0\0\0\0\0\4gone\0"
          + ("\0\1b\104\0" + "b".repeat(StringSum.MAX_BYTES))
          + ("\0\1c\104\1" + "c".repeat(StringSum.MAX_BYTES) + "!")
          + "\2\1s\1\6member\376\1\0\1d\0\377\0\0\0\0\0\0\0\0";

  private final Path directory;

  StringSumTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void equalDataIsComparedOnce() throws Exception {
    assertThat(importAndCompareWith(DUMP)).contains("Compared 6 keys").doesNotContain("one by one");
  }

  @ParameterizedTest
  @CsvSource({
    "key, Key",
    "value, Value",
    "expiry, Expiry",
    "!, ?",
    "member, Member",
    "'\376\1', '\376\2'"
  })
  @Tag("long")
  void eachDifferenceIsFound(String imported, String compared) {
    assertThatThrownBy(() -> importAndCompareWith(DUMP.replace(imported, compared)))
        .hasMessageContaining("1 key differs");
  }

  private String importAndCompareWith(String other) throws Exception {
    Path file = Files.writeString(directory.resolve("dump.rdb"), DUMP, ISO_8859_1);
    StringWriter report =
        new StringWriter() {
          @Override
          public void flush() {
            if (toString().contains("Imported")) {
              assertDoesNotThrow(() -> Files.writeString(file, other, ISO_8859_1));
            }
          }
        };
    try (ServerNode node =
        ServerNode.start(
            ConfigReader.read(
                SingleNode.flags(directory.resolve("node"), "--cluster-enabled", "no")),
            null)) {
      new FileImport(file, false, false)
          .run(
              node,
              ClientOptions.of("127.0.0.1", node.port()),
              directory.resolve("spool"),
              new PrintWriter(report),
              line -> {});
    }
    return report.toString();
  }
}
