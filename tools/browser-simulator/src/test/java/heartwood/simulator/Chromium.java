package heartwood.simulator;

import heartwood.testsupport.Await;
import heartwood.testsupport.ChromiumTab;
import heartwood.testsupport.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Opens one page from disk in a new tab, in a window of 1440 × 900. Stateless. */
final class Chromium {
  private static final Path PRODUCT = Path.of("target/classes/heartwood/simulator");

  private static final String LISTENER =
      """
          <pre id="said"></pre>
          <script nonce="test">
          const tell = line => document.getElementById('said').append(line + '\\n');
          addEventListener('error', event => tell('error: ' + event.message));
          addEventListener('securitypolicyviolation', event => tell('refused: ' + event.blockedURI));
          let nextFrame;
          let frameMillis = 0;
          window.requestAnimationFrame = draw => { nextFrame = draw; };
          function passFrames(count) {
            for (let left = count; left > 0; left--) {
              frameMillis = Math.max(frameMillis, performance.now()) + 50;
              nextFrame(frameMillis);
            }
          }
          </script>
          """;

  private Chromium() {}

  /**
   * Runs a script after files of the product, and returns the lines that it passes to {@code tell}.
   */
  static List<String> run(String script, String... files) throws Exception {
    StringBuilder page = new StringBuilder("<!doctype html><head></head><body>");
    page.append(LISTENER).append("<script>window.exports = {};</script>\n");
    for (String file : files) {
      page.append("<script src=\"").append(file).append("\"></script>\n");
    }
    return open(page + "<script>" + script + "</script></body>", "");
  }

  /**
   * Opens the product's page, runs a script when it has loaded, and returns the lines that the
   * script passes to {@code tell}. What the admin port's content policy forbids is a line too. The
   * page draws a frame only when the script calls {@code passFrames}.
   *
   * @param fragment what follows the # of the address
   */
  static List<String> runInPage(String script, String fragment) throws Exception {
    String policy =
        "<meta http-equiv=\"Content-Security-Policy\""
            + " content=\"default-src file:; script-src file: 'nonce-test'\">";
    String last =
        "<script nonce=\"test\">addEventListener('load', () => {" + script + "});</script></body>";
    return open(
        Files.readString(PRODUCT.resolve("index.html"))
            .replace("<head>", "<head>" + policy)
            .replace("<body>", "<body>" + LISTENER)
            .replace("</body>", last),
        fragment);
  }

  private static List<String> open(String page, String fragment) throws Exception {
    try (ScratchDirectory directory = ScratchDirectory.create("heartwood-simulator");
        ChromiumTab tab = ChromiumTab.open()) {
      Path file = directory.path().resolve("page.html");
      String head = "<head><meta charset=\"utf-8\"><base href=\"" + PRODUCT.toUri() + "\">";
      Files.writeString(file, page.replace("<head>", head));
      tab.resize(1440, 900);
      tab.navigate(file.toUri() + "#" + fragment);
      String isLoaded = "location.protocol === 'file:' && performance.timing.loadEventEnd > 0";
      Await.until("all scripts have run", () -> tab.evaluate(isLoaded).equals("true"));
      return tab.evaluate("document.getElementById('said').textContent").strip().lines().toList();
    }
  }
}
