package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Pipeline;

/** The versions of a key, and the diff of a revision. */
abstract class DataBrowserVersions extends DataBrowserJob {
  private static final String VERSIONS = "#versions code";

  DataBrowserVersions(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void versionsShowResultsAndPageBackToTheFirst() {
    try (Pipeline writes = client.pipelined()) {
      IntStream.range(0, 120).forEach(i -> writes.incrBy("counter", 1));
    }
    load("key=counter");

    page.awaitCount(VERSIONS, 50);
    assertThat(page.texts(VERSIONS)).startsWith("INCRBY → 120|INCRBY → 119|");
    page.click("#older-versions");
    page.click("#older-versions");
    page.click("#versions li:nth-child(120) button");
    page.awaitTexts("#rows td", "1|120");

    page.click("#versions li:nth-child(119) .step");
    page.awaitTexts("#rows td", "1|2");
  }

  @Test
  void versionsNameTheirAuthors() {
    run("SET draft 1", "CLIENT SETNAME billing-v2", "RENAME draft invoice", "DEL invoice");
    run("CLIENT SETNAME ", "SET invoice 2");

    load("key=invoice");

    page.awaitTexts("#versions small", "default|default (billing-v2)|default (billing-v2)");
    assertThat(page.texts(VERSIONS)).isEqualTo("SET → 2|DEL → deleted|RENAMED-FROM draft → 1");
  }

  @Test
  void versionsNameTheirPathsAndOpenTheDiffOfAllKeys() {
    run("JSON.SET profile $ {\"plan\":1,\"n\":[1]}", "MULTI", "JSON.SET profile $.plan 2");
    run("HSET <b>tag <i>f <img/src=x>\u202e", "EXEC");
    load("key=profile");

    page.awaitTexts("#versions li:first-child code", "JSON.SET $.plan");
    page.click("#versions .show");

    page.awaitCount("#revision section", 2);
    assertThat(page.texts("#revision h3 code")).contains("<b>tag", "profile");
    assertThat(page.texts("#revision " + DIFF))
        .contains("−|path $.plan|1|+|path $.plan|2", "+|field <i>f|\"<img/src=x>\\xe2\\x80\\xae\"");
    page.awaitCount("#revision :is(img, i)", 0);
  }

  @Test
  void largeRevisionComesInPages() {
    run("EVAL for\ti=1,1500\tdo\tredis.call('SADD','paged',i)end 0");
    load("key=paged");

    page.click("#versions .show");
    page.click("#revision .more");

    page.awaitCount("#revision .new", 1501); // The type is a change too.
  }
}
