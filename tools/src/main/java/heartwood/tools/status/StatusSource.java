package heartwood.tools.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Member;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.console.Failure;
import heartwood.tools.status.ClusterReports.NodeSight;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Asks the admin ports of all members for their status, all at once. It begins with the addresses
 * that it is given, and follows the members that they name. Confined to one thread.
 */
public final class StatusSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The first handshake of a JVM is slow. */
  private static final Duration TLS_TIMEOUT = Duration.ofSeconds(3);

  /** Ignores unknown fields, which members running a later release may send. */
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private final HttpClient http;
  private final String scheme;
  private final Duration timeout;

  /** The values of the Authorization header, in the order in which they are tried. Empty: none. */
  private final List<String> credentials = new ArrayList<>();

  /** What each address has last accepted. The HTTP client's threads write it. */
  private final Map<String, String> accepted = new ConcurrentHashMap<>();

  /**
   * The names of the members by their addresses. The address is used as the name until the name is
   * known.
   */
  private Map<String, String> members = new LinkedHashMap<>();

  /**
   * @param addresses of one or more admin ports, as HOST:PORT
   * @param token the admin-token; empty if none is needed
   */
  public StatusSource(List<String> addresses, String token) {
    this(addresses, token, null);
  }

  /** Like the other constructor, but asks by HTTPS unless {@code tls} is null. */
  public StatusSource(List<String> addresses, String token, @Nullable ClientTls tls) {
    scheme = tls == null ? "http://" : "https://";
    timeout = tls == null ? TIMEOUT : TLS_TIMEOUT;
    HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(timeout);
    http = (tls == null ? client : client.sslContext(tls.context())).build();
    addresses.forEach(address -> members.put(address, address));
    if (!token.strip().matches("[\\t -~\\x80-\\xff]*")) {
      throw Failure.usage("the admin-token has characters that HTTP cannot send");
    }
    credentials.add(token.isBlank() ? "" : "Bearer " + token.strip());
  }

  /** Logs in as this user where the token is missing or refused. */
  public StatusSource orLogin(ClientOptions login) {
    if (!login.password().isEmpty()) {
      String pair = (login.user().isEmpty() ? "default" : login.user()) + ":" + login.password();
      credentials.add(
          "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
    }
    return this;
  }

  public ClusterReports look() {
    long atMillis = System.currentTimeMillis();
    List<NodeSight> nodes = askAll();
    ClusterReports sight = new ClusterReports(atMillis, nodes);
    NodeReport main = sight.main();
    if (main != null && follow(main, nodes)) {
      return new ClusterReports(atMillis, askAll()); // Ask again with the updated members.
    }
    return sight;
  }

  /** Returns any page of one admin port. */
  public String get(String address, String path) throws IOException {
    try {
      HttpResponse<String> response = send(address, path, credentials).join();
      if (response.statusCode() != 200) {
        throw new IOException(response.body().strip());
      }
      return response.body();
    } catch (CompletionException e) {
      throw new IOException(problem(e), e);
    }
  }

  /** The admin-token from the environment; empty if there is none. */
  public static String environmentToken() {
    return Objects.requireNonNullElse(System.getenv("HEARTWOOD_ADMIN_TOKEN"), "");
  }

  private List<NodeSight> askAll() {
    List<CompletableFuture<NodeSight>> answers = new ArrayList<>();
    members.forEach((address, node) -> answers.add(ask(address, node)));
    return answers.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<NodeSight> ask(String address, String node) {
    String known = accepted.get(address);
    return send(address, "/v1/status", known == null ? credentials : List.of(known))
        .handle(
            (response, failure) ->
                failure == null
                    ? read(address, node, response)
                    : new NodeSight(node, address, null, problem(failure)));
  }

  private CompletableFuture<HttpResponse<String>> send(
      String address, String path, List<String> choices) {
    String credential = choices.get(0);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + address + path)).timeout(timeout);
    if (!credential.isEmpty()) {
      request.header("Authorization", credential);
    }
    return http.sendAsync(request.build(), BodyHandlers.ofString())
        .thenCompose(
            response -> {
              accepted.compute(
                  address, (key, old) -> response.statusCode() == 200 ? credential : null);
              return response.statusCode() == 401 && choices.size() > 1
                  ? send(address, path, choices.subList(1, choices.size()))
                  : CompletableFuture.completedFuture(response);
            });
  }

  private static NodeSight read(String address, String node, HttpResponse<String> response) {
    if (response.statusCode() != 200) {
      return new NodeSight(node, address, null, response.body().strip());
    }
    return parse(address, node, response.body());
  }

  /** Reads the text of {@code /v1/status}. */
  public static NodeSight parse(String address, String node, String json) {
    try {
      NodeReport report = JSON.readValue(json, NodeReport.class);
      return new NodeSight(report.node(), address, report, "");
    } catch (JsonProcessingException e) {
      return new NodeSight(node, address, null, "does not answer like a Heartwood node");
    }
  }

  private static String problem(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof HttpTimeoutException) {
      return "no answer";
    }
    if (cause instanceof ConnectException) {
      return "nothing listens there"; // This client's exception has no message.
    }
    if (cause instanceof SSLException handshake) {
      return ClientTls.explain(handshake);
    }
    if (cause instanceof ProtocolException) {
      return "does not answer in HTTP. Is this an admin port?";
    }
    return cause instanceof IOException fault ? FileFault.describe(fault) : String.valueOf(cause);
  }

  /** Adopts the member list of a report. Returns whether names or addresses are new. */
  private boolean follow(NodeReport main, List<NodeSight> asked) {
    Map<String, String> named = new LinkedHashMap<>();
    for (Member member : main.members()) {
      if (member.adminPort() != 0) {
        named.put(address(member, asked), member.node());
      }
    }
    if (named.isEmpty() || named.equals(members)) {
      return false;
    }
    members = named;
    return true;
  }

  /**
   * The address at which to query a member. Prefers the address that answered before, because its
   * host may be reachable under a different name.
   */
  private static String address(Member member, List<NodeSight> asked) {
    for (NodeSight node : asked) {
      if (node.report() != null && node.node().equals(member.node())) {
        return node.address();
      }
    }
    String host = member.host().isEmpty() ? "127.0.0.1" : member.host();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + member.adminPort();
  }
}
