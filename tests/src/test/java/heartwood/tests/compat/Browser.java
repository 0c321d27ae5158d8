package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;

import heartwood.testsupport.Await;
import heartwood.testsupport.ChromiumTab;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.json.JSONArray;
import org.json.JSONObject;

/**
 * What a person does in a {@link ChromiumTab}. Tests with different browsers can run side by side.
 * Confined to one thread.
 */
final class Browser implements AutoCloseable {
  /** All tabs share the clipboard. */
  private static final Object CLIPBOARD = new Object();

  /** A page gets five frames a second. Sixty would nearly double the dashboard's CPU time. */
  private static final String FEW_FRAMES =
      "window.requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 200)";

  /** Chromium holds the responses with these files until {@link #allowCaching} has run. */
  private static final List<String> CACHED_FILES = List.of("*.js", "*.css");

  private final ChromiumTab tab;

  /** The thread that reads Chromium's events adds to it. */
  private final List<String> errors = new CopyOnWriteArrayList<>();

  private Browser(ChromiumTab tab) {
    this.tab = tab;
  }

  /** Opens a page. Skips the test where there is no Chromium; on CI that is a failure. */
  static Browser open(String url) {
    Browser browser = new Browser(ChromiumTab.open());
    browser.tab.listen(browser::note);
    browser.ask("Runtime.enable", new JSONObject());
    browser.ask("Log.enable", new JSONObject());
    browser.runInEachPage(FEW_FRAMES);
    browser.intercept();
    browser.navigate(url);
    return browser;
  }

  void navigate(String url) {
    tab.navigate(url);
  }

  /** Accepts the certificates of the test's own CA, and so any other. */
  void trustCertificates() {
    ask("Security.setIgnoreCertificateErrors", new JSONObject().put("ignore", true));
  }

  /** From now on, requests to these addresses fail. A star stands for any text. */
  void block(String... patterns) {
    ask("Network.enable", new JSONObject());
    ask("Network.setBlockedURLs", new JSONObject().put("urls", List.of(patterns)));
  }

  /** From now on, new requests to these addresses get no answer. A star stands for any text. */
  void hang(String pattern) {
    intercept(new JSONObject().put("urlPattern", pattern));
  }

  void endHang() {
    ask("Fetch.disable", new JSONObject());
    intercept();
  }

  private void intercept(JSONObject... otherPatterns) {
    List<JSONObject> patterns = new ArrayList<>(List.of(otherPatterns));
    for (String files : CACHED_FILES) {
      patterns.add(new JSONObject().put("urlPattern", files).put("requestStage", "Response"));
    }
    ask("Fetch.enable", new JSONObject().put("patterns", patterns));
  }

  /** Loads an address again or for the first time, and waits until the old page is gone. */
  void load(String url) {
    // A page whose login has just ended loads another one, which may cancel this navigation.
    Await.until(
        "an empty page",
        BOUND,
        () -> {
          navigate("about:blank");
          return evaluate("location.href").equals("about:blank");
        });
    navigate(url);
  }

  /** Sets the size of the window and the system's theme. */
  void emulate(int width, int height, String theme) {
    tab.resize(width, height);
    JSONObject scheme = new JSONObject().put("name", "prefers-color-scheme").put("value", theme);
    ask("Emulation.setEmulatedMedia", new JSONObject().put("features", List.of(scheme)));
  }

  /** Gives the window its own size again. */
  void endEmulation() {
    ask("Emulation.clearDeviceMetricsOverride", new JSONObject());
  }

  /** The window as a PNG file. */
  byte[] screenshot() {
    return Base64.getDecoder()
        .decode(ask("Page.captureScreenshot", new JSONObject()).getString("data"));
  }

  /** The whole page as a PNG file. The dashboard draws itself at least once a second. */
  byte[] screenshotOfPage(int width, String theme) {
    emulate(width, 768, theme);
    evaluate("(window.isDrawn = false, setTimeout(() => { isDrawn = true; }, 1400))");
    await("isDrawn");
    emulate(width, Integer.parseInt(evaluate("document.documentElement.scrollHeight")), theme);
    return screenshot();
  }

  /** Drags the mouse along an element, between two shares of its width. */
  void drag(String selector, double from, double to) {
    String element = "document.querySelector('" + selector + "')";
    evaluate(element + ".scrollIntoView({ block: 'center' })");
    JSONObject box =
        new JSONObject(evaluate("JSON.stringify(" + element + ".getBoundingClientRect())"));
    for (String type : List.of("mousePressed", "mouseMoved", "mouseReleased")) {
      double x =
          box.getDouble("x") + box.getDouble("width") * (type.equals("mousePressed") ? from : to);
      JSONObject event = new JSONObject().put("type", type).put("button", "left");
      ask("Input.dispatchMouseEvent", event.put("x", x).put("y", box.getDouble("y")));
    }
  }

  /** Replaces the text of an input as a person does, and presses Enter. */
  void enter(String selector, String text) {
    write(selector, text);
    pressEnter();
  }

  /** Replaces the text of an input as a person does. */
  void write(String selector, String text) {
    evaluate("(e => { e.focus(); e.select(); })(document.querySelector('" + selector + "'))");
    ask("Input.insertText", new JSONObject().put("text", text));
  }

  /** Replaces the text of an input through the clipboard. */
  void paste(String selector, String text) {
    evaluate(
        """
        (window.copied = Object.assign(document.createElement('textarea'), { value: %s }),
          (document.querySelector('dialog[open]') ?? document.body).append(copied), copied.focus(), copied.select())
        """
            .formatted(JSONObject.quote(text)));
    synchronized (CLIPBOARD) {
      pressShortcut("copy");
      evaluate("copied.remove()");
      evaluate("(e => { e.focus(); e.select(); })(document.querySelector('" + selector + "'))");
      pressShortcut("paste");
    }
  }

  private void pressShortcut(String command) {
    JSONObject key = new JSONObject().put("type", "keyDown").put("commands", List.of(command));
    ask("Input.dispatchKeyEvent", key);
  }

  /** Runs a script in each page that is loaded from now on, before the page's own. */
  void runInEachPage(String script) {
    ask("Page.enable", new JSONObject());
    ask("Page.addScriptToEvaluateOnNewDocument", new JSONObject().put("source", script));
  }

  /** Presses a key that writes no text, such as ArrowUp. */
  void press(String key) {
    ask("Input.dispatchKeyEvent", new JSONObject().put("type", "keyDown").put("key", key));
    ask("Input.dispatchKeyEvent", new JSONObject().put("type", "keyUp").put("key", key));
  }

  /** Types key by key, so that the page's shortcuts see each character. */
  void type(String text) {
    for (String each : text.chars().mapToObj(Character::toString).toList()) {
      JSONObject key = new JSONObject().put("key", each);
      ask("Input.dispatchKeyEvent", key.put("type", "keyDown").put("text", each));
      key.remove("text");
      ask("Input.dispatchKeyEvent", key.put("type", "keyUp"));
    }
  }

  /** Presses Enter in the element that has the focus. */
  void pressEnter() {
    JSONObject enter =
        new JSONObject().put("key", "Enter").put("code", "Enter").put("windowsVirtualKeyCode", 13);
    ask("Input.dispatchKeyEvent", enter.put("type", "keyDown").put("text", "\r"));
    enter.remove("text");
    ask("Input.dispatchKeyEvent", enter.put("type", "keyUp"));
  }

  void click(String selector) {
    evaluate("document.querySelector('" + selector + "').click()");
  }

  /** Runs a script in the page, whatever its content policy. */
  void run(String script) {
    ask("Runtime.evaluate", new JSONObject().put("expression", script));
  }

  /** What an expression in the page's JavaScript yields, as text. */
  String evaluate(String expression) {
    return tab.evaluate(expression);
  }

  /** The text of the first element that a CSS selector finds; empty if there is none. */
  String text(String selector) {
    return evaluate("document.querySelector('" + selector + "')?.textContent ?? ''");
  }

  /** Waits until the text of an element contains the given text. */
  void awaitText(String selector, String text) {
    Await.until(
        () -> selector + " says '" + text + "', but: " + text(selector),
        BOUND,
        () -> text(selector).contains(text));
  }

  /** Waits until an expression in the page's JavaScript is true. */
  void await(String condition) {
    Await.until(condition, BOUND, () -> evaluate(condition).equals("true"));
  }

  /** What the page's scripts threw, and what the browser refused to load or run. */
  List<String> errors() {
    evaluate("''"); // Everything that was told before the answer has been read then.
    return errors;
  }

  private JSONObject ask(String method, JSONObject parameters) {
    return tab.ask(method, parameters);
  }

  private void note(JSONObject event) {
    String kind = event.optString("method");
    if (kind.equals("Runtime.exceptionThrown")) {
      errors.add(event.getJSONObject("params").toString());
    } else if (kind.equals("Fetch.requestPaused")) {
      resume(event.getJSONObject("params"));
    } else if (kind.equals("Log.entryAdded")) {
      JSONObject entry = event.getJSONObject("params").getJSONObject("entry");
      // A node that was killed does not answer, which is no error of the page.
      if (entry.getString("level").equals("error")
          && !entry.getString("source").equals("network")) {
        errors.add(entry.toString());
      }
    }
  }

  /** Passes a response on. A request that has none yet is one that must {@link #hang}. */
  private void resume(JSONObject paused) {
    JSONObject request = new JSONObject().put("requestId", paused.get("requestId"));
    if (paused.optInt("responseStatusCode") == 200) {
      JSONArray headers = allowCaching(paused.getJSONArray("responseHeaders"));
      tab.send(
          "Fetch.continueResponse",
          request.put("responseCode", 200).put("responseHeaders", headers));
    } else if (paused.has("responseStatusCode") || paused.has("responseErrorReason")) {
      tab.send("Fetch.continueRequest", request);
    }
  }

  /**
   * A node makes the browser ask at each load whether each of some 70 files has changed, which is
   * almost half of the load's CPU time. No test changes them, so a tab asks only once.
   */
  private static JSONArray allowCaching(JSONArray headers) {
    for (int i = 0; i < headers.length(); i++) {
      JSONObject header = headers.getJSONObject(i);
      if (header.getString("name").equalsIgnoreCase("Cache-Control")) {
        header.put("value", "max-age=3600");
      }
    }
    return headers;
  }

  @Override
  public void close() {
    tab.close();
  }
}
