package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.Days;
import heartwood.server.report.NodeReport.Change;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.NodeReport.Load;
import heartwood.server.report.NodeReport.Percentiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentDaysTest {
  private final Path directory;
  private final Path file;
  private final ArrayDeque<Runnable> writer = new ArrayDeque<>();
  private long millis = 1_800_000_000_000L;
  private final Clock clock =
      ((InstantSource) () -> Instant.ofEpochMilli(millis)).withZone(ZoneOffset.UTC);
  private RecentDays days;

  RecentDaysTest(@TempDir Path directory) {
    this.directory = directory;
    file = directory.resolve("RECENT");
    days = new RecentDays(directory, clock, writer::add);
    days.open();
    save();
  }

  @Test
  void eventAndThePeaksOfItsUnfinishedMinuteSurviveACrash() {
    second(7);
    second(3);
    event("admin", "two\nlines é");
    assertThat(file).isEmptyFile(); // Only the writer writes.
    save();

    Days found = stored();
    assertThat(found).isEqualTo(days.days());
    assertThat(found.events()).extracting(Days.Event::text).containsExactly("two lines é");
    assertThat(found.minutes().get(0).peaks().get(found.series().indexOf("writes"))).isEqualTo(7);
  }

  @Test
  void minuteOfAnEarlierReleaseHasNoValuesOfTheCache() {
    List<String> lines = List.of("m " + millis + " n1 1" + " 7.0".repeat(13));
    new RecentFile(directory).write(lines, () -> lines);

    assertThat(stored().minutes().get(0).peaks()).hasSize(16).endsWith(7.0, -1.0, -1.0, -1.0);
  }

  @Test
  void stopOrLastSignOfLifeIsKnownAfterAWeek() {
    long stopMillis = millis;
    event("stopped", "n1 stopped");
    save();
    millis += 7 * 86_400_000L;
    days = new RecentDays(directory, clock, writer::add);
    assertThat(days.downtime()).isEqualTo(new Downtime(stopMillis, true));

    days.open();
    event("started", "n1 started");
    save();

    assertThat(new RecentDays(directory, clock, writer::add).downtime())
        .isEqualTo(new Downtime(stopMillis + 7 * 86_400_000L, false));
  }

  @Test
  void minutesWithOnlyProbesWaitForAMinuteWithWork() {
    for (int i = 0; i < 600; i++) {
      second(0);
      event("slow", "INFO");
    }
    assertThat(writer).isEmpty();

    for (int i = 0; i <= 60; i++) {
      second(i == 0 ? 1 : 0);
    }
    assertThat(writer).hasSize(1);
    save();
    assertThat(stored().minutes()).hasSize(12);
  }

  @Test
  void floodStaysWithinTheFileAndPushesOutNoOtherEvent() throws IOException {
    for (int minute = 0; minute < 3 * 1440; minute++) {
      second(1_234_567);
      event(minute % 1000 == 0 ? "crash" : "stall", "€".repeat(500));
      millis += 59_000;
      if (minute % 360 == 359) {
        save();
        assertThat(Files.size(file)).isLessThanOrEqualTo(RecentFile.MAX_BYTES);
      }
    }

    Days found = stored();
    assertThat(found.minutes()).hasSize(2 * 1440);
    assertThat(found.events()).hasSizeBetween(990, 1000);
    assertThat(found.events()).filteredOn(event -> event.kind().equals("crash")).hasSize(3);
  }

  @Test
  void steadySlowCommandsDoNotThinOutAnIncident() {
    for (int minute = 0; minute < 47 * 60; minute++) {
      event(minute < 50 ? "admin" : "slow", "text");
      millis += 60_000;
    }

    assertThat(days.days().events()).filteredOn(event -> event.kind().equals("admin")).hasSize(50);
  }

  @Test
  void seriesThatGrowsOrIsReplayedIsOneEvent() {
    for (int keys : new int[] {1, 2, 2}) {
      Change change = new Change("ada", List.of(0), keys, 10, 10 + keys, false, false);
      days.onEvent(new Event(0, millis + keys, "rewind", keys + " keys", change));
      save();
    }

    assertThat(stored().events()).extracting(Days.Event::text).containsExactly("2 keys");
  }

  @Test
  void damageLosesOnlyItsOwnLines() throws IOException {
    for (int i = 0; i < 10; i++) {
      event("admin", "event " + i);
    }
    save();
    byte[] intact = Files.readAllBytes(file);
    List<Days.Event> all = stored().events();
    Random random = new Random(1);

    for (int round = 0; round < 100; round++) {
      byte[] damaged = Arrays.copyOf(intact, intact.length - 20 + random.nextInt(40));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      Files.write(file, damaged);
      assertThat(stored().events()).isSubsetOf(all).hasSizeGreaterThanOrEqualTo(7);

      days = new RecentDays(directory, clock, writer::add);
      days.open();
      event("started", "later");
      save();
      assertThat(stored().events()).extracting(Days.Event::text).contains("later");
    }
  }

  @Test
  void fileThatCouldNotBeWrittenCatchesUp() throws IOException {
    Files.delete(file);
    Files.createDirectory(file);
    event("refused", "first");
    save();
    assertThat(stored().events()).isEmpty();
    assertThat(directory.resolve("RECENT.new")).doesNotExist();

    Files.delete(file);
    Files.createFile(file);
    event("refused", "second");
    save();
    assertThat(stored().events()).hasSize(2);
  }

  /** Each second has commands and errors, as with a probe that lacks the password. */
  private void second(long writes) {
    Percentiles slow = new Percentiles(12_345.678, 12_345.678, 0);
    long bytes = 123_456_789_012L;
    days.onSecond(
        new Load(
            5, writes, slow, slow, 0, 0, 1, bytes, bytes, bytes, 1, -1, 1, bytes, 123_456, 123_456),
        "n1",
        1);
    millis += 1000;
  }

  private void event(String kind, String text) {
    days.onEvent(new Event(0, millis, kind, text, null));
  }

  private void save() {
    writer.forEach(Runnable::run);
    writer.clear();
  }

  private Days stored() {
    return new RecentDays(directory, clock, writer::add).days();
  }
}
