package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;

import heartwood.testsupport.Await;
import heartwood.testsupport.ChromiumProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.json.JSONArray;
import org.json.JSONObject;

/**
 * A headless Chromium with one page. Confined to one thread.
 *
 * <p>It is steered over its DevTools protocol: JSON messages, each ended by a zero byte, over a
 * pair of pipes.
 */
final class Browser implements AutoCloseable {

  private final ChromiumProcess process;
  private final InputStream in;
  private final OutputStream out;
  private final String session;
  private final List<String> errors = new ArrayList<>();
  private int lastId;

  private Browser(ChromiumProcess process) {
    this.process = process;
    this.in = process.input();
    this.out = process.output();
    session =
        send(
                "Target.attachToTarget",
                new JSONObject().put("targetId", findPage()).put("flatten", true))
            .getString("sessionId");
    ask("Runtime.enable", new JSONObject());
    ask("Log.enable", new JSONObject());
  }

  /** Opens a page. Skips the test where there is no Chromium; on CI that is a failure. */
  static Browser open(String url) {
    Browser browser = new Browser(ChromiumProcess.withDevTools());
    browser.navigate(url);
    return browser;
  }

  void navigate(String url) {
    ask("Page.navigate", new JSONObject().put("url", url));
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
    JSONObject matching = new JSONObject().put("urlPattern", pattern);
    ask("Fetch.enable", new JSONObject().put("patterns", List.of(matching)));
  }

  void endHang() {
    ask("Fetch.disable", new JSONObject());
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
    ask(
        "Emulation.setDeviceMetricsOverride",
        new JSONObject()
            .put("width", width)
            .put("height", height)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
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
    evaluate("(window.isDrawn = false, setTimeout(() => { isDrawn = true; }, 1200))");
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

  /** Installed extensions have targets too, and Chromium lists them in any order. */
  private String findPage() {
    JSONArray targets = send("Target.getTargets", new JSONObject()).getJSONArray("targetInfos");
    for (int i = 0; i < targets.length(); i++) {
      if (targets.getJSONObject(i).getString("type").equals("page")) {
        return targets.getJSONObject(i).getString("targetId");
      }
    }
    throw new AssertionError("Chromium has no page: " + targets);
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
    pressShortcut("copy");
    evaluate("copied.remove()");
    evaluate("(e => { e.focus(); e.select(); })(document.querySelector('" + selector + "'))");
    pressShortcut("paste");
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
    JSONObject answer =
        ask(
            "Runtime.evaluate",
            new JSONObject()
                .put("expression", "String(" + expression + ")")
                .put("returnByValue", true));
    return answer.getJSONObject("result").optString("value");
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
    return request(new JSONObject().put("sessionId", session), method, parameters);
  }

  private JSONObject send(String method, JSONObject parameters) {
    return request(new JSONObject(), method, parameters);
  }

  private JSONObject request(JSONObject request, String method, JSONObject parameters) {
    int id = ++lastId;
    request.put("id", id).put("method", method).put("params", parameters);
    try {
      out.write((request + "\0").getBytes(StandardCharsets.UTF_8));
      out.flush();
      for (; ; ) {
        JSONObject message = read();
        if (message.optInt("id") == id) {
          if (message.has("error")) {
            // A page that loads another one drops the requests that it has not answered yet.
            if (message.getJSONObject("error").toString().contains("target navigated")) {
              return request(request, method, parameters);
            }
            throw new AssertionError(method + ": " + message.getJSONObject("error"));
          }
          return message.getJSONObject("result");
        }
        note(message);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JSONObject read() throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (int next = in.read(); next != 0; next = in.read()) {
      if (next < 0) {
        throw new IOException("Chromium has ended");
      }
      text.write(next);
    }
    return new JSONObject(text.toString(StandardCharsets.UTF_8));
  }

  private void note(JSONObject event) {
    String kind = event.optString("method");
    if (kind.equals("Runtime.exceptionThrown")) {
      errors.add(event.getJSONObject("params").toString());
    } else if (kind.equals("Log.entryAdded")) {
      JSONObject entry = event.getJSONObject("params").getJSONObject("entry");
      // A node that was killed does not answer, which is no error of the page.
      if (entry.getString("level").equals("error")
          && !entry.getString("source").equals("network")) {
        errors.add(entry.toString());
      }
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
