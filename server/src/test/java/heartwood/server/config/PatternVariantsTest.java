package heartwood.server.config;

import static heartwood.engine.command.settings.SharedSetting.CACHE_DATABASES;
import static heartwood.engine.command.settings.SharedSetting.CACHE_EVICTS;
import static heartwood.engine.command.settings.SharedSetting.CACHE_KEYS;
import static heartwood.engine.command.settings.SharedSetting.CACHE_MAX_BYTES;
import static heartwood.engine.command.settings.SharedSetting.HISTORY_EXCLUDE_PATTERN;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.SharedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cache's settings as people and editors write them are read right, or not silently. */
class PatternVariantsTest {
  private static final Map<SharedSetting, String> MEANT =
      Map.of(
          CACHE_KEYS, "page:* view:*",
          HISTORY_EXCLUDE_PATTERN, "secret:* token:*",
          CACHE_DATABASES, "1 2",
          CACHE_EVICTS, "expiring",
          CACHE_MAX_BYTES, "1048576");

  private static final List<String> PLAIN_GAPS = List.of(" ", "   ", "\t", " \t ");
  private static final List<String> PLAIN_FRAMES =
      List.of("%s", "\"%s\"", "'%s'", "  %s \t", "%s\r", "\"%s\"\r\n", "\" %s \"");

  private static final List<String> ODD_GAPS =
      List.of(
          ",", ", ", " , ", ";", "; ", "|", " | ", "\u00a0", "\u3000", " \u200b", "\\n", "\",\"",
          "\" \"", "\n- ", " \\\n", "\r\n");
  private static final List<String> ODD_FRAMES =
      List.of(
          "\"%s",
          "%s\"",
          "'%s\"",
          "\u201c%s\u201d",
          "\u2018%s\u2019",
          "[%s]",
          "[\"%s\"]",
          "%s,",
          "%s;",
          "= %s",
          "- %s",
          "%s # our pages",
          "\ufeff%s",
          "%s\u00a0",
          "%s\\r");

  enum Source {
    FILE,
    VARIABLE,
    FLAG
  }

  private final Path file;
  private final List<String> remarks = new ArrayList<>();

  PatternVariantsTest(@TempDir Path directory) {
    file = directory.resolve("node.conf");
  }

  @ParameterizedTest
  @EnumSource
  void usualFormsAreReadRight(Source source) throws Exception {
    for (SharedSetting setting : MEANT.keySet()) {
      for (String text : variants(setting, PLAIN_GAPS, PLAIN_FRAMES)) {
        assertThat(read(source, setting, text)).as(text).isEqualTo(MEANT.get(setting));
        assertThat(remarks).as(text).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void noOtherFormIsMisreadSilently(Source source) throws IOException {
    List<String> misread = new ArrayList<>();
    for (SharedSetting setting : MEANT.keySet()) {
      List<String> texts = variants(setting, ODD_GAPS, PLAIN_FRAMES);
      texts.addAll(variants(setting, PLAIN_GAPS, ODD_FRAMES));
      texts.add(String.valueOf(MEANT.get(setting)).replace("*", ""));
      texts.add(String.valueOf(MEANT.get(setting)).replace("*", " *"));
      for (String text : texts) {
        try {
          if (!read(source, setting, text).equals(MEANT.get(setting)) && remarks.isEmpty()) {
            misread.add(text);
          }
        } catch (ConfigException e) {
          assertThat(e.getMessage()).as(text).isNotBlank();
        }
      }
    }
    assertThat(misread).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void escapesMeanTheSameWithAndWithoutQuotes(Source source) throws Exception {
    for (String frame : PLAIN_FRAMES) {
      for (String list : List.of("my\\ page:* b:*", "\\xac\\xed\\x00\\x05t\\x00\\x09page:*")) {
        assertThat(read(source, CACHE_KEYS, frame.replace("%s", list))).isEqualTo(list);
        assertThat(remarks).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void commaGetsBothSpellingsAndEachEndsTheRemark(Source source) throws Exception {
    assertThat(read(source, CACHE_KEYS, "a:*,b:*")).isEqualTo("a:*,b:*");
    assertThat(remarks).singleElement().asString().contains("'a:* b:*'", "'a:*\\,b:*'");

    assertThat(read(source, CACHE_KEYS, "'a:*\\,b:*'")).isEqualTo("a:*\\,b:*");
    assertThat(remarks).isEmpty();
  }

  @Test
  void fileWithALoneStarStartsWithoutThatSetting() throws Exception {
    String lines = "page: *\ncache-max-bytes 1mb\nmaxmemory 1gb\nmaxmemory-policy allkeys-lru";

    assertThat(read(Source.FILE, CACHE_KEYS, lines)).isEqualTo("unset");
    assertThat(remarks).anyMatch(each -> each.matches("cache-keys is ignored: .*'page:\\*'.*"));
  }

  @Test
  void starOnALineOfItsOwnIsMeant() throws Exception {
    assertThat(read(Source.FILE, CACHE_KEYS, "page:*\ncache-keys *")).isEqualTo("*");
    assertThat(remarks).isEmpty();
  }

  private static List<String> variants(
      SharedSetting setting, List<String> gaps, List<String> frames) {
    String meant = String.valueOf(MEANT.get(setting));
    return new ArrayList<>(
        gaps.stream()
            .flatMap(
                gap -> frames.stream().map(frame -> frame.replace("%s", meant.replace(" ", gap))))
            .distinct()
            .toList());
  }

  private String read(Source source, SharedSetting setting, String text)
      throws IOException, ConfigException {
    remarks.clear();
    String name = setting.setting();
    String variable = "HEARTWOOD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    Files.writeString(file, source == Source.FILE ? name + " " + text + "\n" : "");
    ServerConfig config =
        ConfigReader.read(
            source == Source.FLAG ? List.of("--" + name, text) : List.of(file.toString()),
            source == Source.VARIABLE ? Map.of(variable, text) : Map.of(),
            remarks::add);
    return FirstValues.given(config).getOrDefault(setting, "unset");
  }
}
