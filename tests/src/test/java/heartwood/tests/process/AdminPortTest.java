package heartwood.tests.process;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The admin port of a real node, asked over HTTP. */
@Tag("slow")
class AdminPortTest {
  private static final String TOKEN = "open-sesame";

  private final int port = FreePorts.find(1).get(0);

  @SuppressWarnings("NullAway.Init") // Each test starts it with flags of its own.
  private LocalCluster cluster;

  private void start(String... moreFlags) {
    String[] flags =
        Stream.concat(Stream.of("--admin-port", "" + port), Stream.of(moreFlags))
            .toArray(String[]::new);
    cluster = LocalCluster.of(1, flags);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void statusReportsRoleLogMembersAndHealth() throws Exception {
    start();
    cluster.call(1, "SET", "key", "value");

    JSONObject status = new JSONObject(get("/v1/status").body());

    assertThat(status.getString("node")).isEqualTo("n1");
    assertThat(status.getString("cluster")).isEqualTo("rig");
    assertThat(status.getJSONObject("raft").getString("role")).isEqualTo("leader");
    assertThat(status.getJSONObject("raft").getString("leader")).isEqualTo("n1");
    JSONObject log = status.getJSONObject("log");
    // The write follows the leader's first entry. An entry of the node's own may be on its way.
    assertThat(log.getLong("applied")).isBetween(2L, log.getLong("last"));
    JSONObject member = status.getJSONArray("members").getJSONObject(0);
    assertThat(member.getInt("adminPort")).isEqualTo(port);
    assertThat(status.getJSONObject("health").getString("title")).isEqualTo("Healthy. n1 leads.");
  }

  @Test
  @Tag("long")
  void eventsAndPeaksOutliveARestartWithoutKeysValuesOrSecrets() throws Exception {
    start("--slowlog-log-slower-than", "0");
    cluster.awaitVersion();
    try (RawConnection client = cluster.connect(1)) {
      for (String line :
          List.of(
              "SET marker marker",
              "GET marker",
              "marker",
              "AUTH marker",
              "EVAL return{err='marker'} 1 marker",
              "SCRIPT LOAD return'marker'",
              "ACL SETUSER ada on >marker ~marker",
              "CONFIG SET history-exclude-pattern marker:*",
              "CONFIG SET requirepass marker",
              "CONFIG SET requirepass ",
              "FLUSHALL",
              "TIMELINE PURGE marker")) {
        client.call(line.split(" ", -1));
      }
    }
    sampledWrites();

    cluster.stop(1);
    cluster.start(1);

    JSONObject days = new JSONObject(get("/v1/days").body());
    assertThat(days.get("events").toString())
        .contains("CONFIG SET requirepass")
        .containsOnlyOnce("flushed 1 key");
    for (String name : List.of("errors", "readP99Millis", "cpuPercent")) {
      int place = days.getJSONArray("series").toList().indexOf(name);
      assertThat(days.getJSONArray("minutes"))
          .as(name)
          .anyMatch(minute -> ((JSONObject) minute).getJSONArray("peaks").getDouble(place) > 0);
    }
    assertThat(cluster.directory(1).resolve("RECENT"))
        .content()
        .doesNotContainIgnoringCase("marker");
  }

  @Test
  @Tag("long")
  void loadCountsEachWriteOnce() {
    start();
    long before = sampledWrites();

    for (int i = 0; i < 20; i++) {
      cluster.call(1, "SET", "key", "value");
    }

    assertThat(sampledWrites() - before).isEqualTo(20);
  }

  /** Waits for a sample that began after this call, and returns the sum of all samples. */
  private long sampledWrites() {
    int count = writesBySecond().size();
    Await.until("two more samples", BOUND, () -> writesBySecond().size() >= count + 2);
    return writesBySecond().stream().mapToLong(writes -> ((Number) writes).longValue()).sum();
  }

  private List<Object> writesBySecond() {
    String past = get("/v1/past").body();
    return new JSONObject(past).getJSONArray("writes").toList();
  }

  @Test
  void eventStreamReportsEachWriteAndResumesAfterAPause() throws Exception {
    start();
    String id;
    try (Stream<String> lines = events("").body()) {
      Iterator<String> frames = lines.iterator();
      JSONObject state = next(frames, "state");
      long last = state.getJSONObject("log").getLong("last");

      cluster.call(1, "SET", "key", "value");

      // The log may also change for another reason first.
      while (nextWith(frames, "log").getJSONObject("log").optLong("last", last) <= last) {
        assertThat(frames).as("goes on until the write is told").hasNext();
      }
      id = lastId;
    }
    cluster.call(1, "SET", "key", "other");

    try (Stream<String> lines = events(id).body()) {
      assertThat(nextWith(lines.iterator(), "log").has("node")).isFalse(); // It is a change.
    }
  }

  private String lastId = "";

  private HttpResponse<Stream<String>> events(String lastEventId) throws Exception {
    HttpCall request = request("/v1/events");
    if (!lastEventId.isEmpty()) {
      request.headers("Last-Event-ID", lastEventId);
    }
    return request.stream(BodyHandlers.ofLines()).get();
  }

  /** The next frame that brings a member of the report. */
  private JSONObject nextWith(Iterator<String> lines, String member) {
    JSONObject frame = next(lines, "change");
    while (!frame.has(member)) {
      frame = next(lines, "change");
    }
    return frame;
  }

  private JSONObject next(Iterator<String> lines, String wanted) {
    String event = "";
    while (true) {
      String line = lines.next();
      if (line.startsWith("id: ")) {
        lastId = line.substring(4);
      } else if (line.startsWith("event: ")) {
        event = line.substring(7);
      } else if (line.startsWith("data: ") && event.equals(wanted)) {
        return new JSONObject(line.substring(6));
      }
    }
  }

  @Test
  void metricsAreInPrometheusFormat() throws Exception {
    start();
    cluster.call(1, "SET", "key", "value");

    HttpResponse<String> metrics = get("/metrics");

    assertThat(metrics.headers().firstValue("content-type").orElse(""))
        .startsWith("text/plain; version=0.0.4");
    assertThat(metrics.body().lines())
        .allMatch(line -> line.matches("# (HELP|TYPE) .+|[a-z_]+(\\{.+\\})? [-0-9.E]+"))
        .contains("heartwood_raft_role{role=\"leader\"} 1.0")
        .contains("heartwood_command_duration_seconds_count{cmd=\"set\"} 1");
  }

  @Test
  void nodeWithoutPeersIsLiveButNotReady() throws Exception {
    cluster = LocalCluster.firstOf(3, "--admin-port", "" + port);

    assertThat(get("/livez").statusCode()).isEqualTo(200);
    HttpResponse<String> ready = get("/readyz");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body()).contains("[-]leader failed: no leader is known", "[+]disk ok");
    assertThat(get("/readyz?exclude=leader").statusCode()).isEqualTo(200);
    JSONObject health = new JSONObject(get("/v1/status").body()).getJSONObject("health");
    assertThat(health.getString("state")).isEqualTo("waiting");
    assertThat(health.getString("advice")).startsWith("Start n2 and n3");
  }

  @Test
  void readinessProbeGivesDetailsOnRequest() throws Exception {
    start();

    assertThat(get("/readyz").body()).isEqualTo("ok\n");
    assertThat(get("/readyz?verbose").body())
        .contains("[+]leader ok\n", "[+]state ok\n")
        .endsWith("readyz check passed\n");
  }

  @Test
  void aNodeStaysReadyAfterItsClockWasSetBack() throws Exception {
    LocalCluster single = LocalCluster.of(1, "--admin-port", "" + port);
    cluster = single;
    single.clock(1).set(Duration.ofMinutes(30));
    single.call(1, "SET", "key", "before");

    single.clock(1).set(Duration.ZERO);
    single.call(1, "SET", "key", "after");

    HttpResponse<String> ready = get("/readyz?verbose");
    assertThat(ready.body()).contains("[+]clock ok: differs from log time by -");
    assertThat(ready.statusCode()).isEqualTo(200);
  }

  @Test
  void crossOriginRequestsAreRefused() throws Exception {
    start();

    HttpCall foreign = request("/v1/status").headers("Origin", "http://evil.example");
    assertThat(foreign.get().statusCode()).isEqualTo(403);
    assertThat(statusLine("Host: evil.example")).contains(" 421 ");
    assertThat(statusLine("Host: localhost")).contains(" 200 ");

    HttpCall own = request("/v1/status").headers("Origin", "http://localhost:" + port);
    HttpResponse<String> answer = own.get();
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().firstValue("content-security-policy").orElse(""))
        .startsWith("default-src 'self'");
  }

  @Test
  void malformedAddressIsRefused() throws Exception {
    start();

    assertThat(statusLine("/%zz", "Host: localhost")).contains(" 400 ");
    assertThat(statusLine("/readyz?exclude=%", "Host: localhost")).contains(" 400 ");
  }

  /** What is answered to a request with a header that Java's client does not let through. */
  private String statusLine(String header) throws IOException {
    return statusLine("/v1/status", header);
  }

  private String statusLine(String path, String header) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) BOUND.toMillis());
      String request = "GET " + path + " HTTP/1.1\r\n" + header + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }

  /** WAIT takes its full time here, because one node has no followers. */
  @Test
  void answersComeInTheOrderOfTheRequests() throws Exception {
    start();
    String body = "word=WAIT&word=1&word=300";
    String slow = "POST /v1/command HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
    String quick = "GET /livez HTTP/1.1\r\nHost: localhost\r\n";

    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) BOUND.toMillis());
      String all = slow + body.length() + "\r\n\r\n" + body + quick + "Connection: close\r\n\r\n";
      socket.getOutputStream().write(all.getBytes(US_ASCII));
      String answers = new String(socket.getInputStream().readAllBytes(), UTF_8);

      assertThat(answers).contains("{\"reply\":0}", "ok\n");
      assertThat(answers.indexOf("{\"reply\":0}")).isLessThan(answers.indexOf("ok\n"));
    }
  }

  @Test
  void faultInjectionRequiresTheDevDirective() throws Exception {
    start();

    HttpResponse<String> refusal = cause("fault=cut", "");

    assertThat(refusal.statusCode()).isEqualTo(403);
    assertThat(refusal.body()).contains("dev yes");
    assertThat(new JSONObject(get("/v1/status").body()).isNull("faults")).isTrue();
  }

  @Test
  void crossOriginFaultInjectionIsRefused() throws Exception {
    start("--dev", "yes", "--admin-token", TOKEN);

    assertThat(cause("fault=cut", "http://evil.example").statusCode()).isEqualTo(403);
    assertThat(cause("fault=cut", "").statusCode()).isEqualTo(401);
    assertThat(isCut()).isFalse();
  }

  @Test
  void unknownFaultsAndInvalidNumbersAreRefused() throws Exception {
    start("--dev", "yes");

    assertThat(cause("fault=explode", "").body()).contains("offers: cut, delay, elect, reconnect");
    assertThat(cause("fault=delay&millis=10001", "").statusCode()).isEqualTo(400);
    assertThat(cause("fault=delay&millis=x", "").statusCode()).isEqualTo(400);
    assertThat(cause("fault=%", "").statusCode()).isEqualTo(400);
    assertThat(cause("fault=cut", "http://localhost:" + port).statusCode()).isEqualTo(200);
    assertThat(isCut()).isTrue();
  }

  private boolean isCut() throws Exception {
    HttpCall request = request("/v1/status").headers("Authorization", "Bearer " + TOKEN);
    String status = request.get().body();
    return new JSONObject(status).getJSONObject("faults").getBoolean("isCut");
  }

  private HttpResponse<String> cause(String form, String origin) throws Exception {
    HttpCall request = request("/v1/fault");
    if (!origin.isEmpty()) {
      request.headers("Origin", origin);
    }
    return request.post(form);
  }

  @Test
  void tokenIsRequiredExceptForProbes() throws Exception {
    start("--admin-token", TOKEN);

    assertThat(get("/v1/status").statusCode()).isEqualTo(401);
    assertThat(get("/v1/events").statusCode()).isEqualTo(401);
    assertThat(get("/v1/days").statusCode()).isEqualTo(401);
    assertThat(get("/metrics").statusCode()).isEqualTo(401);
    assertThat(get("/livez").statusCode()).isEqualTo(200);
    HttpCall request = request("/metrics").headers("Authorization", "Bearer " + TOKEN);
    assertThat(request.get().statusCode()).isEqualTo(200);
  }

  @Test
  void requestsAreBounded() throws Exception {
    start();

    assertThat(get("/" + "x".repeat(10_000)).statusCode()).isEqualTo(400);
    assertThat(request("/v1/status").post("x".repeat(9000)).statusCode()).isEqualTo(413);
    assertThat(request("/v1/status").post("x").statusCode()).isEqualTo(405);
  }

  @Test
  void onlyAnEditWithTheTokenMayHaveALargeBody() throws Exception {
    start("--admin-token", TOKEN);
    String form = "word=STRLEN&word=" + "x".repeat(9000);
    String[] login = {"Authorization", "Bearer " + TOKEN};

    assertThat(request("/v1/edit").post(form).statusCode()).isEqualTo(413);
    assertThat(request("/v1/commands").headers(login).post(form).statusCode()).isEqualTo(413);
    assertThat(
            request("/v1/edit")
                .headers(login)
                .headers("Origin", "http://other.example")
                .post(form)
                .statusCode())
        .isEqualTo(413);
    for (int i = 0; i < 3; i++) {
      assertThat(request("/v1/edit").headers(login).post(form).statusCode()).isNotIn(401, 413);
    }
  }

  @Test
  void rootPageIsServed() throws Exception {
    start();

    HttpResponse<String> page = get("/");

    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.headers().firstValue("content-type").orElse("")).startsWith("text/html");
    assertThat(get("/tokens.css").body()).contains("--paper");
    assertThat(get("/../Page.class").statusCode()).isEqualTo(404);
    assertThat(get("/nothing").statusCode()).isEqualTo(404);
  }

  @Test
  void simulatorPageAndScriptAreServed() throws Exception {
    start();

    HttpResponse<String> address = get("/sim");

    assertThat(address.statusCode()).isEqualTo(308);
    assertThat(address.headers().firstValue("location")).contains("/sim/");
    assertThat(get("/sim/").body()).contains("core.js");
    assertThat(get("/sim/core.js").statusCode()).isEqualTo(200);
  }

  private HttpResponse<String> get(String path) {
    return request(path).get();
  }

  private HttpCall request(String path) {
    return HttpCall.to(port, path);
  }
}
