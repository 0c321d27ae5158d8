package heartwood.server.admin.http;

import heartwood.resp.Reply;
import heartwood.server.net.reply.HeapReservation;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.report.HealthCheck;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReporter;
import heartwood.storage.FileFault;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCounted;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of one connection. Confined to the admin loop.
 *
 * <p>HTTP/1.1 requires answers in request order, and some answers take time. So a request waits
 * until the one before it has been answered.
 */
final class AdminHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger logger = LoggerFactory.getLogger(AdminHandler.class);

  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";

  /** When this many requests are waiting, the connection stops reading until they are answered. */
  private static final int MAX_WAITING = 16;

  /** The header that says why a command has no reply: {@code lost} or {@code too-large}. */
  private static final String NO_REPLY = "heartwood-no-reply";

  private static final Reply NEEDS_LOGIN = new Reply.SimpleError("NOAUTH Authentication required.");

  static final String LAST_EVENT_ID = "last-event-id";

  /** What a user may GET without the token. */
  private static final Set<Route> OPEN_TO_USERS =
      Set.of(Route.STATUS, Route.PAST, Route.DAYS, Route.EVENTS);

  /** How often the token or the user of an open event stream is checked again. */
  private static final int RECHECK_MILLIS = 250;

  private final AccessRules rules;
  private final UserAccess users;
  private final NodeReporter reporter;
  private final EventStream events;
  private final EventRelay relay;
  private final Supplier<String> metrics;
  private final BiFunction<CommandRequest, HeapReservation, CompletableFuture<List<Reply>>>
      commands;

  /** The memory of the current reply, until its client has read it. */
  private final HeapReservation reservation;

  private final FaultRequests faults;

  /** Requests that a client has sent without waiting for the answers to earlier ones. */
  private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>();

  /** Whether an answer is pending. Stays true for an event stream, which never ends. */
  private boolean isAnswering;

  /** The running commands. They end when their client disconnects, so a held write never runs. */
  private @Nullable CompletableFuture<List<Reply>> running;

  AdminHandler(
      AccessRules rules,
      UserAccess users,
      NodeReporter reporter,
      EventStream events,
      EventRelay relay,
      Supplier<String> metrics,
      BiFunction<CommandRequest, HeapReservation, CompletableFuture<List<Reply>>> commands,
      HeapReservation reservation,
      FaultRequests faults) {
    this.rules = rules;
    this.users = users;
    this.reporter = reporter;
    this.events = events;
    this.relay = relay;
    this.metrics = metrics;
    this.commands = commands;
    this.reservation = reservation;
    this.faults = faults;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (isAnswering) {
      waiting.addLast(request.retain());
      context.channel().config().setAutoRead(waiting.size() < MAX_WAITING);
    } else {
      take(context, request);
    }
  }

  /** Handles the next waiting request once an answer is complete. */
  private void takeNext(ChannelHandlerContext context) {
    isAnswering = false;
    FullHttpRequest next = waiting.pollFirst();
    if (next == null) {
      context.channel().config().setAutoRead(true);
      return;
    }
    try {
      take(context, next);
    } finally {
      next.release();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.forEach(ReferenceCounted::release);
    waiting.clear();
    if (running != null) {
      running.cancel(false);
    }
    context.fireChannelInactive();
  }

  private void take(ChannelHandlerContext context, FullHttpRequest request) {
    isAnswering = true;
    FullHttpResponse response = responseTo(context, request);
    if (response != null) {
      answer(context, request, response);
    }
  }

  /** Null if the response comes later, or is a stream. */
  private @Nullable FullHttpResponse responseTo(
      ChannelHandlerContext context, FullHttpRequest request) {
    Route posted =
        request.method().equals(HttpMethod.POST) ? Route.at(request.uri()) : Route.UNKNOWN;
    if (request.decoderResult().isFailure() || !isWellFormed(request.uri())) {
      return text(HttpResponseStatus.BAD_REQUEST, "This is not a valid HTTP request.\n");
    } else if (!rules.isForThisNode(request.headers())) {
      return text(
          HttpResponseStatus.MISDIRECTED_REQUEST,
          "Unknown host name. Use an address of this node, localhost, or a name in admin-hosts,"
              + " cluster-members or admin-bind.\n");
    } else if (!rules.isFromThisCluster(request.headers())) {
      return text(
          HttpResponseStatus.FORBIDDEN,
          "Requests from pages of other web sites are not allowed. Behind a proxy, add the page's"
              + " host name and port to admin-hosts.\n");
    } else if (request.method().equals(HttpMethod.OPTIONS)) {
      return allowance();
    } else if (posted == Route.COMMAND || posted == Route.COMMANDS || posted == Route.EDIT) {
      return runCommands(context, request, posted != Route.COMMAND);
    } else if (posted == Route.FAULT) {
      return causeFault(context, request);
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      return text(
          HttpResponseStatus.METHOD_NOT_ALLOWED,
          "Only GET is supported, and POST for /v1/command, /v1/commands, /v1/edit and /v1/fault.\n");
    } else {
      return route(context, request);
    }
  }

  /** Whether two digits follow each percent sign. */
  private static boolean isWellFormed(String address) {
    try {
      QueryStringDecoder uri = new QueryStringDecoder(address);
      return uri.path() != null && uri.parameters() != null; // These calls do the decoding.
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private @Nullable FullHttpResponse route(ChannelHandlerContext context, FullHttpRequest request) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    String path = uri.path();
    Route route = Route.at(path);
    Page page = path.startsWith("/") ? Page.at(path) : null;
    if (page != null) {
      return page(request, page);
    } else if (route == Route.SIMULATOR) {
      FullHttpResponse redirect = text(HttpResponseStatus.PERMANENT_REDIRECT, "");
      redirect.headers().set(HttpHeaderNames.LOCATION, Page.SIMULATOR_PATH);
      return redirect;
    } else if (route == Route.LIVE || route == Route.READY) {
      return checks(path.substring(1), uri);
    } else if (!OPEN_TO_USERS.contains(route) && !rules.hasToken(request.headers())) {
      return unauthorized(tokenProblem(request.headers()));
    }
    String refusal = refusal(context, request.headers());
    if (refusal != null) {
      return unauthorized(refusal);
    }
    return switch (route) {
      case STATUS ->
          ok(JSON, JsonText.of(reporter.report(), showsClients(request.headers())) + "\n");
      case PAST -> ok(JSON, JsonText.of(reporter.past()) + "\n");
      case DAYS -> ok(JSON, JsonText.of(reporter.days(), showsClients(request.headers())) + "\n");
      case EVENTS -> stream(context, request, uri.parameters().getOrDefault("node", List.of()));
      case METRICS -> ok(PrometheusTextFormatWriter.CONTENT_TYPE, metrics.get());
      default -> text(HttpResponseStatus.NOT_FOUND, "Not found.\n");
    };
  }

  /** Whether the headers of a request pass the rules for commands. */
  boolean mayRunCommands(ChannelHandlerContext context, HttpRequest head) {
    HttpHeaders headers = head.headers();
    return head.decoderResult().isSuccess()
        && rules.isForThisNode(headers)
        && rules.isFromThisCluster(headers)
        && refusal(context, headers) == null;
  }

  /** Why a request may not see the status; null if it has the token, or a user that may. */
  private @Nullable String refusal(ChannelHandlerContext context, HttpHeaders headers) {
    if (!needsLogin(headers)) {
      return null;
    }
    BasicLogin login = BasicLogin.of(headers);
    if (login == null) {
      return BasicLogin.isIn(headers) ? "The login is malformed.\n" : tokenProblem(headers);
    }
    return !rules.needsToken() && users.accepts(login)
        ? null
        : users.refusal(login, (InetSocketAddress) context.channel().remoteAddress());
  }

  /**
   * Whether the request must log in as a user: it lacks a required token, or no token is required
   * and it offers a login.
   */
  private boolean needsLogin(HttpHeaders headers) {
    return rules.needsToken() ? !rules.hasToken(headers) : BasicLogin.isIn(headers);
  }

  /** Whether a request may see who the clients are. Only a login is restricted. */
  private boolean showsClients(HttpHeaders headers) {
    BasicLogin login = BasicLogin.of(headers);
    return !needsLogin(headers) || (login != null && users.maySeeClients(login));
  }

  private String tokenProblem(HttpHeaders headers) {
    if (!rules.isTokenSet()) {
      return "Log in as a user with a password. Metrics and faults need an admin-token, and this node has none.\n";
    }
    return headers.contains(HttpHeaderNames.AUTHORIZATION)
        ? "Wrong admin-token.\n"
        : "An admin-token is required.\n";
  }

  private FullHttpResponse unauthorized(String text) {
    FullHttpResponse refusal = text(HttpResponseStatus.UNAUTHORIZED, text);
    // Not Basic: a browser would ask for a password, but the dashboard has its own form for it.
    refusal.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    if (!rules.isTokenSet() && users.lacksPassword()) {
      refusal.headers().set("heartwood-no-password", "1"); // The form says how to create a user.
    }
    return refusal;
  }

  private @Nullable FullHttpResponse runCommands(
      ChannelHandlerContext context, FullHttpRequest request, boolean isBatch) {
    boolean isUser = needsLogin(request.headers());
    String refusal = refusal(context, request.headers());
    if (refusal != null) {
      return unauthorized(refusal);
    }
    CommandRequest wanted = CommandRequest.of(request, isBatch);
    if (wanted == null) {
      return text(
          HttpResponseStatus.BAD_REQUEST,
          (isBatch
                  ? "The commands must be a form such as word=GET&word=key&word=PING&length=2&length=1."
                      + " A timeout has 1 to 600 seconds."
                  : "The command must be a form such as word=GET&word=key.")
              + " Its other fields are database, at, user, password and reply, each with one value.\n");
    }
    if (wanted.logsInAsRescue()) {
      return text(
          HttpResponseStatus.FORBIDDEN, "The user rescue cannot log in through the admin port.\n");
    }
    return isUser ? runAsUser(context, request, wanted) : run(context, request, wanted);
  }

  private @Nullable FullHttpResponse runAsUser(
      ChannelHandlerContext context, FullHttpRequest request, CommandRequest wanted) {
    if (rules.needsToken() && !users.allowsCommands()) {
      return text(
          HttpResponseStatus.FORBIDDEN,
          "Commands need the admin-token here, because clients need a certificate.\n");
    }
    BasicLogin login = BasicLogin.of(request.headers());
    CommandRequest confined = login == null ? null : wanted.confinedTo(login);
    return confined == null
        ? text(
            HttpResponseStatus.FORBIDDEN,
            "Changing the user needs the admin-token. Log in as the other user instead.\n")
        : run(context, request, confined);
  }

  private @Nullable FullHttpResponse run(
      ChannelHandlerContext context, FullHttpRequest request, CommandRequest wanted) {
    if (wanted.isOfAnonymousPage() && !users.lacksPassword()) {
      // A page learns in this way that it needs a login. That is no failure of a client.
      return ok(JSON, wanted.json(List.of(NEEDS_LOGIN)) + "\n");
    }
    CompletableFuture<List<Reply>> call = commands.apply(wanted, reservation);
    running = call;
    call.whenCompleteAsync(
        (replies, failure) ->
            answer(
                context,
                request,
                failure == null ? ok(JSON, wanted.json(replies) + "\n") : noReply(failure)),
        context.executor());
    return null;
  }

  private @Nullable FullHttpResponse causeFault(
      ChannelHandlerContext context, FullHttpRequest request) {
    if (!rules.hasToken(request.headers())) {
      return unauthorized(tokenProblem(request.headers()));
    }
    String refusal = refusal(context, request.headers());
    if (refusal != null) {
      return unauthorized(refusal);
    }
    faults
        .answer(request)
        .thenAcceptAsync(response -> answer(context, request, response), context.executor());
    return null;
  }

  private static FullHttpResponse noReply(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String text =
        cause instanceof TimeoutException
            ? "No reply in time. If the command writes, it may still be executed.\n"
            : "No reply: " + FileFault.describe(Objects.requireNonNullElse(cause, failure)) + "\n";
    FullHttpResponse response = text(HttpResponseStatus.SERVICE_UNAVAILABLE, text);
    if (cause instanceof TimeoutException || cause instanceof IOException) {
      response.headers().set(NO_REPLY, "lost");
    } else if (cause instanceof DecoderException) { // The node's own replies are well-formed.
      response.headers().set(NO_REPLY, "too-large");
    }
    return response;
  }

  private FullHttpResponse checks(String endpoint, QueryStringDecoder uri) {
    boolean isLive = endpoint.equals("livez");
    List<HealthCheck> checks =
        reporter.checks().stream().filter(check -> check.isVital() || !isLive).toList();
    Set<String> exclude = new TreeSet<>(uri.parameters().getOrDefault("exclude", List.of()));
    ProbeAnswer result =
        ProbeAnswer.of(endpoint, checks, exclude, uri.parameters().containsKey("verbose"));
    return response(
        result.isPassed() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        TEXT,
        result.text());
  }

  /** Streams the events of this node, or those of the member that the parameter node names. */
  private @Nullable FullHttpResponse stream(
      ChannelHandlerContext context, FullHttpRequest request, List<String> node) {
    if (request.method().equals(HttpMethod.HEAD)) {
      return ok("text/event-stream", "");
    }
    if (node.isEmpty() ? events.isFull() : relay.isFull()) {
      return text(
          HttpResponseStatus.SERVICE_UNAVAILABLE, "Too many clients are reading the events.\n");
    }
    if (node.isEmpty()) {
      beginStream(context, request);
      HttpHeaders headers = request.headers();
      events.subscribe(context.channel(), headers.get(LAST_EVENT_ID), () -> showsClients(headers));
    } else {
      relay(context, request, node.get(0));
    }
    return null;
  }

  private void relay(ChannelHandlerContext context, FullHttpRequest request, String node) {
    for (Member member : reporter.members()) {
      if (member.node().equals(node) && member.adminPort() != 0) {
        relay.open(
            member,
            request.headers(),
            context.channel(),
            status -> {
              if (status.equals(HttpResponseStatus.OK)) {
                beginStream(context, request);
              } else {
                answer(context, request, text(status, "Cannot read the events of " + node + ".\n"));
              }
            });
        return;
      }
    }
    answer(
        context,
        request,
        text(HttpResponseStatus.NOT_FOUND, "No such member has an admin port.\n"));
  }

  private void beginStream(ChannelHandlerContext context, FullHttpRequest request) {
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream");
    response.headers().set("x-accel-buffering", "no"); // Otherwise nginx holds events back.
    setCommonHeaders(context, request.headers(), response.headers());
    HttpUtil.setKeepAlive(response, false); // Closing ends the stream, so no chunks are needed.
    context.write(response);
    closeOnceRefused(context, request.headers());
  }

  private void closeOnceRefused(ChannelHandlerContext context, HttpHeaders headers) {
    if (context.channel().isActive() && refusal(context, headers) == null) {
      context
          .executor()
          .schedule(
              () -> closeOnceRefused(context, headers), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      context.close();
    }
  }

  /**
   * Answers the CORS preflight that a browser makes before a page sends a token to another member.
   */
  private static FullHttpResponse allowance() {
    FullHttpResponse response = text(HttpResponseStatus.NO_CONTENT, "");
    response
        .headers()
        .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "GET")
        .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "authorization, " + LAST_EVENT_ID)
        .set(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, "600");
    return response;
  }

  private static FullHttpResponse page(FullHttpRequest request, Page page) {
    boolean isKnown = page.tag().equals(request.headers().get(HttpHeaderNames.IF_NONE_MATCH));
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            isKnown ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK,
            isKnown ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(page.content()));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, page.type())
        .set(HttpHeaderNames.CACHE_CONTROL, "no-cache")
        .set(HttpHeaderNames.ETAG, page.tag());
    return response;
  }

  static FullHttpResponse text(HttpResponseStatus status, String text) {
    return response(status, TEXT, text);
  }

  private static FullHttpResponse ok(String type, String text) {
    return response(HttpResponseStatus.OK, type, text);
  }

  private static FullHttpResponse response(HttpResponseStatus status, String type, String text) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            status,
            Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
    return response;
  }

  private void answer(
      ChannelHandlerContext context, FullHttpRequest request, FullHttpResponse response) {
    setCommonHeaders(context, request.headers(), response.headers());
    HttpUtil.setContentLength(response, response.content().readableBytes());
    if (request.method().equals(HttpMethod.HEAD)) {
      response.content().clear();
    }
    boolean stays = HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
    HttpUtil.setKeepAlive(response, stays);
    ChannelFuture written =
        context.writeAndFlush(response).addListener(done -> reservation.release());
    if (stays) {
      written.addListener(done -> context.executor().execute(() -> takeNext(context)));
    } else {
      written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void setCommonHeaders(
      ChannelHandlerContext context, HttpHeaders asked, HttpHeaders headers) {
    String origin = asked.get(HttpHeaderNames.ORIGIN);
    if (origin != null && rules.isFromThisCluster(asked)) {
      headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
      headers.set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, NO_REPLY);
    }
    if (!headers.contains(HttpHeaderNames.CACHE_CONTROL)) {
      headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    }
    headers
        .set(HttpHeaderNames.VARY, "Origin")
        .set(
            HttpHeaderNames.CONTENT_SECURITY_POLICY,
            rules.contentPolicy(NodeTls.isTls(context.channel())))
        .set("referrer-policy", "no-referrer")
        .set("x-content-type-options", "nosniff");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // Anyone can send a broken request or disconnect, so neither may fill the log.
    if (!(cause instanceof IOException || cause instanceof CodecException)) {
      logger.warn(
          "admin request failed error={} at={}",
          cause.getClass().getName(),
          Arrays.stream(cause.getStackTrace()).findFirst().orElse(null));
    }
    logger.debug("admin connection closed", cause);
    context.close();
  }
}
