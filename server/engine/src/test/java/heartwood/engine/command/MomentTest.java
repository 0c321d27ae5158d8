package heartwood.engine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MomentTest {
  @Test
  void presentKeywordIsCaseInsensitive() {
    for (String word : List.of("now", "NOW", "Now")) {
      assertThat(Moment.parse(word)).isEqualTo(new Moment.Now());
    }
  }

  @Test
  void relativeTimeListsUnitsInDescendingOrder() {
    assertAgo("-250ms", 250);
    assertAgo("-0s", 0);
    assertAgo("-5s", 5000);
    assertAgo("-5m", 300_000);
    assertAgo("-1h", 3_600_000);
    assertAgo("-2d", 2 * 86_400_000L);
    assertAgo("-1w", 7 * 86_400_000L);
    assertAgo("-1h30m", 5_400_000);
    assertAgo("-1w2d3h4m5s6ms", 788_645_006);
  }

  @Test
  void absoluteTimeIsSecondsMillisecondsOrADate() {
    assertTime("1700000000s", 1_700_000_000_000L);
    assertTime("0s", 0);
    assertTime("100000000000", 100_000_000_000L);
    assertTime("1700000000123", 1_700_000_000_123L);
    assertTime("2023-11-14T22:13:20Z", 1_700_000_000_000L);
    assertTime("2023-11-14T22:13:20.123Z", 1_700_000_000_123L);
    assertTime("2023-11-14t22:13:20.123z", 1_700_000_000_123L);
  }

  @Test
  void dateOffsetIsUnambiguousAcrossDaylightSavingTime() {
    assertTime("2023-10-29T02:30:00+02:00", 1_698_539_400_000L);
    assertTime("2023-10-29T02:30:00+01:00", 1_698_543_000_000L);
    assertInvalid(
        "2023-02-30T00:00:00Z", ": write a date as 2026-11-21T03:15:55Z, with Z or an offset");
  }

  @Test
  void revisionsAndPinsAreParsed() {
    assertThat(Moment.parse("@0")).isEqualTo(new Moment.Revision(0));
    assertThat(Moment.parse("@48213")).isEqualTo(new Moment.Revision(48_213));
    assertThat(Moment.parse("@48213.iffffffff"))
        .isEqualTo(new Moment.Revision(48_213, 0xffffffffL));
    assertThat(Moment.parse("#before-deploy")).isEqualTo(new Moment.Pin("before-deploy"));
  }

  @Test
  void ambiguousBareNumberIsRefusedWithAHint() {
    assertInvalid("1700000000", ": for seconds write 1700000000s, for a revision @1700000000");
    assertInvalid("99999999999", ": for seconds write 99999999999s, for a revision @99999999999");
  }

  @Test
  void invalidMomentIsQuotedInTheError() {
    for (String text :
        List.of(
            "",
            "@",
            "@x",
            "@-1",
            "@1.5",
            "#",
            "-",
            "-m",
            "s",
            "soon",
            "12x",
            "@99999999999999999999",
            "9223372036854775807s",
            "99999999999999999999")) {
      assertInvalid(text, ": " + MomentHints.FORMS);
    }
    for (String text : List.of("-5x", "--5m")) {
      assertInvalid(text, ": write a time ago as -1h30m, with the units w d h m s ms");
    }
    assertInvalid("-9223372036854775807w", ": " + MomentHints.FORMS);
    assertInvalid(
        "-9223372036854775807ms9223372036854775807ms",
        ": write a time ago as -1h30m, with the units w d h m s ms");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          30s | -30s
          10 | -10s
          -10 | -10s
          10m | -10m
          10M | -10m
          -10min | -10m
          10 minutes ago | -10m
          1 hour and 30 mins ago | -1h30m
          an hour ago | -1h
          last week | -7d
          yesterday | -1d
          1.5h | -1h30m
          -5m1h | -1h5m
          500ms | -500ms
          now-10m | -10m
          PT10M | -10m
          2026-12-26 15:00 | 2026-12-26T15:00:00Z
          2026-12-26T15:00 | 2026-12-26T15:00:00Z
          2026/12/26 9:05:07.25 | 2026-12-26T09:05:07.25Z
          2026-12-26 15:00 UTC | 2026-12-26T15:00:00Z
          2026-12-26 15:00:00 -0500 | 2026-12-26T15:00:00-05:00
          2026-12-26 | 2026-12-26T00:00:00Z
          20261226 | 2026-12-26T00:00:00Z
          2026122615 | 2026-12-26T15:00:00Z
          202612261500 | 2026-12-26T15:00:00Z
          20261226150000 | 2026-12-26T15:00:00Z
          20261226T150000Z | 2026-12-26T15:00:00Z
          1700000000 | 1700000000s
          1700000000.1234 | 1700000000123
          1700000000123ms | 1700000000123
          rev 48213 | @48213
          900000000 | @900000000
          900000000s | -30s
          0 | -30s
          0s | -30s
          1970-01-01T00:00:00Z | -30s
          3 months ago | -30s
          Dec 26 15:00 | -30s
          """)
  void mistypedMomentGetsItsRightForm(String typed, String meant) {
    assertThatThrownBy(() -> Moment.parsePlausible(typed))
        .hasMessageMatching(".* write (a time ago as )?" + Pattern.quote(meant) + "([ ,].*)?");
    assertThat(Moment.parsePlausible(meant)).isNotNull();
  }

  private static void assertAgo(String text, long millis) {
    assertThat(Moment.parse(text)).isEqualTo(new Moment.Ago(millis));
  }

  private static void assertTime(String text, long millis) {
    assertThat(Moment.parse(text)).isEqualTo(new Moment.Time(millis));
  }

  private static void assertInvalid(String text, String hint) {
    assertThatThrownBy(() -> Moment.parse(text))
        .as(text)
        .isInstanceOf(CommandException.class)
        .hasMessage("ERR invalid time '" + text + "'" + hint);
  }
}
