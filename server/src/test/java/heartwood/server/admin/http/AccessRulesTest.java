package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.NodeReport.Member;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
  private static final List<Member> MEMBERS =
      List.of(member("n1", "127.0.0.1", 7301), member("n2", "db2.example.org", 7302));

  @Test
  void foreignHostHeaderIsRefused() throws Exception {
    AccessRules rules = rules();

    assertThat(rules.isForThisNode(headers("host", "evil.example:7301"))).isFalse();
    assertThat(rules.isForThisNode(headers("host", "127.0.0.1.evil.example"))).isFalse();
    assertThat(rules.isForThisNode(headers("host", "127.0.0.1@evil.example"))).isFalse();
    assertThat(rules.isForThisNode(headers("host", ""))).isFalse();
    for (String own :
        List.of("127.0.0.1:7301", "localhost:7301", "[::1]:7301", "10.1.2.3", "DB2.example.org")) {
      assertThat(rules.isForThisNode(headers("host", own))).as(own).isTrue();
    }
  }

  @Test
  void adminBindHostNamesAreAccepted() throws Exception {
    AccessRules rules = rules("--admin-bind", "127.0.0.1", "-inside.example", "--admin-token", "t");

    assertThat(rules.isForThisNode(headers("host", "inside.example:7301"))).isTrue();
    assertThat(rules.isForThisNode(headers("host", "outside.example:7301"))).isFalse();
  }

  @Test
  void onlyOriginsOfThisClusterAreAllowed() throws Exception {
    AccessRules rules = rules();

    for (String origin :
        List.of("http://127.0.0.1:7301", "http://localhost:7301", "http://db2.example.org:7302")) {
      assertThat(rules.isFromThisCluster(asked(origin))).as(origin).isTrue();
    }
    for (String origin :
        List.of(
            "null",
            "http://localhost:8080",
            "http://evil.example",
            "http://127.evil.example:7301",
            "http://db2.example.org")) {
      assertThat(rules.isFromThisCluster(asked(origin))).as(origin).isFalse();
    }
  }

  @Test
  void namesOfAdminHostsAreAnswered() throws Exception {
    AccessRules rules = rules("--admin-hosts", "ops.example", "tools.example:8443");

    assertThat(rules.isForThisNode(headers("host", "OPS.example"))).isTrue();
    assertThat(rules.isForThisNode(headers("host", "tools.example"))).isTrue();
    assertThat(rules.isForThisNode(headers("host", "sub.ops.example"))).isFalse();
    assertThat(rules.isForThisNode(headers("host", "a.example", "x-forwarded-host", "ops.example")))
        .isFalse();
  }

  @Test
  void pagesOfAdminHostsMayAskThroughAProxyThatReplacesTheHostHeader() throws Exception {
    AccessRules rules =
        rules("--admin-hosts", "ops.example", "tools.example:8443", "b.example:443");

    for (String origin :
        List.of("https://ops.example", "https://tools.example:8443", "https://b.example")) {
      assertThat(rules.isFromThisCluster(asked(origin))).as(origin).isTrue();
    }
    for (String origin :
        List.of("https://ops.example:8443", "https://tools.example", "http://b.example")) {
      assertThat(rules.isFromThisCluster(asked(origin))).as(origin).isFalse();
    }
  }

  @Test
  void adminHostsTakesNoUrlAndNoWildcard() {
    for (String word : List.of("https://ops.example", "ops.example/hw", "*", "ops.example:0")) {
      assertThatThrownBy(() -> rules("--admin-hosts", word)).isInstanceOf(ConfigException.class);
    }
  }

  @Test
  void adminHostsNeedATokenAndExcludeDev() throws Exception {
    List<String> flags = List.of("--admin-hosts", "ops.example", "--dev", "yes");

    assertThat(NetworkRules.reasonsNotToStart(ConfigReader.read(flags)))
        .satisfiesExactly(
            reason -> assertThat(reason).contains("an admin-token must be given"),
            reason -> assertThat(reason).startsWith("dev:"));
  }

  @Test
  void contentPolicyOmitsIpv6AddressesWhichBrowsersReject() {
    AccessRules rules =
        new AccessRules(ServerConfig::defaults, () -> List.of(member("n1", "::1", 7301)));

    assertThat(rules.contentPolicy(false)).contains("connect-src 'self';");
  }

  private static HttpHeaders asked(String origin) {
    return headers("host", "127.0.0.1:7301", "origin", origin);
  }

  @Test
  void tokenIsAcceptedAsBearerOrBasicAuth() throws Exception {
    AccessRules rules = rules("--admin-token", "open:sesame");

    assertThat(rules.hasToken(headers("authorization", "Bearer open:sesame"))).isTrue();
    assertThat(rules.hasToken(headers("authorization", basic("anybody:open:sesame")))).isTrue();
    assertThat(rules.hasToken(headers("authorization", "Bearer other"))).isFalse();
    assertThat(rules.hasToken(headers("authorization", basic("anybody:other")))).isFalse();
    assertThat(rules.hasToken(headers("authorization", "Basic ?"))).isFalse();
    assertThat(rules.hasToken(headers("authorization", "Bearer"))).isFalse();
    assertThat(rules.hasToken(headers())).isFalse();
    assertThat(rules().hasToken(headers())).isTrue();
  }

  @Test
  void tokenRotatesWithoutAGapAndCannotBeRemoved() throws Exception {
    LiveConfig live = new LiveConfig(ConfigReader.read(List.of("--admin-token", "old")), null);
    AccessRules rules = new AccessRules(live::current, List::of);
    List<String> tokens = List.of("old", "new", "");
    Predicate<String> isAccepted =
        token -> rules.hasToken(headers("authorization", "Bearer " + token));

    live.set(Map.of("admin-token-extra", "new"));
    assertThat(tokens).filteredOn(isAccepted).containsExactly("old", "new");

    live.set(Map.of("admin-token", "new", "admin-token-extra", ""));
    assertThatThrownBy(() -> live.set(Map.of("admin-token", "")))
        .hasMessageContaining("open to everyone");
    assertThat(tokens).filteredOn(isAccepted).containsExactly("new");
  }

  private static String basic(String credentials) {
    byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void contentSecurityPolicyAllowsOtherMembers() throws Exception {
    assertThat(rules().contentPolicy(false))
        .startsWith("default-src 'self'; connect-src 'self' http://127.0.0.1:7301")
        .contains("http://db2.example.org:7302;");
    assertThat(rules().contentPolicy(true))
        .contains("https://db2.example.org:7302;")
        .doesNotContain("http:");
  }

  private static AccessRules rules(String... flags) throws ConfigException {
    ServerConfig config = ConfigReader.read(List.of(flags));
    return new AccessRules(() -> config, () -> MEMBERS);
  }

  private static HttpHeaders headers(String... namesAndValues) {
    HttpHeaders headers = new DefaultHttpHeaders();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(namesAndValues[i], namesAndValues[i + 1]);
    }
    return headers;
  }

  static Member member(String node, String host, int adminPort) {
    return new Member(node, "voter", host, 1, 2, 3, adminPort, true, "online", 0, 1, 0, 0);
  }
}
