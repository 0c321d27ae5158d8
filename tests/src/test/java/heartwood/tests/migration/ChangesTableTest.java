package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Await;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood changes} with {@code --csv}, its filters and its cursor file. */
@Tag("slow")
@NullMarked
class ChangesTableTest extends UndoRig {
  private static final String CHANGE = "key kind field item change old new";

  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);

  private String start = "";

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @BeforeEach
  void markStart() {
    start = now();
  }

  @Test
  void eachTypeHasARowForEachChangedField() {
    heartwood.run("SET s 1", "SET s 2", "SET s 2", "HSET h a 1", "HSET h a 2", "HSET h b 3");
    heartwood.run("HDEL h a");
    heartwood.run("SADD t m", "ZADD z 1 m", "ZINCRBY z 1.5 m", "RPUSH l a b", "LPOP l");
    heartwood.run("XADD x 1-1 f v", "XGROUP CREATE x g 0", "XSETID x 5-0", "SET h text");

    assertThat(table("", CHANGE))
        .containsExactly(
            "s|value|||created||1",
            "s|value|||changed|1|2",
            "h|field|a||created||1",
            "h|field|a||changed|1|2",
            "h|field|b||added||3",
            "h|field|a||removed|2|",
            "t|member|m||created||",
            "z|member|m||created||1",
            "z|member|m||changed|1|2.5",
            "l|element|0||created||a",
            "l|element|1||created||b",
            "l|element|0||removed|a|",
            "x|entry|f|1-1|created||v",
            "x|group|g||added||0-0",
            "x|last-id|||changed|1-1|5-0",
            "h|field|b||removed|3|",
            "h|value|||created||text");
  }

  @Test
  void eachValueInsideJsonHasARow() {
    heartwood.run(
        "JSON.SET j $ {\"offer\":{\"price\":1.5,\"tags\":[\"é\\\"\",{}]},\"a\\\"b\":null,\"n\":7}",
        "JSON.SET j $.offer.price \"1.5\"");

    assertThat(table("", "field old new"))
        .containsExactly(
            "$.offer.price||1.5",
            "$.offer.tags[0]||\"é\\\"\"",
            "$.offer.tags[1]||{}",
            "$[\"a\\\"b\"]||null",
            "$.n||7",
            "$.offer.price|1.5|\"1.5\"");
    assertThat(table("--field price --field a\"b", "field")).hasSize(3);
    assertThat(table("--field $.offer", "field")).hasSize(4);
    assertThat(table("--field offer.price", "field")).containsOnly("$.offer.price").hasSize(2);
    assertThat(changes("--field price").expect(0).lines()).hasSize(2);
  }

  @Test
  @Tag("long")
  void eachRowAppearsOnceAlthoughALongDiffNeedsCallsBetweenPages() {
    heartwood.call("EVAL", "for i = 1, 300 do redis.call('RPUSH', 'queue', i) end", "0");
    heartwood.call("EVAL", "for i = 10000, 14999 do redis.call('HSET', i, 'f', i) end", "0");

    assertThat(table("", "new").stream().map(Integer::valueOf).sorted().toList())
        .isEqualTo(
            IntStream.concat(IntStream.rangeClosed(1, 300), IntStream.range(10_000, 15_000))
                .boxed()
                .toList());
  }

  @Test
  @Tag("long")
  void deletionsExpiriesAndFlushesShowWhatWasLost() {
    heartwood.run("CLIENT SETNAME job", "SET a 1 PXAT 4102444800000", "DEL a", "SET b 2 PX 60000");
    cluster.passTime(Duration.ofMinutes(2));
    try (ToolRun expiry = changes("--follow")) {
      expiry.awaitOutput("expired");
    }
    heartwood.run("HSET c f 3", "FLUSHDB");

    assertThat(table("", "client address key kind change old"))
        .contains("job|127.0.0.1|a|expiry|deleted|2100-01-01T00:00:00.000Z")
        .filteredOn(row -> !row.contains("|expiry|") && !row.contains("created"))
        .containsExactly(
            "job|127.0.0.1|a|value|deleted|1",
            "||b|value|expired|2",
            "job|127.0.0.1||database|reset|",
            "job|127.0.0.1|c|field|deleted|3");
    assertThat(table("", "time")).allMatch(time -> time.matches("\\d{4}-.{5}T.{8}\\.\\d{3}Z"));
  }

  @Test
  void longStringsAreWholeUpToAMegabyte() {
    String first = "a".repeat(100_000);
    String second = first.substring(1) + "b";
    heartwood.run("SET s " + first, "SET s " + second, "APPEND s c", "DEL s");
    heartwood.run("SET huge " + "x".repeat(1_100_000));

    assertThat(table("--match s", "kind field change old new"))
        .map(row -> row.replace(first, "FIRST").replace(second, "SECOND"))
        .containsExactly(
            "value||created||FIRST",
            "value||changed|FIRST|SECOND",
            "bytes|100000|added||c",
            "length||changed|100000|100001",
            "value||deleted|SECONDc|");
    assertThat(String.join("", table("--match huge", "new")))
        .isEqualTo("x".repeat(1_100_000) + "1100000");
  }

  @Test
  void missingValuesAreMarkedAndCounted() {
    heartwood.run("CONFIG SET history-exclude-pattern secret:*", "SET secret:1 v");
    heartwood.run("HSET h f " + "x".repeat(1_100_000));

    String output = changes("--csv --field f").expect(0).replaceAll("x{1048576}", "X");

    assertThat(output)
        .contains(",secret:1,key,,,unknown,,,excluded,", ",h,field,f,,created,,X,cut,")
        .contains("lacks the values of 1 row", "cut to 1 MB in 1 row");
  }

  @Test
  void formulasAreEscapedUnlessRawAndBinaryIsNamed() {
    heartwood.run("CLIENT SETNAME @me", "HSET =k +f -1+1", "HSET =k +f -1.5", "SET ' AP8=");
    heartwood.call("EVAL", "redis.call('HSET', '\\255', '\\0', '\\27[2J')", "0");

    assertThat(table("", "client key field new base64"))
        .containsExactly(
            "'@me|'=k|'+f|'-1+1|",
            "'@me|'=k|'+f|-1.5|",
            "'@me|''||AP8=|",
            "'@me|/w==|AA==|G1sySg==|key field new");
    assertThat(table("--raw", "client key field new")).startsWith("@me|=k|+f|-1+1");
    assertThat(changes("--raw").expect(2)).contains("--raw needs --csv");
  }

  @Test
  void formulasAfterOtherSeparatorsAreEscapedToo() {
    String value = "Ann;=1+1;\t@a\r\n-5; \"+b;'c;d,-1";
    heartwood.call("SET", "k", value);

    assertThat(table("", "new")).containsExactly("Ann;'=1+1;\t'@a\r\n'-5;' \"+b;''c;d,-1");
    assertThat(table("--raw", "new")).containsExactly(value);
  }

  @Test
  void onlyTheTableForSpreadsheetsHasAByteOrderMark() {
    assertThat(changes("--csv").expect(0)).startsWith("\uFEFFtime,");
    assertThat(changes("--csv --raw").expect(0)).startsWith("time,");
  }

  @Test
  void eachRowOfATransactionHasTheCommandThatMadeItsChange() {
    heartwood.run("HSET item gone 1 stock 5", "RPUSH log a", "SET old 1 EX 99");
    start = now();
    heartwood.run("MULTI", "HSET cart sku 7", "PEXPIRE cart 99000");
    heartwood.run("HINCRBY item stock -1", "HSET item sold 2", "HDEL item gone");
    heartwood.run("RPUSH log b c", "LTRIM log 1 -1", "SET s 1", "EXPIRE s 99");
    heartwood.run("SET two 1", "APPEND two 2", "PERSIST old", "APPEND old 2", "EXEC");

    assertThat(table("", "key kind field command"))
        .contains(
            "cart|field|sku|hset",
            "cart|expiry||pexpire",
            "item|field|stock|hincrby",
            "item|field|sold|hset",
            "item|field|gone|hdel",
            "s|value||set",
            "s|expiry||expire",
            "two|value||set append",
            "old|value||append",
            "old|expiry||persist");
    assertThat(table("--match log", "change command")).contains("added|rpush");
  }

  @Test
  void laterPagesOfALargeKeyHaveTheirCommandToo() {
    String fill = "for i = 1, 300 do redis.call('RPUSH', 'l', i) end redis.call('EXPIRE', 'l', 99)";
    heartwood.call("EVAL", fill, "0");

    assertThat(table("", "kind command")).containsOnly("element|rpush", "expiry|expire");
  }

  @Test
  void cursorFileThatAnEditorHasSavedKeepsItsPosition() throws IOException {
    Path cursor = directory.resolve("cursor");
    String option = "--cursor-file " + cursor;
    changes(option).expect(0);

    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      String saved = Files.readString(cursor).replace("\n", "\r\n");
      Files.writeString(cursor, "\uFEFF\r\n" + saved + "\r\n", charset);
      heartwood.run("SET " + charset + " 1");

      assertThat(table(option, "key")).containsExactly(charset.name());
      assertThat(table(option, "key")).isEmpty();
    }
  }

  @Test
  void adviceForADamagedCursorFileKeepsItsPosition() throws IOException {
    Path cursor = directory.resolve("cursor");
    heartwood.run("SET seen 1");
    changes("--cursor-file " + cursor).expect(0);
    Files.writeString(cursor, "# nightly\n" + Files.readString(cursor));
    heartwood.run("SET new 1");

    String advice = changes("--cursor-file " + cursor).expect(1).strip();

    assertThat(advice).contains("--after ");
    String options = advice.substring(advice.indexOf("--after ")) + " --cursor-file " + cursor + 2;
    assertThat(run("heartwood changes -p " + heartwood.port + " " + options).expect(0))
        .contains("\"new\"")
        .doesNotContain("seen");
  }

  @Test
  void filteredLinesStillMarkTheLastOfARevision() {
    heartwood.run("MULTI", "HSET a:1 f 1 g 2", "HSET b:1 f 1", "HSET c:1 f 1", "HSET b:2 g 1");
    heartwood.run("EXEC", "SET c:2 v");

    List<String> lines =
        changes("--match a:* --match b:* --field f --progress").expect(0).lines().toList();

    assertThat(lines).hasSize(3);
    assertThat(String.join("", lines)).contains("a:1", "b:1").doesNotContain("\"g\"");
    assertThat(lines.get(0)).doesNotContain("last", "more");
    assertThat(lines.get(1)).endsWith("\"last\":true}");
    assertThat(lines.get(2)).contains("progress");
  }

  @Test
  void fieldInALaterPageOfALargeKeyHasItsWriter() {
    heartwood.run("CLIENT SETNAME loader");
    heartwood.call("EVAL", "for i = 1, 3000 do redis.call('RPUSH', 'l', i) end", "0");
    heartwood.call("EVAL", "for i = 1, 3000 do redis.call('HSET', 'h', i, i) end", "0");

    assertThat(table("", "client change")).hasSize(6000).containsOnly("loader|created");
    assertThat(changes("--field 7*0").expect(0).lines())
        .hasSizeGreaterThan(1)
        .allMatch(line -> line.contains("loader") && line.contains("\"time\""));
  }

  @Test
  @Tag("long")
  void cursorFileResumesEvenBeforeTheFirstChange() {
    Path cursor = directory.resolve("cursor");
    String follow = "heartwood changes --follow -p " + heartwood.port + " --cursor-file " + cursor;
    assertThat(run(follow + " --after 999999-1").expect(1)).contains("FUTURE");
    assertThat(cursor).isEmptyFile();
    try (ToolRun first = run(follow)) {
      first.await("a cursor", () -> cursor.toFile().length() > 0);
      assertThat(run(follow).expect(1)).contains("another run is using");
    }
    heartwood.run("SET while-down 1");
    try (ToolRun second = run(follow)) {
      second.awaitOutput("while-down");
    }
    heartwood.run("SET later 1");

    assertThat(table("--cursor-file " + cursor, "key")).containsExactly("later");
    assertThat(table("--cursor-file " + cursor + " --until " + start, "key")).isEmpty();
    assertThat(table("--cursor-file " + cursor, "key")).isEmpty();
  }

  @Test
  void cursorStaysWhenTheOutputFails() throws IOException {
    String option = "--cursor-file " + directory.resolve("cursor");
    changes(option).expect(0);
    heartwood.run("SET a 1");
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    String[] words = ("changes -p " + heartwood.port + " " + option).split(" ", -1);

    int exitCode =
        Stdio.redirect(
            InputStream.nullInputStream(),
            closed,
            new ByteArrayOutputStream(),
            () -> Main.execute(words));

    assertThat(exitCode).isEqualTo(1);
    assertThat(table(option, "key")).containsExactly("a");
  }

  @Test
  void cursorThatCannotBeHonouredIsRefusedAndKept() throws IOException {
    Path cursor = directory.resolve("cursor");
    Path notes = Files.writeString(directory.resolve("notes"), "mine");
    String option = "--cursor-file " + cursor;
    changes(option).expect(0);
    String saved = Files.readString(cursor);
    heartwood.run("SET a 1", "SET a 2", "CONFIG SET history-retention 1h");
    cluster.passTime(Duration.ofHours(2));
    String[] read = {"XREAD", "STREAMS", "__changes__:*", saved.substring(0, saved.indexOf(' '))};
    Await.until(
        "the end of history",
        Duration.ofSeconds(20),
        () -> {
          heartwood.run("INCR b");
          return RawConnection.errorOf(heartwood.tryCall(read)) != null;
        });

    assertThat(changes(option).expect(1)).contains("no longer has all changes", "--after 0-0");
    String afterGap = "--follow --after 0-0 --cursor-file " + cursor + 2;
    try (ToolRun oldest = run("heartwood changes -p " + heartwood.port + " " + afterGap)) {
      oldest.awaitOutput("incr");
    }
    assertThat(changes(option + " --db 1").expect(1)).contains("another --db");
    try (LocalCluster other = LocalCluster.of(1)) {
      other.awaitVersion();
      assertThat(
              run("heartwood changes -p " + other.address(1).proxyPort() + " " + option).expect(1))
          .contains("another cluster");
    }
    assertThat(cursor).hasContent(saved);
    assertThat(changes("--cursor-file " + notes).expect(1)).contains("not a cursor file");
    assertThat(notes).hasContent("mine");
    assertThat(changes("--cursor-file " + notes + "/x").expect(1)).contains("cannot open");
  }

  @Test
  void supportGuideWorksForAUserWhoMayOnlyRead() throws IOException {
    String page = DocPages.read("history/support.md");
    String password = "a-long-random-password";
    heartwood.run(DocPages.codeBlocks(page, "text").get(0));
    heartwood.run("HSET user:7 plan pro city Oslo", "SET order:7:1 book", "SET card:7 1234");
    cluster.passTime(Duration.ofHours(2));
    heartwood.run("CLIENT SETNAME billing", "HSET user:7 plan free city Bergen", "DEL order:7:1");
    String login = "-p " + heartwood.port + " -a " + password;

    for (String block : DocPages.codeBlocks(page, "console")) {
      String[] step = block.substring(2).split("\n", 2);
      assertThat(withoutVaryingParts(run(step[0].replace("-p 6379", login)).expect(0)))
          .isEqualTo(withoutVaryingParts(step[1]));
    }
    String story = DocPages.codeBlocks(page, "sh").get(1).replaceAll(" > .*", "");
    assertThat(run(story.replace("-p 6379", login) + " --match card:*").expect(0))
        .contains("Oslo,Bergen", "deleted,book")
        .doesNotContain("card:7");
    try (Client support = new Client(heartwood.port)) {
      support.call("AUTH", "support", password);
      for (String write :
          List.of("DEL user:7", "REWIND user:7 TO -1h", "TIMELINE PURGE user:7", "FLUSHALL")) {
        assertThat(RawConnection.errorOf(support.tryCall(write.split(" ", -1))))
            .as(write)
            .startsWith("NOPERM");
      }
    }
  }

  /** Drops the byte order mark, the time, the revision and the connection. */
  private static List<String> withoutVaryingParts(String text) {
    return text.replaceAll("\uFEFF|[\\d-]+T[\\d:.]+Z,\\d+|\\w{9}-\\d+", "").lines().toList();
  }

  private ToolRun changes(String options) {
    return run("heartwood changes -p " + heartwood.port + " --from " + start + " " + options);
  }

  /** Some columns of each row, with bars between them. */
  private List<String> table(String options, String columns) {
    String text = changes("--csv " + options).expect(0).replaceFirst("^\uFEFF", "");
    return CsvReader.builder().ofNamedCsvRecord(text).stream()
        .map(row -> cellsOf(row, columns))
        .toList();
  }

  private static String cellsOf(NamedCsvRecord row, String columns) {
    return Stream.of(columns.split(" ", -1)).map(row::getField).collect(Collectors.joining("|"));
  }
}
