package heartwood.tools.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Member;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.console.Failure;
import heartwood.tools.status.ClusterReports.NodeSight;
import heartwood.tools.status.StatusRequests.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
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

  private final @Nullable ClientTls tls;
  private StatusRequests requests;

  /** The values of the Authorization header, in the order in which they are tried. Empty: none. */
  private final List<String> credentials = new ArrayList<>();

  /** What each address has last accepted. The requests' threads write it. */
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
    this.tls = tls;
    requests = new StatusRequests(tls, timeout);
    members = unnamed(addresses);
    if (!token.strip().matches("[\\t -~\\x80-\\xff]*")) {
      throw Failure.usage("the admin-token has characters that HTTP cannot send");
    }
    credentials.add(token.isBlank() ? "" : "Bearer " + token.strip());
    // A header has no agreed encoding, but a node also takes its token as a password in UTF-8.
    if (!StandardCharsets.US_ASCII.newEncoder().canEncode(token)) {
      credentials.add(basic("default", token.strip()));
    }
  }

  /** Waits this long for each response from now on. */
  public StatusSource waiting(Duration timeout) {
    requests = new StatusRequests(tls, timeout);
    return this;
  }

  /** Logs in as this user where the token is missing or refused. */
  public StatusSource orLogin(ClientOptions login) {
    if (!login.password().isEmpty()) {
      credentials.add(basic(login.user().isEmpty() ? "default" : login.user(), login.password()));
    }
    return this;
  }

  private static String basic(String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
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
                    : new NodeSight(address, address, null, StatusRequests.explain(failure)));
  }

  private CompletableFuture<Response> send(String address, List<String> choices) {
    String credential = choices.get(0);
    return requests
        .send(address, credential)
        .thenCompose(
            response -> {
              accepted.compute(address, (key, old) -> response.code() == 200 ? credential : null);
              return response.code() == 401 && choices.size() > 1
                  ? send(address, choices.subList(1, choices.size()))
                  : CompletableFuture.completedFuture(response);
            });
  }

  private static NodeSight read(String address, Response response) {
    if (response.code() != 200) {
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
