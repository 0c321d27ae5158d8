package heartwood.testsupport;

import static heartwood.testsupport.Await.BOUND;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;

/** One HTTP request to a port on loopback, with a time limit. Confined to one thread. */
public final class HttpCall {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final HttpRequest.Builder request;

  private HttpCall(URI address) {
    request = HttpRequest.newBuilder(address).timeout(BOUND);
  }

  public static HttpCall to(int port, String path) {
    return new HttpCall(URI.create("http://127.0.0.1:" + port + path));
  }

  public HttpCall headers(String... namesAndValues) {
    if (namesAndValues.length > 0) {
      request.headers(namesAndValues);
    }
    return this;
  }

  public HttpResponse<String> get() {
    return send(request.GET().build());
  }

  public HttpResponse<String> post(String body) {
    return send(request.POST(BodyPublishers.ofString(body)).build());
  }

  /** Begins a GET whose response may never end. */
  public <T> CompletableFuture<HttpResponse<T>> stream(BodyHandler<T> handler) {
    return CLIENT.sendAsync(request.GET().build(), handler);
  }

  private static HttpResponse<String> send(HttpRequest request) {
    try {
      return CLIENT.send(request, BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(request.toString(), e);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted while it waited for " + request, e);
    }
  }
}
