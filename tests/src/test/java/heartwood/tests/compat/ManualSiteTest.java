package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.spec.CommandFile;
import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.json.JSONArray;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual's site strictly, and searches and measures it in Chromium. */
@Tag("slow")
@Tag("long")
class ManualSiteTest {
  private static final Map<String, String> TYPES =
      Map.of("html", "text/html", "js", "text/javascript", "css", "text/css");

  /**
   * Types each query. Yields for each the first result's page, and the text of the row or heading
   * that it leads to.
   */
  private static final String SEARCH =
      """
      async queries => {
        const input = document.getElementById('mkdocs-search-query');
        const results = document.getElementById('mkdocs-search-results');
        const pages = new Map();
        const found = [];
        for (const query of queries) {
          await new Promise((resolve, reject) => {
            searchWorker.addEventListener('message', resolve, { once: true });
            searchWorker.onerror = error => reject(query + ': ' + error.message);
            input.value = query;
            input.dispatchEvent(new Event('keyup'));
          });
          const link = results.querySelector('a');
          if (link && !pages.has(link.pathname)) {
            const html = await (await fetch(link.pathname)).text();
            pages.set(link.pathname, new DOMParser().parseFromString(html, 'text/html'));
          }
          const entry = link && pages.get(link.pathname).getElementById(link.hash.slice(1));
          found.push(link ? link.pathname + ' ' + entry?.textContent.trim().replace(/\\s+/g, ' ') : '');
        }
        return found;
      }""";

  private static HttpServer server;
  private static Browser browser;
  private static Path site;

  @BeforeAll
  static void build(@TempDir Path folder) throws Exception {
    Installed.require("mkdocs");
    site = folder;
    ProcessRun.of("../tools/site/build", site.toString()).requireSuccess();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", ManualSiteTest::serve);
    server.start();
    browser = Browser.open("about:blank");
  }

  @AfterEach
  void nothingHasThrownOrUsedTheNetwork() {
    try {
      assertThat(browser.errors()).isEmpty();
    } finally {
      browser.errors().clear();
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.stop(0);
    }
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void everyCommandLeadsToItsEntry() {
    requireEntries(
        "(heartwood-)?commands",
        CommandTable.GROUPS.stream()
            .flatMap(group -> CommandFile.read(group).stream())
            .map(command -> command.name().replace('|', ' ').toUpperCase(Locale.ROOT)));
  }

  @Test
  void everyDirectiveAndMetricLeadsToItsEntry() throws IOException {
    requireEntries("configuration", Directives.all().stream().map(Directive::name));
    requireEntries("metrics", matches("reference/metrics.md", "(?<=\\| `)\\w+"));
  }

  @Test
  void everySubcommandAndFlagLeadsToItsEntry() throws IOException {
    requireEntries(
        "command-line",
        matches(
            "reference/command-line.md",
            "(?<=### )heartwood.*|(?<=\n\\| `(-\\w, )?)--?\\w[\\w-]*"));
  }

  @Test
  void errorsLeadToTheirEntries() {
    requireEntries("errors", Stream.of("MOVED", "CROSSSLOT", "UNCERTAIN", "COMPACTED"));
  }

  @Test
  void otherSpellingsLeadToTheSameEntry() {
    assertThat(
            search(
                List.of(
                    "at",
                    "MOVED 3999 127.0.0.1:7002",
                    "cluster kill",
                    "--proxy-port",
                    "HEARTWOOD_PROXY_PORT")))
        .isEqualTo(
            search(List.of("AT", "MOVED", "heartwood cluster kill", "proxy-port", "proxy-port")))
        .doesNotContain("");
  }

  @Test
  void wordsFindTheirPages() {
    Map.of(
            "lost password",
            "/docs/operate/passwords.html#a-lost-password",
            "zones",
            "/docs/operate/zones.html")
        .forEach(
            (query, page) -> {
              openSearch(query);
              assertThat(
                      browser.evaluate(
                          "[...document.querySelectorAll('#mkdocs-search-results a')].slice(0, 3)"))
                  .as("the first three results for " + query)
                  .contains(page);
            });
  }

  @Test
  void punctuationIsNoQuerySyntax() {
    List<String> found =
        search(
            List.of("user:1", "user:*", "a^", "b~c", "--", "+ ", "  ", "**", "\\(", "__proto__"));

    assertThat(site.resolve(found.get(0).substring(1, found.get(0).indexOf(' '))))
        .content()
        .contains("user:1");
  }

  @Test
  void noPageIsWiderThanAPhone() throws IOException {
    browser.emulate(390, 800, "light");
    try (Stream<Path> files = Files.walk(site)) {
      assertThat(
              files
                  .map(file -> site.relativize(file).toString())
                  .filter(name -> name.endsWith(".html")))
          .filteredOn(page -> measure(page, "document.documentElement.scrollWidth") > 390)
          .isEmpty();
    }
  }

  @Test
  void descriptionsGetMostOfATable() {
    String percent =
        "(row => 100 * row.lastElementChild.offsetWidth / row.offsetWidth)([...document.querySelectorAll('[role=main] tr')].pop())";
    for (int width : List.of(390, 1366)) {
      browser.emulate(width, 800, "light");
      for (String page : List.of("command-line", "configuration", "metrics")) {
        assertThat(measure("docs/reference/" + page + ".html", percent))
            .as("%s at %d", page, width)
            .isBetween(50.0, 100.0);
      }
    }
  }

  /** Each name finds first a row or heading of these pages that begins with the name. */
  private static void requireEntries(String pages, Stream<String> names) {
    List<String> queries = names.distinct().toList();
    assertThat(queries).isNotEmpty();
    List<String> found = search(queries);
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < queries.size(); i++) {
      String name = Pattern.quote(queries.get(i));
      if (!found
          .get(i)
          .matches("/docs/reference/" + pages + "\\.html (-\\S+, )*" + name + "(?![\\w-]).*")) {
        wrong.add(queries.get(i) + " leads to " + found.get(i));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static Stream<String> matches(String page, String regex) throws IOException {
    String text = Files.readString(DocPages.root().resolve("docs").resolve(page));
    return Pattern.compile(regex).matcher(text).results().map(MatchResult::group);
  }

  private static List<String> search(List<String> queries) {
    openSearch("zones");
    browser.evaluate(
        "(%s)(%s).then(found => found.join('\\n'), String).then(text => window.found = text)"
            .formatted(SEARCH, new JSONArray(queries)));
    browser.await("'found' in window");
    List<String> found = List.of(browser.evaluate("found").split("\n", -1));
    assertThat(found).hasSameSizeAs(queries);
    return found;
  }

  private static void openSearch(String query) {
    load("index.html?q=" + query.replace(' ', '+'));
    browser.await("!!document.querySelector('#mkdocs-search-results a')");
  }

  private static double measure(String page, String expression) {
    load(page);
    return Double.parseDouble(browser.evaluate(expression));
  }

  private static void load(String page) {
    browser.load("http://127.0.0.1:" + server.getAddress().getPort() + "/" + page);
    browser.await("location.protocol === 'http:' && document.readyState === 'complete'");
  }

  /** The content policy turns a request to any other host into an error of the page. */
  private static void serve(HttpExchange request) throws IOException {
    try (request) {
      String name = request.getRequestURI().getPath();
      Path file = site.resolve(name.substring(1)).normalize();
      if (!file.startsWith(site) || !Files.isRegularFile(file)) {
        request.sendResponseHeaders(404, -1);
        return;
      }
      String ending = name.substring(name.lastIndexOf('.') + 1);
      request
          .getResponseHeaders()
          .set("Content-Type", TYPES.getOrDefault(ending, "application/octet-stream"));
      request
          .getResponseHeaders()
          .set("Content-Security-Policy", "default-src 'self' 'unsafe-inline' data:");
      request.sendResponseHeaders(200, 0);
      Files.copy(file, request.getResponseBody());
    }
  }
}
