package heartwood.server.admin.http;

import heartwood.server.admin.fault.Faults;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests to {@code POST /v1/fault}. Each is a form: {@code fault=kill&node=2}, {@code fault=cut}
 * or {@code fault=delay&millis=200}. Thread-safe.
 *
 * @param threads run the faults, which may block
 */
record FaultRequests(Faults faults, Executor threads) {
  private static final Logger logger = LoggerFactory.getLogger(FaultRequests.class);

  /** Injects the fault. The future completes once the fault has happened, and never fails. */
  CompletableFuture<FullHttpResponse> answer(FullHttpRequest request) {
    if (faults.present() == null) {
      return CompletableFuture.completedFuture(
          AdminHandler.text(
              HttpResponseStatus.FORBIDDEN,
              "This node causes no failures. Start it with the directive dev yes, or the cluster"
                  + " with --dev.\n"));
    }
    String form = request.content().toString(StandardCharsets.UTF_8);
    return CompletableFuture.supplyAsync(() -> cause(form), threads);
  }

  private FullHttpResponse cause(String form) {
    try {
      Map<String, List<String>> fields = new QueryStringDecoder(form, false).parameters();
      String name = first(fields, "fault");
      faults.cause(name, number(first(fields, name.equals("delay") ? "millis" : "node")));
      return AdminHandler.text(HttpResponseStatus.OK, "ok\n");
    } catch (IllegalArgumentException e) {
      return AdminHandler.text(HttpResponseStatus.BAD_REQUEST, e.getMessage() + "\n");
    } catch (RuntimeException e) {
      logger.warn("fault injection failed", e);
      return AdminHandler.text(HttpResponseStatus.CONFLICT, e.getMessage() + "\n");
    }
  }

  private static String first(Map<String, List<String>> fields, String name) {
    return fields.getOrDefault(name, List.of("")).get(0);
  }

  private static int number(String text) {
    if (!text.matches("\\d{0,9}")) {
      throw new IllegalArgumentException("'" + text + "' is not a number.");
    }
    return text.isEmpty() ? 0 : Integer.parseInt(text);
  }
}
