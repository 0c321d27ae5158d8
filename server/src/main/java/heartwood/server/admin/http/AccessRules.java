package heartwood.server.admin.http;

import heartwood.engine.users.PasswordHash;
import heartwood.server.config.Directives;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.PublicHost;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.NodeReport.Member;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests are answered. Thread-safe.
 *
 * <p>A page of another web site can run in the browser of a person who can reach this port, and it
 * must not read anything here. So a browser's request is only answered if it uses an address or a
 * configured name of this node, and comes from a page of this cluster. Other names are refused,
 * because an attacker can make a name point to this node (DNS rebinding). The names in {@code
 * admin-hosts} count as this node's. {@code X-Forwarded-Host} is ignored, because a page can set
 * it.
 */
final class AccessRules {
  private static final String LOOPBACK = "loopback";

  private final Supplier<ServerConfig> config;
  private final List<String> boundHosts;
  private final List<PublicHost> publicHosts;
  private final Supplier<List<Member>> members;

  AccessRules(Supplier<ServerConfig> config, Supplier<List<Member>> members) {
    this.config = config;
    this.boundHosts = config.get().get(Directives.ADMIN_BIND);
    this.publicHosts = config.get().get(Directives.ADMIN_HOSTS);
    this.members = members;
  }

  /**
   * Whether the request is addressed to this node. A request without a Host header is not from a
   * browser.
   */
  boolean isForThisNode(HttpHeaders headers) {
    String host = headers.get(HttpHeaderNames.HOST);
    if (host == null) {
      return true;
    }
    URI asked = parse("http://" + host);
    if (asked == null) {
      return false;
    }
    String name = asked.getHost();
    return name.startsWith("[")
        || NetUtil.isValidIpV4Address(name)
        || name.equalsIgnoreCase("localhost")
        || publicHosts.stream().map(PublicHost::name).anyMatch(name::equalsIgnoreCase)
        || Stream.concat(
                boundHosts.stream().map(bound -> bound.replaceFirst("^-", "")),
                members.get().stream().map(Member::host))
            .anyMatch(name::equalsIgnoreCase);
  }

  /** Returns false if a page from another site made the request. */
  boolean isFromThisCluster(HttpHeaders headers) {
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin == null) {
      return true;
    }
    URI page = parse(origin);
    if (page == null) {
      return false;
    }
    URI asked = parse("http://" + headers.get(HttpHeaderNames.HOST));
    String place = place(page.getHost(), page.getPort());
    return (asked != null && place.equals(place(asked.getHost(), asked.getPort())))
        || publicHosts.stream().anyMatch(host -> host.isOriginOf(page))
        || members.get().stream()
            .filter(member -> member.adminPort() != 0)
            .anyMatch(member -> place.equals(place(member.host(), member.adminPort())));
  }

  /**
   * Joins host and port. All loopback names count as one host, because a page may be opened under
   * any of them.
   */
  private static String place(String host, int port) {
    String name = host.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    boolean isLoopback =
        name.isEmpty()
            || name.equals("localhost")
            || name.equals("::1")
            || (name.startsWith("127.") && NetUtil.isValidIpV4Address(name));
    return (isLoopback ? LOOPBACK : name) + " " + port;
  }

  private static @Nullable URI parse(String text) {
    try {
      URI uri = new URI(text);
      boolean isPlain = uri.getHost() != null && uri.getUserInfo() == null;
      return isPlain && uri.getPath().isEmpty() ? uri : null;
    } catch (URISyntaxException e) {
      return null;
    }
  }

  /**
   * Whether the request carries the token, as a bearer token or a password. True if no token is
   * needed.
   */
  boolean hasToken(HttpHeaders headers) {
    ServerConfig now = config.get();
    if (!needsToken()) {
      return true;
    }
    String given = headers.get(HttpHeaderNames.AUTHORIZATION);
    if (given == null) {
      return false;
    }
    String[] words = given.split(" ", 2);
    String secret = words.length == 2 ? words[1].trim() : "";
    BasicLogin login = BasicLogin.of(headers);
    byte[] hash =
        PasswordHash.of(login == null ? secret.getBytes(StandardCharsets.UTF_8) : login.password());
    return Stream.of(now.get(Directives.ADMIN_TOKEN), now.get(Directives.ADMIN_TOKEN_EXTRA))
        .anyMatch(token -> !token.isEmpty() && MessageDigest.isEqual(PasswordHash.of(token), hash));
  }

  /**
   * The content policy of this node's pages. They may only use this node and the other members'
   * admin ports. A policy cannot name an IPv6 address, so a page uses {@link EventRelay} for those.
   *
   * @param isTls whether the page is served over TLS
   */
  String contentPolicy(boolean isTls) {
    StringBuilder policy = new StringBuilder("default-src 'self'; connect-src 'self'");
    // Strangers get this header too. With only dashboard yes, it names no host. The page adds a
    // policy with the hosts after its login, before it reads any data.
    boolean hidesHosts = needsToken() && !isTokenSet();
    List<Member> all = members.get();
    all.stream()
        .filter(member -> member.adminPort() != 0 && !member.host().isEmpty())
        .filter(member -> !member.host().contains(":") && !(hidesHosts && all.size() == 1))
        .map(member -> (hidesHosts ? "*" : member.host()) + ":" + member.adminPort())
        .distinct()
        .forEach(place -> policy.append(isTls ? " https://" : " http://").append(place));
    return policy
        .append("; frame-ancestors 'none'; base-uri 'none'; form-action 'self'")
        .toString();
  }

  boolean needsToken() {
    return NetworkRules.guardsAdminPort(config.get());
  }

  boolean isTokenSet() {
    return !config.get().get(Directives.ADMIN_TOKEN).isEmpty();
  }
}
