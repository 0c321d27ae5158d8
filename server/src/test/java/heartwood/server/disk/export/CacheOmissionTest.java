package heartwood.server.disk.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Moment;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.rdb.RdbFormat;
import heartwood.server.command.Exports.Request;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.StandingWarnings;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a drop-in exports if the disk has no space for its cache. The disk is a number. */
class CacheOmissionTest {
  private static final int PAGE_BYTES = 1000;
  private static final CacheSettings LIMITED =
      CacheSettings.NONE.withPatterns(List.of("page:*")).withMaxBytes(1 << 20);

  private final DataServer server = new DataServer();
  private final StandingWarnings warnings = new StandingWarnings("n1");
  private CacheSettings settings = LIMITED;
  private final CacheOmission omission =
      new CacheOmission(() -> new CacheStatus(settings, PAGE_BYTES, 2, 1, true), warnings);
  private int diskBytes = PAGE_BYTES / 2;
  private int attemptCount;

  CacheOmissionTest() {
    call("SET", "order:1", "paid");
    call("SET", "page:tag", "1");
    call("SET", "page:home", "v".repeat(PAGE_BYTES), "EX", "3600");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void automaticExportLeavesTheCacheOutUntilItFits(boolean isForeseen) throws Exception {
    assertThat(export(true, isForeseen ? 0 : Long.MAX_VALUE))
        .contains("order:1", "cache keys are left out")
        .doesNotContain("page:");
    assertThat(attemptCount).isEqualTo(isForeseen ? 1 : 2);
    assertThat(warnings.stream().map(Warning::name)).containsExactly("DumpWithoutCache");

    diskBytes = 2 * PAGE_BYTES;

    assertThat(export(true, diskBytes)).contains("page:home").doesNotContain("left out");
    assertThat(warnings.stream()).isEmpty();
  }

  @Test
  void keysThatCannotBeEvictedStay() throws Exception {
    settings = LIMITED.withOnlyExpiring(true);

    assertThat(export(true, 0)).contains("order:1", "page:tag").doesNotContain("page:home");
  }

  @Test
  void saveLeavesNothingOutAndNamesTheCache() {
    assertThatThrownBy(() -> export(false, 0)).hasMessageContainingAll("MISCONF", "its cache");
  }

  @Test
  void nothingIsLeftOutUnlessEvictionIsAllowed() {
    for (CacheSettings each :
        List.of(LIMITED.withMaxBytes(0), LIMITED.withPatterns(List.of("page:", "*")))) {
      settings = each;

      assertThatThrownBy(() -> export(true, 0)).hasMessageContaining("MISCONF");
    }
  }

  private void call(String... words) {
    server.call(Stream.of(words).map(each -> each.getBytes(ISO_8859_1)).toArray(byte[][]::new));
  }

  private String export(boolean isAutomatic, long expectedFreeBytes) throws Exception {
    server.lifecycle.begin(server.store.write(++server.revision), server.context());
    new RuleChanges(server.keyspace).change(settings);
    server.lifecycle.commit();
    server.lifecycle.begin(server.store.read(), server.context());
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    omission.write(
        Request.ofCurrent(new Moment.Resolved(0, 0), true),
        isAutomatic,
        expectedFreeBytes,
        request -> {
          attemptCount++;
          file.reset();
          RdbExport export = new RdbExport(server.keyspace, request);
          export.write(file, RdbFormat.PORTABLE, "");
          if (file.size() > diskBytes) {
            throw new CommandException(Staging.FULL);
          }
          assertThat(export.mayLackRows()).isFalse();
          return new CacheOmission.Written(export.doneKeys(), export.revision());
        });
    return file.toString(ISO_8859_1);
  }
}
