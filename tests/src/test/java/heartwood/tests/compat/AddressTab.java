package heartwood.tests.compat;

import heartwood.testsupport.Await;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A tab that shares no storage with others, for a node that needs a login. Confined to one thread.
 */
final class AddressTab implements AutoCloseable {
  static final String USER = "ada";
  static final String PASSWORD = "lovelace";

  /** Counts the requests for data, from their start until the page has had their replies. */
  private static final String COUNT_REQUESTS =
      """
      (send => {
        Object.assign(window, { begunCount: 0, endedCount: 0 });
        window.fetch = async (url, options) => {
          if (options?.method !== 'POST') {
            return send(url, options);
          }
          begunCount++;
          try {
            const response = await send(url, options);
            await response.clone().text();
            return response;
          } finally {
            setTimeout(() => endedCount++);
          }
        };
      })(window.fetch)
      """;

  /**
   * What a person sees of the data browser: its text, what the fields hold, and what is marked. It
   * leaves out the time and the revision of "now", which a preview advances too.
   */
  private static final String DRAWING =
      """
      [...document.querySelectorAll('main, dialog[open], #line-node')].filter(part => part.checkVisibility()).flatMap(part => [
        part.innerText.replace(document.querySelector('#begin').innerText, '').replace(/(changed from .* to )[\\d: -]+/, '$1')
          .replace(/^(Data at|Compare with)\\s+@\\d+/gm, (line, label) => ([...part.querySelectorAll('label')].find(each => each.innerText === label).control.value === 'now' ? label : line)),
        ...[...part.querySelectorAll('input:not([type=range]), select')].filter(each => each.checkVisibility())
          .map(each => `${each.id}: ${each.type === 'checkbox' ? each.checked : each.value} ${each.disabled}`),
        ...[...part.querySelectorAll('[aria-pressed=true], [aria-current=true], [aria-sort]')].filter(each => each.checkVisibility())
          .map(each => `chosen: ${each.innerText} ${each.ariaSort}`),
        `marks: ${part.querySelectorAll('#marks .version').length} ${part.querySelectorAll('#writer-marks a').length}`
      ]).join('\\n')
      """;

  final Browser browser = Browser.open("about:blank");
  final DataPage page = new DataPage(browser);

  AddressTab() {
    browser.runInEachPage(COUNT_REQUESTS);
  }

  /** Opens an address with nothing stored, as a new tab does, and logs in. */
  void open(String address) {
    // A page that lost its login while it still ran would load itself again.
    browser.evaluate("addEventListener('pagehide', () => sessionStorage.clear())");
    browser.load(address);
    browser.await("document.querySelector('#login')?.open");
    browser.write("#login-user", USER);
    browser.enter("#login-password", PASSWORD);
    browser.awaitText("#who", "Logged in as " + USER);
  }

  String address() {
    return browser.evaluate("location.href");
  }

  void reload() {
    browser.evaluate("(window.isOld = true, location.reload())");
    browser.await("!window.isOld && document.readyState === 'complete'");
  }

  /** Goes back or forward, and waits until the browser is there. */
  void go(int steps) {
    int target = place() + steps;
    browser.evaluate("history.go(" + steps + ")");
    browser.await("navigation.currentEntry.index === " + target);
  }

  /** How many steps Back can go within the node's pages. */
  int place() {
    return Integer.parseInt(browser.evaluate("navigation.currentEntry.index"));
  }

  String valueOf(String selector) {
    return browser.evaluate("document.querySelector('" + selector + "').value");
  }

  /** What the data browser shows once it has stopped reading. */
  String drawing() {
    String idle =
        "begunCount > 0 && begunCount === endedCount"
            + " && ![...document.querySelectorAll('[aria-busy=true]')].some(e => e.checkVisibility())"
            + " ? begunCount + ' ' + "
            + DRAWING
            + " : ''";
    AtomicReference<String> last = new AtomicReference<>("");
    Await.until(
        "the page is idle",
        () -> {
          String now = browser.evaluate(idle);
          return last.getAndSet(now).equals(now) && !now.isEmpty();
        });
    return String.valueOf(last.get()).split(" ", 2)[1];
  }

  @Override
  public void close() {
    browser.close();
  }
}
