package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.HttpCall;
import java.net.http.HttpResponse;
import org.json.JSONObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that people send to the admin port. */
@Tag("slow")
class AdminCommandTest {
  private final int port = FreePorts.find(1).get(0);

  @SuppressWarnings("NullAway.Init") // Each test starts it with flags of its own.
  @AutoClose
  private LocalCluster cluster;

  @Test
  void commandRunsInItsDatabaseAndAtItsMoment() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port);

    assertThat(post("word=SET&word=a+key&word=old").body()).isEqualTo("{\"reply\":\"OK\"}\n");
    assertThat(post("word=SET&word=a+key&word=new&database=1").statusCode()).isEqualTo(200);

    assertThat(post("word=GET&word=a+key").body()).isEqualTo("{\"reply\":\"old\"}\n");
    assertThat(post("word=MGET&word=a+key&word=none&database=1").body())
        .isEqualTo("{\"reply\":[\"new\",null]}\n");
    long revision =
        new JSONObject(post("word=TIMELINE&word=NOW").body()).getJSONArray("reply").getLong(0);
    post("word=SET&word=a+key&word=newer");
    assertThat(post("word=GET&word=a+key&at=@" + revision).body())
        .isEqualTo("{\"reply\":\"old\"}\n");
    assertThat(post("word=GET&word=a+key&at=-1h").body()).isEqualTo("{\"reply\":null}\n");
    assertThat(post("word=HGET&word=a+key&word=field").body()).contains("\"error\":\"WRONGTYPE");
    assertThat(post("").statusCode()).isEqualTo(400);
    assertThat(post("word=%zz").statusCode()).isEqualTo(400);
  }

  @Test
  void commandHasTheRightsOfItsUser() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port, "--rescue-password", "last");
    cluster.call(1, "ACL", "SETUSER", "alice", "on", ">pw", "~a:*", "+get", "+set");

    post("word=SET&word=a:2&word=1&user=alice&password=pw");
    batch("word=SET&word=a:2&word=2&user=alice&password=pw", "Origin", "http://127.0.0.1:" + port);
    assertThat(post("word=HISTORY&word=a:2&word=WITHAUTHOR").body())
        .containsSubsequence("\"alice\",\"heartwood-browser\"", "\"alice\",\"heartwood-http\"");
    assertThat(post("word=GET&word=a:1&user=alice&password=pw").body()).contains("\"reply\":null");
    assertThat(post("word=GET&word=b:1&user=alice&password=pw").body()).contains("NOPERM");
    assertThat(post("word=GET&word=a:1&user=alice").body()).contains("WRONGPASS");
    assertThat(post("word=GET&word=b:1&user=rescue&password=last").statusCode()).isEqualTo(403);
    assertThat(post("word=AUTH&word=rescue&word=last").statusCode()).isEqualTo(403);
    assertThat(batch("word=GET&word=b:1&user=alice&password=pw").body()).contains("NOPERM");
    assertThat(batch("word=PING&word=AUTH&word=rescue&word=last&length=1&length=3").statusCode())
        .isEqualTo(403);
  }

  @Test
  void argumentsAreBinarySafe() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port);

    post("word=SET&word=binary&word=%FF%00%C3%A9");
    post("word=SET&word=semicolon&word=a;b");
    post("word=SET&word=hash&word=a#b&word=EX&word=100");
    post("word=SET&word=text&word=é%C3%A9");
    post("word=SET&word=large&word=9007199254740992");

    assertThat(post("word=STRLEN&word=binary").body()).isEqualTo("{\"reply\":4}\n");
    assertThat(post("word=MGET&word=semicolon&word=hash&word=text").body())
        .isEqualTo("{\"reply\":[\"a;b\",\"a#b\",\"éé\"]}\n");
    assertThat(post("word=PERSIST&word=hash").body()).isEqualTo("{\"reply\":1}\n");
    assertThat(post("word=GET;word=hash").body()).isEqualTo("{\"reply\":\"a#b\"}\n");
    assertThat(post("word=GET&word=binary&reply=exact").body())
        .isEqualTo("{\"reply\":\"ÿ\\u0000Ã©\"}\n");
    assertThat(post("word=INCR&word=large&reply=exact").body())
        .isEqualTo("{\"reply\":\"9007199254740993\"}\n");
    assertThat(post("word=INCR&word=large&reply=typed").body())
        .isEqualTo("{\"reply\":{\"integer\":\"9007199254740994\"}}\n");
    assertThat(post("word=PING&reply=typed").body())
        .isEqualTo("{\"reply\":{\"status\":\"PONG\"}}\n");
  }

  @Test
  void longCommandIsSentWhole() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port);

    post("word=SET&word=a&word=value");

    assertThat(post("word=EXISTS" + "&word=a".repeat(1100)).body()).isEqualTo("{\"reply\":1100}\n");
  }

  @Test
  void commandRequiresThePasswordAndAClusterOrigin() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port, "--requirepass", "sesame");

    assertThat(post("word=DBSIZE").body()).contains("\"error\":\"NOAUTH");
    assertThat(post("word=DBSIZE&password=wrong").body()).contains("\"error\":\"WRONGPASS");
    assertThat(post("word=DBSIZE&password=sesame").body()).isEqualTo("{\"reply\":0}\n");
    assertThat(post("word=FLUSHALL&password=sesame", "Origin", "http://other.example").statusCode())
        .isEqualTo(403);
    assertThat(batch("word=PING&password=sesame", "Origin", "http://other.example").statusCode())
        .isEqualTo(403);
  }

  @Test
  void commandRequiresTheAdminToken() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port, "--admin-token", "open");

    assertThat(post("word=DBSIZE").statusCode()).isEqualTo(401);
    assertThat(batch("word=DBSIZE").statusCode()).isEqualTo(401);
    assertThat(post("word=DBSIZE", "Authorization", "Bearer shut").statusCode()).isEqualTo(401);
    assertThat(post("word=DBSIZE", "Authorization", "Bearer open").statusCode()).isEqualTo(200);
  }

  @Test
  @Tag("long")
  void batchRunsOnOneConnectionAndStopsAtTheFirstError() throws Exception {
    cluster = LocalCluster.of(1, "--admin-port", "" + port);

    assertThat(batch("word=MULTI&word=INCR&word=n&word=EXEC&length=1&length=2&length=1").body())
        .isEqualTo("{\"results\":[{\"reply\":\"OK\"},{\"reply\":\"QUEUED\"},{\"reply\":[1]}]}\n");
    assertThat(batch("word=LLEN&word=n&word=INCR&word=n&length=2&length=2").body())
        .matches("\\{\"results\":\\[\\{\"error\":\"WRONGTYPE[^{]*\n");
    assertThat(batch("word=GET&word=n").body()).isEqualTo("{\"results\":[{\"reply\":\"1\"}]}\n");
    assertThat(batch("word=PING&database=99").body()).startsWith("{\"error\":");
    HttpResponse<String> late = batch("word=BLPOP&word=none&word=0&timeout=1");
    assertThat(late.statusCode()).isEqualTo(503);
    assertThat(late.headers().firstValue("heartwood-no-reply")).hasValue("lost");
    for (String bad : "length=1 length=3 length=0&length=2 length=x timeout=601".split(" ", -1)) {
      assertThat(batch("word=DEL&word=n&" + bad).statusCode()).as(bad).isEqualTo(400);
    }

    post("word=SETRANGE&word=large&word=2200000&word=x");
    String threeReads = "&word=GET&word=large&length=2".repeat(3).substring(1);
    assertThat(batch(threeReads).body().split("reply", -1)).hasSize(1 + 2);

    post("word=SETRANGE&word=large&word=4400000&word=x");
    assertThat(batch("word=GET&word=large").headers().firstValue("heartwood-no-reply"))
        .hasValue("too-large");
  }

  private HttpResponse<String> post(String form, String... headers) {
    return send("/v1/command", form, headers);
  }

  private HttpResponse<String> batch(String form, String... headers) {
    return send("/v1/commands", form, headers);
  }

  private HttpResponse<String> send(String path, String form, String... headers) {
    return HttpCall.to(port, path).headers(headers).post(form);
  }
}
