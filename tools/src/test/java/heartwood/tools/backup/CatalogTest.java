package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Moment;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In these archives entry N has revision 10 N, and its time is N seconds. */
class CatalogTest {
  private static final Moment END = new Moment.Now();

  @Test
  void planBeginsWithTheLastBaseBeforeTheMomentAndEndsThere() {
    Catalog catalog = catalog(base(2), log(1, 3), log(3, 5), base(6), log(5, 7), log(7, 9));

    assertThat(files(catalog, new Moment.Revision(45)))
        .containsExactly(base(2), log(1, 3), log(3, 5));
    assertThat(files(catalog, new Moment.Time(6500))).containsExactly(base(6), log(5, 7));
    assertThat(files(catalog, END)).containsExactly(base(6), log(5, 7), log(7, 9));
  }

  @Test
  void momentInAGapOrBeforeTheArchiveTakesTheNextBase() {
    Catalog catalog = catalog(base(2), log(2, 3), log(6, 6), base(7), log(6, 8));

    assertThat(files(catalog, new Moment.Revision(45))).containsExactly(base(7));
    assertThat(files(catalog, new Moment.Revision(5))).containsExactly(base(2));
    assertThat(catalog.ranges()).extracting(range -> range.end().index()).containsExactly(3L, 8L);
  }

  @Test
  void momentAfterTheArchiveIsRefusedUnlessAnEmptySegmentCoversIt() {
    Catalog catalog = catalog(base(2), log(2, 3));
    assertThatThrownBy(() -> catalog.plan(new Moment.Time(60_000)))
        .hasMessageContaining("does not reach");

    catalog.add(new ArchiveFile("", false, 3, 3, 30, 63_000, 0));

    assertThat(files(catalog, new Moment.Time(60_000))).containsExactly(base(2), log(2, 3));
  }

  @Test
  void dataBeforeAGapIsNotPassedOffAsTheEnd() {
    Catalog catalog = catalog(base(2), log(2, 3), log(5, 6));

    assertThatThrownBy(() -> catalog.plan(END))
        .hasMessageContainingAll("entry 4 is missing", "--at @30");
  }

  @Test
  void pruningKeepsTheBaseThatTheOldestKeptMomentNeeds() {
    Catalog catalog = catalog(base(2), log(1, 3), base(4), log(3, 5), log(5, 7), base(8));

    assertThat(catalog.neededOnlyBefore(1000, base -> true)).isEmpty();
    assertThat(catalog.neededOnlyBefore(7000, base -> true)).containsExactly(base(2), log(1, 3));
  }

  @Test
  void pausesOfAScheduleAgeTheArchiveButAJumpCountsLikeOneOfThem() {
    long week = 7 * 86_400_000L;
    Catalog catalog = new Catalog();
    int index = 0;
    for (long weeks : new long[] {1, 2, 3, 4, 5, 57}) {
      for (int file = 0; file < 3; file++, index++) {
        catalog.add(new ArchiveFile("", file == 2, index, index + 1, index, weeks * week, 0));
      }
    }

    assertThat(catalog.before(57 * week, 3 * week)).isEqualTo(3 * week);
  }

  @Test
  void onlyNamesOfArchiveFilesAreParsed() {
    assertThat(ArchiveFile.parse(log(3, 5).name(), 0)).isEqualTo(log(3, 5));
    assertThat(ArchiveFile.parse(base(4).name(), 0)).isEqualTo(base(4));
    assertThat(ArchiveFile.parse(base(4).name() + ".1f.partial", 0)).isNull();
    assertThat(ArchiveFile.parse("other/" + base(4).name(), 0)).isNull();
  }

  private static List<ArchiveFile> files(Catalog catalog, Moment moment) {
    Catalog.Chain chain = catalog.plan(moment);
    return Stream.concat(Stream.of(chain.base()), chain.segments().stream()).toList();
  }

  private static Catalog catalog(ArchiveFile... files) {
    Catalog catalog = new Catalog();
    List.of(files).forEach(catalog::add);
    return catalog;
  }

  private static ArchiveFile base(long index) {
    return new ArchiveFile("", true, index - 1, index, 10 * index, 1000 * index, 0);
  }

  private static ArchiveFile log(long afterIndex, long index) {
    return new ArchiveFile("", false, afterIndex, index, 10 * index, 1000 * index, 0);
  }
}
