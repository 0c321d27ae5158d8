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
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Asks the admin ports of all members for their status, all at once. It begins with the addresses
 * that it is given, and follows the members that they name. Confined to one thread, except {@link
 * #ask}.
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
  private Map<String, String> members;

  /**
   * @param addresses of one or more admin ports, as HOST:PORT
   * @param token the admin-token; empty if none is needed
   */
  public StatusSource(List<String> addresses, String token) {
    this(addresses, token, null);
  }

  /** Like the other constructor, but asks by HTTPS unless {@code tls} is null. */
  public StatusSource(List<String> addresses, String token, @Nullable ClientTls tls) {
    this(addresses, token, tls, tls == null ? TIMEOUT : TLS_TIMEOUT);
  }

  /** Like the other constructors, but waits this long for each response. */
  public StatusSource(
      List<String> addresses, String token, @Nullable ClientTls tls, Duration timeout) {
    scheme = tls == null ? "http://" : "https://";
    this.timeout = timeout;
    HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(timeout);
    http = (tls == null ? client : client.sslContext(tls.context())).build();
    members = unnamed(addresses);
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

  /** The admin ports that the next {@link #look()} begins with. */
  public List<String> addresses() {
    return List.copyOf(members.keySet());
  }

  public ClusterReports look() {
    return look(members, this::ask, named -> members = named);
  }

  /**
   * Looks once from other addresses, and does not remember the members.
   *
   * @param answers stands in for {@link #ask}, which the caller may have called earlier
   */
  public ClusterReports look(
      List<String> addresses, Function<String, CompletableFuture<NodeSight>> answers) {
    return look(unnamed(addresses), answers, named -> {});
  }

  private static ClusterReports look(
      Map<String, String> known,
      Function<String, CompletableFuture<NodeSight>> answers,
      Consumer<Map<String, String>> onNewMembers) {
    long atMillis = System.currentTimeMillis();
    ClusterReports sight = new ClusterReports(atMillis, askAll(known, answers));
    Map<String, String> named = membersIn(sight);
    // The members of one cluster would hide the other.
    if (named.isEmpty() || named.equals(known) || sight.mixedVoters() != null) {
      return sight;
    }
    onNewMembers.accept(named);
    return new ClusterReports(atMillis, askAll(named, answers));
  }

  /** The admin-token from the environment; empty if there is none. */
  public static String environmentToken() {
    return Objects.requireNonNullElse(System.getenv("HEARTWOOD_ADMIN_TOKEN"), "");
  }

  private static Map<String, String> unnamed(List<String> addresses) {
    Map<String, String> members = new LinkedHashMap<>();
    addresses.forEach(address -> members.put(address, address));
    return members;
  }

  private static List<NodeSight> askAll(
      Map<String, String> members, Function<String, CompletableFuture<NodeSight>> answers) {
    List<CompletableFuture<NodeSight>> asked = new ArrayList<>();
    members.forEach(
        (address, node) ->
            asked.add(answers.apply(address).thenApply(sight -> named(sight, node))));
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private static NodeSight named(NodeSight sight, String node) {
    return sight.report() == null
        ? new NodeSight(node, sight.address(), null, sight.problem())
        : sight;
  }

  /** Asks one admin port. Without a report, the address stands for the member's name. */
  public CompletableFuture<NodeSight> ask(String address) {
    String known = accepted.get(address);
    return send(address, known == null ? credentials : List.of(known))
        .handle(
            (response, failure) ->
                failure == null
                    ? read(address, response)
                    : new NodeSight(address, address, null, problem(failure)));
  }

  private CompletableFuture<HttpResponse<String>> send(String address, List<String> choices) {
    String credential = choices.get(0);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + address + "/v1/status")).timeout(timeout);
    if (!credential.isEmpty()) {
      request.header("Authorization", credential);
    }
    return http.sendAsync(request.build(), BodyHandlers.ofString())
        .thenCompose(
            response -> {
              accepted.compute(
                  address, (key, old) -> response.statusCode() == 200 ? credential : null);
              return response.statusCode() == 401 && choices.size() > 1
                  ? send(address, choices.subList(1, choices.size()))
                  : CompletableFuture.completedFuture(response);
            });
  }

  private static NodeSight read(String address, HttpResponse<String> response) {
    if (response.statusCode() != 200) {
      return new NodeSight(address, address, null, response.body().strip());
    }
    return parse(address, address, response.body());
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

  /** The names of the members in the main report, by their addresses. */
  private static Map<String, String> membersIn(ClusterReports sight) {
    Map<String, String> named = new LinkedHashMap<>();
    NodeReport main = sight.main();
    for (Member member : main == null ? List.<Member>of() : main.members()) {
      if (member.adminPort() != 0) {
        named.put(address(member, sight.nodes()), member.node());
      }
    }
    return named;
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
    return adminAddress(member);
  }

  /** The address of a member's admin port, as the cluster lists it. */
  public static String adminAddress(Member member) {
    String host = member.host().isEmpty() ? "127.0.0.1" : member.host();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + member.adminPort();
  }
}
