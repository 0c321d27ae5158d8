package heartwood.testsupport;

import java.util.function.Consumer;
import org.json.JSONObject;

/**
 * A tab of the JVM's shared Chromium. Confined to one thread.
 *
 * <p>Each tab has a browser context of its own, like a private window: its own cookies, storage,
 * cache, connections, downloads and permissions. Only the clipboard is common to all tabs.
 */
public final class ChromiumTab implements AutoCloseable {
  private final String context;
  private final String session;

  private ChromiumTab(String context, String session) {
    this.context = context;
    this.session = session;
  }

  /** Opens an empty tab. Skips the test where there is no Chromium; on CI that is a failure. */
  public static ChromiumTab open() {
    Installed.require("chromium");
    String context =
        askBrowser("Target.createBrowserContext", new JSONObject()).getString("browserContextId");
    JSONObject page = new JSONObject().put("url", "about:blank").put("browserContextId", context);
    JSONObject target = askBrowser("Target.createTarget", page).put("flatten", true);
    String session = askBrowser("Target.attachToTarget", target).getString("sessionId");
    ChromiumTab tab = new ChromiumTab(context, session);
    // Otherwise the next test's window would take the focus from this one.
    tab.ask("Emulation.setFocusEmulationEnabled", new JSONObject().put("enabled", true));
    return tab;
  }

  /** The listener gets each event on another thread, before any later answer is returned. */
  public void listen(Consumer<JSONObject> listener) {
    ChromiumProcess.SHARED.listen(session, listener);
  }

  public void navigate(String url) {
    ask("Page.navigate", new JSONObject().put("url", url));
  }

  /** Sets the size of the window, in CSS pixels. */
  public void resize(int width, int height) {
    ask(
        "Emulation.setDeviceMetricsOverride",
        new JSONObject()
            .put("width", width)
            .put("height", height)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
  }

  /** What an expression in the page's JavaScript yields, as text; empty if it throws. */
  public String evaluate(String expression) {
    JSONObject call =
        new JSONObject().put("expression", "String(" + expression + ")").put("returnByValue", true);
    return ask("Runtime.evaluate", call).getJSONObject("result").optString("value");
  }

  /** Calls a method of the DevTools protocol in this tab, and returns its result. */
  public JSONObject ask(String method, JSONObject parameters) {
    return call(new JSONObject().put("sessionId", session), method, parameters);
  }

  /** Like {@link #ask}, but does not wait for the result, so a listener may call it. */
  public void send(String method, JSONObject parameters) {
    ChromiumProcess.SHARED.send(
        new JSONObject().put("sessionId", session).put("method", method).put("params", parameters));
  }

  private static JSONObject askBrowser(String method, JSONObject parameters) {
    return call(new JSONObject(), method, parameters);
  }

  private static JSONObject call(JSONObject request, String method, JSONObject parameters) {
    JSONObject answer =
        ChromiumProcess.SHARED.exchange(request.put("method", method).put("params", parameters));
    if (!answer.has("error")) {
      return answer.getJSONObject("result");
    }
    // A page that loads another one drops the requests that it has not answered yet.
    if (answer.get("error").toString().contains("target navigated")) {
      return call(request, method, parameters);
    }
    throw new AssertionError(method + ": " + answer.get("error"));
  }

  @Override
  public void close() {
    ChromiumProcess.SHARED.endListening(session);
    askBrowser("Target.disposeBrowserContext", new JSONObject().put("browserContextId", context));
  }
}
