package heartwood.engine.search;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.SlicedDrop;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The work on indexes that needs a leader or a user: slices, undo and rights. */
@Tag("slow")
@Tag("long")
class IndexesOnNodesTest {
  private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA t TAG";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  IndexesOnNodesTest() {
    rig.engine.limitJobs(new JobLimits(4000, 5000));
  }

  @Test
  void backfillGoesOnInTheNextTermAndWaitsForFreeSpace() {
    fill(2000);
    call(CREATE);
    String first = info("percent_indexed");
    for (int i = 0; i < 30 && info("percent_indexed").equals(first); i++) {
      rig.tick();
    }
    String second = info("percent_indexed");
    assertThat(Double.parseDouble(second)).isStrictlyBetween(Double.parseDouble(first), 1.0);

    rig.refusalOfData = "MISCONF full";
    rig.follow().lead();
    sweep();
    assertThat(info("percent_indexed")).isEqualTo(second);
    assertThat(info("indexing")).isEqualTo("1");
    assertThat(info("num_docs")).isEqualTo("2000");

    rig.refusalOfData = null;
    sweep();
    assertThat(info("indexing")).isEqualTo("0");
    assertThat(info("num_docs")).isEqualTo("2000");
  }

  @Test
  void infoNamesTheKeysThatFailed() {
    call("FT.CREATE i SCHEMA n NUMERIC", "HSET good n 1", "HSET bad n x");

    assertThat(info("hash_indexing_failures")).isEqualTo("1");
    assertThat(info("last indexing error key")).isEqualTo("bad");
    assertThat(call("FT.INFO i")).containsPattern("failures \\*1 \\*2 .3 bad .\\d+ field `n`");
    assertThat(call("FT.INFO j")).isEqualTo("-Unknown index name");
  }

  @Test
  void dropDeletesItsDocumentsInSlicesAlsoOnAFullDiskAndBeyondTheBackfill() {
    fill(200);
    call(CREATE, "SET d:string v", "HSET other t a");
    assertThat(info("indexing")).isEqualTo("1");
    rig.refusalOfData = "MISCONF full";
    long index = rig.state.appliedIndex();

    assertThat(call("FT.DROPINDEX i DD", "DBSIZE")).isEqualTo(":2");

    assertThat(rig.state.appliedIndex() - index).isGreaterThan(5);
    assertThat(call("FT._LIST")).isEqualTo("*0");
    assertThat(call("HISTORY d:1 NOVALUES COUNT 1")).contains("ft.dropindex");
  }

  @Test
  void interruptedDropKeepsItsIndexAndCanBeRepeated() {
    fill(50);
    call(CREATE);
    ScriptedClient dropper = rig.proxiedClient().send("FT.DROPINDEX i DD");
    rig.applyOnce();
    rig.applyOnce();

    rig.follow();
    rig.isApplyStuck = false;
    rig.settle();
    rig.lead();

    assertThat(dropper.heard).containsExactly("-" + SlicedDrop.INTERRUPTED);
    assertThat(Integer.parseInt(info("num_docs"))).isBetween(1, 49);
    assertThat(call("FT.DROPINDEX i DD", "DBSIZE")).isEqualTo(":0");
  }

  @Test
  void dropWithATokenRunsOnce() {
    fill(50);
    String drop = "ONCE " + rig.clockMillis + "-1 FT.DROPINDEX i DD";

    assertThat(call(CREATE, drop, drop)).isEqualTo("+OK");
    assertThat(call("DBSIZE")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({
    "FLUSHALL, *, , true",
    "FLUSHALL, *, UNTIL now EXCLUDE bull:*, true",
    "FLUSHALL, d:*, UNTIL now BY default, true",
    "FLUSHALL, *, UNTIL now BY nobody, false",
    "FLUSHALL, *, DRYRUN, false",
    "FT.DROPINDEX i DD, *, , true",
    "FT.DROPINDEX i DD, d:1, , false"
  })
  void undoBringsIndexesAndAliasesBack(
      String damage, String keys, @Nullable String options, boolean isBack) {
    call(CREATE, "FT.ALIASADD a i", "HSET d:1 t a");
    call("EVAL for\ti=1,200\tdo\tredis.call('HSET','d:1',i,i)end 0"); // It takes several slices.
    String rewind = "REWIND MATCH " + keys + " TO @" + rig.state.revision();
    call(damage);

    String cursor = "0";
    String until = "@" + rig.state.revision();
    do {
      String page = rewind + (options == null ? "" : " " + options.replace("now", until));
      cursor = call(page + " CURSOR " + cursor).split(" ", -1)[3];
    } while (Long.parseLong(cursor) != 0);

    assertThat(call("FT.SEARCH a @t:{a} NOCONTENT"))
        .isEqualTo(isBack ? "*2 :1 $3 d:1" : "-a: no such index");
  }

  @Test
  void undoKeepsAnIndexThatWasCreatedAgain() {
    call(CREATE);
    long moment = rig.state.revision();

    call("FLUSHALL", "FT.CREATE i SCHEMA newer TAG", "REWIND MATCH * TO @" + moment);

    assertThat(info("identifier")).isEqualTo("newer");
  }

  @Test
  void pageOfARewindCountsIndexRows() {
    String tags = joined(400, ",", i -> "m" + i);
    IntStream.range(0, 40).forEach(i -> call("HSET d:" + i + " t " + tags));
    String rewind = "REWIND MATCH * TO @" + rig.state.revision() + " DRYRUN";
    call("FLUSHALL");

    assertThat(call(rewind)).startsWith("*3 :40 ");
    assertThat(call(CREATE, rewind)).matches("\\*3 :[12]\\d .*");
  }

  @ParameterizedTest
  @CsvSource({
    "~d:*, true, true",
    "~?*, true, true",
    "%R~d*, true, false",
    "%W~d:*, false, false",
    "~d:, false, false",
    "~d:?*, false, false",
    "~*:, false, false",
    "~d[:*, false, false",
    "~x* (~d:* +get), false, false"
  })
  void userNeedsEveryKeyWithThePrefix(String keys, boolean reads, boolean writes) {
    call(CREATE, "FT.ALIASADD a i", "FT.CREATE own PREFIX 1 own: SCHEMA t TAG");
    call("ACL SETUSER alice on nopass +@search ~own:* " + keys, "AUTH alice x");

    assertThat(call("FT._LIST").contains("$1 i")).isEqualTo(reads);
    for (String read :
        List.of("INFO a", "SEARCH i *", "TAGVALS a t", "AGGREGATE a *", "EXPLAIN i *")) {
      assertThat(call("FT." + read)).as(read).matches(reads ? "(?s)[*$].*" : "-NOPERM.*");
    }
    for (String write :
        List.of(
            "CREATE j PREFIX 2 own: d: SCHEMA t TAG",
            "ALTER i SCHEMA ADD u TAG",
            "ALIASADD b i",
            "ALIASUPDATE a own",
            "ALIASDEL a",
            "DROPINDEX i DD")) {
      assertThat(call("FT." + write)).as(write).startsWith(writes ? "+OK" : "-NOPERM");
    }
  }

  private void fill(int count) {
    call("EVAL for\ti=1," + count + "\tdo\tredis.call('HSET','d:'..i,'t','a')end 0");
  }

  private String info(String name) {
    return call("FT.INFO i").replaceFirst(".*? " + name + " (:|\\$\\d+ )(\\S+).*", "$2");
  }

  /** Returns the last reply. */
  private String call(String... commands) {
    return rig.ask(client, commands);
  }

  private void sweep() {
    rig.tick(30);
  }
}
