package heartwood.tests.compat;

import heartwood.testsupport.Await;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.json.JSONObject;

/** The data browser in a {@link Browser}. Confined to one thread. */
final class DataPage {

  private final Browser browser;
  private int loadCount;

  DataPage(Browser browser) {
    this.browser = browser;
  }

  /**
   * Loads the page from a node, and waits until it knows the members and the moments.
   *
   * @param fragment the part of the address after the #
   */
  void load(int adminPort, String fragment) {
    browser.evaluate("window.isOld = true");
    // Without a new query, the browser would only change the fragment.
    browser.navigate(
        "http://127.0.0.1:" + adminPort + "/data.html?" + ++loadCount + "#" + fragment);
    Await.until("a new page", () -> browser.evaluate("window.isOld").equals("undefined"));
    browser.awaitText("#home", "read from");
    browser.awaitText("#first-revision", "@");
  }

  /** Clicks an element once it is there and visible. */
  void click(String selector) {
    String script = "(e => e?.checkVisibility() && !e.click())(" + element(selector) + ")";
    Await.until("a click on " + selector, () -> browser.evaluate(script).equals("true"));
  }

  /** Sets a slider or a selection. */
  void choose(String selector, String value) {
    browser.evaluate(
        "(e => { e.value = '%s'; ['input', 'change'].forEach(name => e.dispatchEvent(new Event(name, { bubbles: true }))); })(%s)"
            .formatted(value, element(selector)));
  }

  private static String element(String selector) {
    return "document.querySelector(" + JSONObject.quote(selector) + ")";
  }

  /** The texts of all elements that a selector finds, divided by bars. */
  String texts(String selector) {
    return browser.evaluate(
        "[...document.querySelectorAll(%s)].map(e => e.textContent).join('|')"
            .formatted(JSONObject.quote(selector)));
  }

  void awaitTexts(String selector, String expected) {
    await(selector + " has " + expected, () -> texts(selector), expected::equals);
  }

  void awaitCount(String selector, int expected) {
    String script = "document.querySelectorAll(" + JSONObject.quote(selector) + ").length";
    await(expected + " of " + selector, () -> browser.evaluate(script), ("" + expected)::equals);
  }

  private static void await(String what, Supplier<String> found, Predicate<String> isExpected) {
    Await.until(() -> what + ", but: " + found.get(), () -> isExpected.test(found.get()));
  }

  /** From now on, requests whose form matches wait in the browser until {@link #release}. */
  void hold(String formPattern) {
    browser.evaluate(
        """
        (send => {
          const gate = new Promise(resolve => { window.release = resolve; });
          Object.assign(window, { heldCount: 0, returnedCount: 0 });
          window.fetch = async (url, options) => {
            if (!new RegExp(%s).test(options.body)) {
              return send(url, options);
            }
            heldCount++;
            await gate;
            const response = await send(url, options);
            const text = await response.text();
            setTimeout(() => returnedCount++); // The page has used the reply by then.
            return { ok: response.ok, status: response.status, text: async () => text };
          };
        })(window.fetch)
        """
            .formatted(JSONObject.quote(formPattern)));
  }

  boolean isHolding() {
    return browser.evaluate("heldCount > 0").equals("true");
  }

  void release() {
    browser.evaluate("release()");
  }

  /** Waits until the page has the replies to the held requests, and to those that followed them. */
  void awaitHeldReplies() {
    await("all replies", () -> browser.evaluate("heldCount - returnedCount"), "0"::equals);
  }
}
