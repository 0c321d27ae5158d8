package heartwood.tests.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;

/** Edits that meet other clients' writes, the passing of time, or a lost reply. */
abstract class DataBrowserRaces extends DataBrowserJob {
  private static final String ELEMENT = "#rows tr:last-child .edit";

  /**
   * A type, and the commands that act on a key of that type.
   *
   * @param change changes the last element, or the whole string
   * @param name that of a new element; empty if it needs none
   */
  record Type(String create, String change, String name, List<Kind> kinds) {}

  /** A kind of edit: the button that opens it, and the one that writes. */
  enum Kind {
    VALUE("#edit-value", "#edit-save"),
    SET(ELEMENT, "#edit-save"),
    REMOVE(ELEMENT, "#edit-remove"),
    ADD("#add-element", "#edit-save"),
    TTL("#edit-expiry", "#edit-save"),
    DELETE("#delete-key", "#edit-remove");

    final String opener;
    final String writer;

    Kind(String opener, String writer) {
      this.opener = opener;
      this.writer = writer;
    }
  }

  /** What happens to the key while the dialog is open. */
  enum Race {
    CHANGE,
    DELETION,
    EXPIRY,
    OTHER_TYPE
  }

  DataBrowserRaces(DataBrowserRig rig) {
    super(rig);
  }

  static Stream<Type> types() {
    List<Kind> all = List.of(Kind.SET, Kind.REMOVE, Kind.ADD, Kind.TTL, Kind.DELETE);
    return Stream.of(
        new Type("SET k 1", "SET k 2", "", List.of(Kind.VALUE, Kind.TTL, Kind.DELETE)),
        new Type("HSET k a 1 b 1", "HSET k b 2", "c", all),
        new Type("SADD k a b", "SREM k b", "", all),
        new Type("ZADD k 1 a 2 b", "ZADD k 3 b", "c", all),
        new Type("RPUSH k a b", "LPUSH k first", "", all),
        new Type("XADD k 1-1 a 1", "XDEL k 1-1", "c", all.subList(1, all.size())),
        new Type("JSON.SET k $ {\"a\":1,\"b\":1}", "JSON.SET k $.b 2", "$.c", all));
  }

  @ParameterizedTest
  @MethodSource("types")
  void noEditOverwritesOrRevivesWhatTheUserDidNotSee(Type type) {
    load("key=k");
    for (Kind kind : type.kinds) {
      for (Race race : Race.values()) {
        String what = kind + " after " + race;
        run("DEL k", type.create);
        openAgain(kind.opener);
        switch (race) {
          case CHANGE -> run(type.change);
          case DELETION -> run("DEL k");
          case EXPIRY -> {
            run("PEXPIRE k 1");
            Await.until("the key expires", () -> !client.exists("k"));
          }
          case OTHER_TYPE -> run("DEL k", type.create.startsWith("SET") ? "SADD k a" : "SET k a");
        }
        String theirs = dump();

        if (kind == Kind.ADD && !type.name.isEmpty()) {
          browser.write("#edit-name", type.name);
        }
        if (kind.writer.equals("#edit-save")) {
          browser.write("#edit-text", "777");
        }
        String error = write(kind.writer);

        if (kind == Kind.ADD && race == Race.CHANGE) { // An addition overwrites nothing.
          assertThat(error).as(what).isEmpty();
          assertThat(dump()).as(what).isNotEqualTo(theirs);
          continue;
        }
        assertThat(dump()).as(what).isEqualTo(theirs);
        assertThat(error)
            .as(what)
            .contains(
                switch (race) {
                  case CHANGE -> "the key has changed";
                  case DELETION, EXPIRY -> "was deleted or has expired";
                  case OTHER_TYPE -> "another type";
                });
        if (race != Race.CHANGE) {
          assertThat(page.texts("#edit button")).as(what).doesNotContain("anyway");
        }
        page.click("#edit-cancel");
      }
    }
  }

  @Test
  void memberOfABusyDocumentIsSavedAnywayButOnlyOverAValueThatWasShown() {
    run("JSON.SET k $ {\"hits\":1,\"plan\":\"free\"}");
    load("key=k");
    page.click(ELEMENT);
    browser.write("#edit-text", "\"pro\"");
    run("JSON.NUMINCRBY k $.hits 1");
    write("#edit-save");
    assertThat(browser.text("#edit-save")).isEqualTo("Save anyway");

    run("JSON.SET k $.plan \"gold\"");
    assertThat(write("#edit-save")).contains("It now has: \"gold\"");
    run("JSON.NUMINCRBY k $.hits 1");
    assertThat(write("#edit-save")).isEmpty();

    assertThat(text("JSON.GET k")).isEqualTo("{\"hits\":3,\"plan\":\"pro\"}");
  }

  @Test
  void keyThatIsWrittenWithoutPauseCanStillBeEdited() throws InterruptedException {
    run("HSET k hits 1 plan free");
    load("key=k");
    page.click(ELEMENT);
    browser.write("#edit-text", "pro");
    run("HINCRBY k hits 1");
    AtomicBoolean isDone = new AtomicBoolean();
    Thread writer =
        new Thread(
            () -> {
              try (Jedis busy = connect()) {
                while (!isDone.get()) {
                  busy.hincrBy("k", "hits", 1);
                }
              }
            });
    writer.start();
    try {
      assertThat(write("#edit-save")).contains("still the same");
      assertThat(write("#edit-save")).isEmpty();
    } finally {
      isDone.set(true);
      writer.join();
    }

    assertThat(client.hget("k", "plan")).isEqualTo("pro");
  }

  @Test
  void savingAnywayDoesNotReviveAKeyThatWasDeletedAfterTheWarning() {
    run("HSET k a 1");
    load("key=k");
    page.click(ELEMENT);
    run("HSET k a 2");
    write("#edit-save");

    run("DEL k");

    assertThat(write("#edit-save")).contains("was deleted");
    assertThat(client.exists("k")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "RPUSH k a b; RPUSH k c; true",
        "RPUSH k a b; LPOP k; false",
        "JSON.SET k $ [{\"id\":1,\"n\":1}]; JSON.ARRAPPEND k $ 2; true",
        "JSON.SET k $ [{\"id\":1,\"n\":1}]; JSON.ARRINSERT k $ 0 {\"id\":2,\"n\":1}; false"
      })
  void elementWithAnIndexIsSavedAnywayOnlyIfItHasNotMoved(
      String create, String change, boolean isInPlace) {
    run(create);
    load("key=k");
    page.click(ELEMENT);
    run(change);

    write("#edit-save");

    assertThat(browser.text("#edit-save")).isEqualTo(isInPlace ? "Save anyway" : "Save");
  }

  @Test
  void ttlGoesByTheServersClockAndItsPrefilledValueExtendsNothing() {
    run("SET k v");
    load("");
    long loadedMillis = serverMillis();
    Await.until("the page's time is old", () -> serverMillis() > loadedMillis + 2000);
    run("EXPIRE k 50");
    long expiry = client.pexpireTime("k");

    page.click("#keys button");
    page.click("#edit-expiry");
    page.awaitCount("#edit[open]", 1);

    assertThat(Integer.parseInt(browser.text("#sides").replaceAll(".*TTL (\\d+).*", "$1")))
        .isBetween(1, 50);
    assertThat(Integer.parseInt(browser.evaluate("document.querySelector('#edit-text').value")))
        .isBetween(1, 50);
    assertThat(write("#edit-save")).isEmpty();
    assertThat(client.pexpireTime("k")).isEqualTo(expiry);
  }

  @Test
  void enterInTheNameOfANewKeyLeadsToItsValue() {
    load("");
    page.click("#add-key");

    browser.enter("#edit-key", "k");
    assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("edit-text");
    browser.pressEnter();
    browser.enter("#edit-text", "v");

    browser.awaitText("#edited", "Added k");
    assertThat(client.get("k")).isEqualTo("v");
  }

  @Test
  void editWhoseReplyIsLostIsAppliedOnce() {
    run("RPUSH k a");
    load("key=k");
    page.click("#add-element");
    browser.write("#edit-text", "b");
    loseReplyOfNextWrite();

    assertThat(write("#edit-save")).isEmpty();

    assertThat(client.lrange("k", 0, -1)).containsExactly("a", "b");
    page.click("#edit-undo");
    browser.awaitText("#edited", "has its old value again");
  }

  @Test
  void withoutTheRightToRepeatItAnEditSaysThatItsOutcomeIsUnknown() {
    run("ACL SETUSER clerk reset on >pw ~* +@all +@history -once", "RPUSH k a");
    load("");
    browser.enter("#line", "AUTH clerk pw");
    page.awaitTexts("#reply", "OK");
    load("key=k");
    page.click("#add-element");
    browser.write("#edit-text", "b");
    loseReplyOfNextWrite();

    assertThat(write("#edit-save")).contains("It is unknown whether this was written");

    page.awaitCount("#edit-save[hidden]", 1);
    assertThat(client.lrange("k", 0, -1)).containsExactly("a", "b");
  }

  /** The node gets the request, and the page gets no answer. */
  private void loseReplyOfNextWrite() {
    browser.evaluate(
        """
        (send => {
          window.fetch = async (url, options) => {
            if (!/word=MULTI&length=1/.test(options.body) || /word=CHECK/.test(options.body)) {
              return send(url, options);
            }
            window.fetch = send;
            await send(url, options);
            throw new TypeError('lost');
          };
        })(window.fetch)
        """);
  }

  /** Waits until the page shows the key as it is, and opens a dialog. */
  private void openAgain(String opener) {
    long revision = lastRevisionOf("k");
    page.click("#refresh");
    browser.await(
        "document.querySelector('#first-revision').textContent.slice(1) >= "
            + revision
            + " && document.querySelector('#value').ariaBusy === 'false'");
    page.click(opener);
    page.awaitCount("#edit[open]", 1);
  }

  /** Returns the dialog's error, which is empty if it has closed. */
  private String write(String button) {
    page.click("#edit[open] " + button + ":enabled");
    page.awaitCount(button + ":enabled", 1);
    return browser.text("#edit[open] #edit-error");
  }

  private String dump() {
    byte[] bytes = client.dump("k");
    return bytes == null ? "absent" : new String(bytes, ISO_8859_1) + client.pexpireTime("k");
  }

  private String text(String line) {
    return new String((byte[]) reply(line), UTF_8);
  }

  private long serverMillis() {
    List<String> time = client.time();
    return Long.parseLong(time.get(0)) * 1000 + Long.parseLong(time.get(1)) / 1000;
  }
}
