package heartwood.tools.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.FileFault;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@code GET /v1/status} to admin ports, each request on a thread of its own. Thread-safe.
 *
 * <p>The JDK's newer HTTP client would need no such threads. But it loads far more classes, and
 * sets up TLS even for plain HTTP, which slows down each start of {@code heartwood status}.
 */
final class StatusRequests {
  record Response(int code, String body) {}

  /** The JDK has no exception of its own for this fault. */
  private static final String NOT_HTTP = "Invalid Http response";

  /** Null for plain HTTP. The JDK reuses a connection only for the same factory. */
  private final @Nullable SSLSocketFactory tlsSockets;

  private final int timeoutMillis;

  StatusRequests(@Nullable ClientTls tls, Duration timeout) {
    tlsSockets = tls == null ? null : tls.context().getSocketFactory();
    timeoutMillis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
  }

  /**
   * Completes within the timeout. {@link #explain} describes a failure.
   *
   * @param credential the value of the Authorization header; empty if there is none
   */
  CompletableFuture<Response> send(String address, String credential) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    Runnable request =
        () -> {
          try {
            response.complete(get(address, credential));
          } catch (IOException | RuntimeException e) {
            response.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(request, "admin-request");
    thread.setDaemon(true); // The command may end without needing the response.
    thread.start();
    return response.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS);
  }

  private Response get(String address, String credential) throws IOException {
    URI uri = URI.create((tlsSockets == null ? "http://" : "https://") + address + "/v1/status");
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secured) {
      secured.setSSLSocketFactory(tlsSockets);
    }
    connection.setConnectTimeout(timeoutMillis);
    connection.setReadTimeout(timeoutMillis);
    connection.setInstanceFollowRedirects(false); // The credential is only for this address.
    connection.setRequestProperty("Accept", "*/*"); // The default of JDK 17 prefers HTML.
    if (!credential.isEmpty()) {
      connection.setRequestProperty("Authorization", credential);
    }
    int code = connection.getResponseCode();
    try (InputStream body =
        code < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return new Response(code, body == null ? "" : new String(body.readAllBytes(), UTF_8));
    }
  }

  /** Says why a request has failed, without the names of Java's classes. */
  static String explain(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
      return "no answer";
    }
    if (cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException) {
      return "nothing listens there";
    }
    if (cause instanceof SSLException handshake) {
      return ClientTls.explain(handshake);
    }
    if (!(cause instanceof IOException fault)) {
      return String.valueOf(cause);
    }
    return NOT_HTTP.equals(fault.getMessage())
        ? "does not answer in HTTP. Is this an admin port?"
        : FileFault.describe(fault);
  }
}
