package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Editing, adding and deleting one key. */
abstract class DataBrowserEdits extends DataBrowserJob {

  DataBrowserEdits(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void editOfAKeyThatChangedMeanwhileIsRefused() {
    run("HSET user plan free");
    load("key=user");
    page.click("#rows .edit");
    run("HSET user plan gold");

    save("pro");

    browser.awaitText("#edit-error", "the key has changed");
    assertThat(client.hget("user", "plan")).isEqualTo("gold");
  }

  @Test
  void editKeepsBinaryBytesAndTheExpiryAndIsUndone() {
    byte[] key = {'k', (byte) 0xff};
    byte[] value = new byte[256];
    IntStream.range(0, 256).forEach(i -> value[i] = (byte) i);
    client.set(key, value);
    client.expire(key, 9000);
    load("");
    page.click("#keys button");
    page.click("#edit-value");

    save(browser.evaluate("document.querySelector('#edit-text').value").replaceFirst("\"$", "!\""));

    browser.awaitText("#edited", "Changed");
    assertThat(client.get(key)).hasSize(257).startsWith(value);
    assertThat(client.ttl(key)).isPositive();
    undoEdit();
    assertThat(client.get(key)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "HSET k a 1 b 1; 1|7; 1",
        "RPUSH k 1 1; 1|7; 1",
        "ZADD k 1 a 2 b; 1|7; 1",
        "JSON.SET k $ {\"a\":1,\"b\":1}; { 2 members }|1|7; { 1 member }|1"
      })
  void elementIsEditedAndDeleted(String create, String edited, String rest) {
    run(create);
    load("key=k");

    page.click("#rows tr:last-child .edit");
    save("7");
    page.awaitTexts("#rows td", edited);
    page.click("#rows tr:last-child .edit");
    page.click("#edit-remove");
    page.awaitTexts("#rows td", rest);

    undoEdit();
    page.awaitTexts("#rows td", edited);
  }

  @Test
  void bareWordInADocumentIsExplained() {
    run("JSON.SET k $ {\"isPaid\":false}");
    load("key=k");
    page.click("#rows tr:last-child .edit");

    save("paid");

    browser.awaitText("#edit-error", "Put a string in double quotes");
  }

  @Test
  void expiryIsEditedAndADeletedKeyComesBack() {
    run("SET k v");
    load("key=k");
    page.click("#edit-expiry");
    save("0");
    browser.awaitText("#edit-error", "above 0");
    save("2h30m");
    browser.awaitText("#sides", "TTL 2 h");
    // The redraw after the refused TTL may show the new one, but still with the old revision.
    String shown = "Number(document.querySelector('#first-revision').textContent.slice(1))";
    browser.await(shown + " >= " + lastRevisionOf("k"));

    page.click("#delete-key");
    page.click("#edit-remove");
    browser.awaitText("#sides", "does not exist");
    undoEdit();

    assertThat(client.ttl("k")).isPositive();
  }

  @Test
  void userWithoutTheRightCannotEdit() {
    run("ACL SETUSER clerk reset on >pw ~* +@all", "HSET user plan free");
    load("");
    browser.enter("#line", "AUTH clerk pw");
    page.awaitTexts("#reply", "OK");
    page.click("#keys button");
    page.click("#rows .edit");
    run("ACL SETUSER clerk -@write");

    save("pro");

    browser.awaitText("#edit-error", "NOPERM");
    load("key=user");
    page.awaitTexts("#rows td", "free");
    page.awaitCount(
        "#rows .edit, :is(#edit-value, #edit-expiry, #delete-key, #add-element, #add-key):not([hidden])",
        0);
  }

  @Test
  void aMegabyteIsEditedAndALargerValueSaysWhyNot() {
    String large = "\u6f22".repeat(349_000);
    client.set("k", large);
    client.set("larger", large + large);
    load("key=k");
    page.click("#edit-value");
    page.awaitCount("#edit[open]", 1);
    browser.evaluate("document.querySelector('#edit-text').value += '!'");
    page.click("#edit-save");
    browser.awaitText("#edited", "Changed");
    assertThat(client.get("k").equals(large + "!")).isTrue();

    load("key=larger");
    browser.awaitText("#edit-limit", "at most 1 MB");
    page.awaitCount("#edit-value:disabled", 1);
  }

  @Test
  void enterSavesOneLine() {
    run("SET counter 1");
    load("key=counter");
    page.click("#edit-value");
    browser.enter("#edit-text", "42");

    browser.awaitText("#edited", "Changed");
    assertThat(client.incr("counter")).isEqualTo(43);
  }

  @Test
  void aBusyKeyIsDeletedAfterASecondQuestionAndComesBackWithItsLastValue() {
    run("HSET user visits 1");
    load("key=user");
    page.click("#delete-key");
    run("HSET user visits 2");
    page.click("#edit-remove");
    browser.awaitText("#edit-remove", "Delete anyway");
    run("HSET user visits 3");
    assertThat(client.exists("user")).isTrue();

    page.click("#edit-remove:enabled");
    browser.awaitText("#edited", "Deleted");
    undoEdit();

    assertThat(client.hget("user", "visits")).isEqualTo("3");
  }

  @ParameterizedTest
  @CsvSource({"scratch:1, +@all, history-exclude-pattern", "kept, -rewind, lack the right"})
  void aChangeThatCannotBeUndoneWarnsFirstAndOffersNoUndo(String key, String rule, String warning) {
    run("ACL SETUSER clerk reset on >pw ~* +@all +@history " + rule);
    run("CONFIG SET history-exclude-pattern scratch:*", "SET " + key + " v", "SET other 1");
    try {
      load("key=" + key);
      browser.enter("#line", "AUTH clerk pw");
      page.awaitTexts("#reply", "OK");
      load("key=" + key);
      page.click("#delete-key");
      browser.awaitText("#edit-warning", warning);
      page.click("#edit-remove");
      browser.awaitText("#edited", "Deleted");
      page.awaitCount("#edit-undo[hidden]", 1);
    } finally {
      run("CONFIG SET history-exclude-pattern ");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "hash, a, b, HLEN k",
    "set, , , SCARD k",
    "zset, a, b, ZCARD k",
    "list, , , LLEN k",
    "stream, a, b, XLEN k"
  })
  void aKeyAndThenAnElementAreAdded(
      String type, @Nullable String first, @Nullable String second, String size) {
    load("");
    page.click("#add-key");
    page.choose("#edit-type", type);
    browser.write("#edit-key", "k");
    add(first, "1");
    browser.awaitText("#edited", "Added k");
    page.click("#add-element");
    add(second, "2");
    browser.awaitText("#edited", "Added to k");
    assertThat(reply(size)).isEqualTo(2L);

    undoEdit();
    assertThat(reply(size)).isEqualTo(1L);
  }

  @Test
  void aNewKeyReplacesNoneAndAMemberIsRenamed() {
    run("SADD k old", "EXPIRE k 9000");
    load("key=k");
    page.click("#add-key");
    browser.write("#edit-key", "k");
    save("value");
    browser.awaitText("#edit-error", "exists already");
    page.click("#edit-cancel");

    load("key=k");
    page.click("#rows .edit");
    save("new");
    browser.awaitText("#edited", "Changed");
    assertThat(client.smembers("k")).containsExactly("new");
    assertThat(client.ttl("k")).isPositive();
  }

  private void add(@Nullable String name, String text) {
    if (name != null) {
      browser.write("#edit-name", name);
    }
    save(text);
  }

  private void save(String text) {
    page.awaitCount("#edit[open]", 1);
    browser.write("#edit-text", text);
    page.click("#edit-save");
  }

  private void undoEdit() {
    page.click("#edit-undo");
    browser.awaitText("#edited", "has its old value again");
  }
}
