package heartwood.engine.search.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.keyspace.limit.LongReadException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CompleteAnswersTest extends SearchServer {
  @Test
  void scriptFindsWhatItHasJustWritten() {
    run(CREATE, "HSET p:old city oslo");

    String script =
        "redis.call('DEL','p:old') redis.call('HSET','p:new','city','oslo')"
            + " return redis.call('FT.SEARCH','idx','@city:{oslo}','NOCONTENT')";

    assertThat(ask("EVAL \"" + script + "\" 0")).isEqualTo("[1, p:new]");
  }

  @Test
  void pagesAndCountsStayTheSameThroughoutABackfill() {
    addPeople(300);
    run("HSET p:bad age x", CREATE);
    String page = keys("@city:{oslo}") + " LIMIT 100 5";
    String first = ask(page);
    int slices = 0;

    while (server.backfill(1000)) {
      slices++;
      assertThat(ask(page)).isEqualTo(first);
      assertThat(ask("FT.INFO idx")).contains("num_docs, 300,", "failures, 1,", "p:bad");
    }

    assertThat(slices).isPositive();
    assertThat(ask(page)).isEqualTo(first).startsWith("[150, p:");
  }

  @Test
  void expiredKeyIsGoneBeforeItsSweep() {
    String longKey = "p:" + "x".repeat(500);
    long expiry = server.stampMillis + 100;
    run(CREATE, "HSET p:a city oslo", "HSET " + longKey + " city rome");
    run("PEXPIREAT " + longKey + " " + expiry);
    assertThat(ask("FT.SEARCH idx * LIMIT 0 0")).isEqualTo("[2]");
    assertThat(server.keyspace.clock().soonestExpiryMet()).isEqualTo(expiry);

    server.stampMillis = expiry;

    assertThat(ask(keys("*"))).isEqualTo("[1, p:a]");
    assertThat(ask("FT.TAGVALS idx city")).isEqualTo("[oslo]");
  }

  @Test
  void expiredFieldCanCreateAMatch() {
    long expiry = server.stampMillis + 100;
    run(CREATE, "HSET p:a city oslo age 1 other 1", "HSET p:b age x other 1");
    run(
        "HPEXPIREAT p:a " + expiry + " FIELDS 1 city",
        "HPEXPIREAT p:b " + expiry + " FIELDS 1 age");
    run("HPEXPIREAT p:a " + (expiry + 5) + " FIELDS 1 age");
    assertThat(ask(keys("ismissing(@city)"))).isEqualTo("[0]");
    assertThat(server.keyspace.clock().soonestExpiryMet()).isEqualTo(expiry);

    server.stampMillis = expiry;

    assertThat(ask(keys("ismissing(@city) -@city:{oslo}"))).isEqualTo("[2, p:a, p:b]");
    assertThat(server.keyspace.clock().soonestExpiryMet()).isEqualTo(expiry + 5);
    assertThat(ask("FT.INFO idx")).contains("num_docs, 2,").doesNotContain("p:b");
  }

  @Test
  void newIndexSearchesThePastEvenAcrossASwapOrAFlush() {
    run("HSET p:b city oslo", "HSET p:a city oslo", "HSET p:c city rome");
    long before = moment();
    run("DEL p:a", "HSET p:c city oslo");

    for (String incident : List.of("DEL p:none", "SWAPDB 0 1", "FLUSHALL")) {
      run(incident, CREATE);
      assertThat(askAt(before, "FT.SEARCH idx @city:{oslo}"))
          .isEqualTo("[2, p:a, [city, oslo], p:b, [city, oslo]]");
    }
  }

  @Test
  void pastHasNoTraceOfPurgedKeys() {
    run("TIMELINE SET history-exclude-pattern tmp*", CREATE, "HSET p:a city oslo bio word");
    String scored = keys("word") + " WITHSCORES";
    String alone = ask(scored);
    for (String key : List.of("p:deleted", "p:unchanged")) {
      run("HSET " + key + " city secret bio word,secret v " + vector(1));
    }
    long before = moment();

    run("DEL p:deleted", "TIMELINE PURGE p:deleted", "TIMELINE PURGE p:unchanged");
    moment();

    assertThat(askAt(before, scored)).isEqualTo(alone);
    assertThat(askAt(before, keys("@city:{secret}") + " LIMIT 0 0")).isEqualTo("[0]");
    assertThat(askAt(before, keys("*=>[KNN 1 @v $b]") + " PARAMS 2 b " + vector(1)))
        .isEqualTo("[0]");
    assertThat(askAt(before, "FT.TAGVALS idx city")).isEqualTo("[oslo]");
    assertThat(ask(keys("@city:{secret}"))).isEqualTo("[1, p:unchanged]");
  }

  @Test
  void trimmedOrExcludedHistoryOfACoveredKeyIsAnError() {
    run("TIMELINE SET history-max-versions-per-key 2", CREATE, "HSET p:a age 1", "SET x 0");
    long before = moment();
    run("INCR x", "INCR x", "INCR x");
    assertThat(askAt(before, keys("*"))).isEqualTo("[1, p:a]");

    run("HSET p:a age 2", "HSET p:a age 3", "DEL p:a");
    quiet();
    assertThat(askAt(before, keys("*"))).startsWith("-COMPACTED").contains("versions-per-key");

    run("TIMELINE SET history-exclude-pattern ?:tmp*", "HSET p:tmp age 1");
    long excluded = moment();
    run("DEL p:tmp");
    quiet();
    assertThat(askAt(excluded, keys("*"))).startsWith("-COMPACTED").contains("exclude-pattern");
  }

  @Test
  void onlyWideQueriesAreLongReads() {
    run(CREATE);
    addPeople(600);
    run("DEL p:1", "HSET p:9 bio cats");
    server.keyspace.budget().limitRows(200);

    assertThat(ask(keys("@city:{oslo} -@city:{rome} @age:[4 7]"))).isEqualTo("[2, p:5, p:7]");
    assertThat(ask(keys("-@age:[0 0]") + " LIMIT 0 1")).isEqualTo("[598, p:2]");
    assertThat(ask(keys("cat"))).isEqualTo("[1, p:9]");
    assertThat(ask(keys("%bats%"))).isEqualTo("[1, p:9]");
    assertThat(ask("FT.TAGVALS idx city")).isEqualTo("[oslo, rome]");
    assertThatThrownBy(() -> ask(keys("@city:{oslo}"))).isInstanceOf(LongReadException.class);
  }

  @Test
  void costlySearchIsAnErrorAndDiscardsItsWrite() {
    run(CREATE);
    addPeople(600);
    String ranges = "@age:[0 999]|".repeat(9) + "@age:[0 0]";
    String script =
        "EVAL \"redis.call('SET','k',ARGV[1]) for i=1,ARGV[1] do"
            + " redis.pcall('FT.SEARCH','idx','"
            + ranges
            + "') end\" 0 ";

    String timed = keys(ranges) + " TIMEOUT 1";

    assertThat(ask("EVAL return(redis.call(unpack(ARGV))) 0 " + timed)).contains("Timeout limit");
    server.keyspace.budget().setStopwatch(() -> 0);
    assertThat(ask(timed)).as("the time stands still").startsWith("[600,");
    AtomicLong nanos = new AtomicLong();
    server.keyspace.budget().setStopwatch(() -> nanos.addAndGet(600_000));
    assertThat(ask(timed)).isEqualTo("-Timeout limit was reached");
    server.setBudget(1 << 20);
    run(script + 1);
    assertThat(ask(script + 10)).startsWith("-ERR searches used up their budget");
    assertThat(ask("GET k")).isEqualTo("1");
    server.setBudget(32 << 10);
    assertThat(ask(keys("*") + " SORTBY age DESC LIMIT 0 1")).isEqualTo("[600, p:599]");
    assertThat(ask(keys("*") + " SORTBY age LIMIT 0 600")).startsWith("-").contains("memory");
  }
}
