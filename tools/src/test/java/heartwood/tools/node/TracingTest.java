package heartwood.tools.node;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RespConnection;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes export spans to a collector on loopback. Every commit needs both of them. */
@Tag("long")
class TracingTest {

  private final BlockingQueue<Span> received = new LinkedBlockingQueue<>();
  private final List<ServerNode> nodes = new ArrayList<>();
  private final List<Runnable> endings = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ServerNode::close);
    endings.forEach(Runnable::run);
  }

  @Test
  @Timeout(300)
  void forwardedWriteArrivesAsOneTrace(@TempDir Path directory) throws Exception {
    startCluster(directory, startCollector());
    List<Span> spans = new ArrayList<>();

    // The first writes may run on the leader itself.
    List<Span> trace = List.of();
    while (trace.size() < 6) {
      for (ServerNode node : nodes) {
        assertThat(set(node)).isNotNull();
      }
      Span next = received.poll(1, TimeUnit.SECONDS);
      if (next != null) {
        spans.add(next);
        received.drainTo(spans);
      }
      trace = longestTrace(spans);
    }

    Span forward = named(trace, "forward");
    Span set = named(trace, "SET");
    assertThat(forward.getParentSpanId().isEmpty()).isTrue();
    assertThat(set.getParentSpanId()).isEqualTo(forward.getSpanId());
    for (String name : List.of("queue", "sync", "replicate", "apply")) {
      Span stage = named(trace, name);
      assertThat(stage.getParentSpanId()).isEqualTo(set.getSpanId());
      assertThat(stage.getEndTimeUnixNano()).isGreaterThanOrEqualTo(stage.getStartTimeUnixNano());
    }
    assertThat(spans.toString()).doesNotContain("private");
  }

  private static List<Span> longestTrace(List<Span> spans) {
    List<Span> longest = List.of();
    for (Span span : spans) {
      List<Span> trace =
          spans.stream().filter(each -> each.getTraceId().equals(span.getTraceId())).toList();
      longest = trace.size() > longest.size() ? trace : longest;
    }
    return longest;
  }

  private static Span named(List<Span> trace, String name) {
    return trace.stream().filter(span -> span.getName().equals(name)).findAny().orElseThrow();
  }

  private static Reply set(ServerNode node) throws IOException {
    try (RespConnection client =
        RespConnection.open(ClientOptions.of("127.0.0.1", node.port()).withTimeout(BOUND))) {
      client.send(
          Stream.of("SET", "private-key", "private-value")
              .map(word -> word.getBytes(UTF_8))
              .toList());
      return client.read();
    }
  }

  private String startCollector() throws IOException {
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/v1/traces", this::receive);
    collector.start();
    endings.add(() -> collector.stop(0));
    return "http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces";
  }

  private void receive(HttpExchange request) throws IOException {
    ExportTraceServiceRequest.parseFrom(request.getRequestBody())
        .getResourceSpansList()
        .forEach(
            node -> node.getScopeSpansList().forEach(each -> received.addAll(each.getSpansList())));
    request.sendResponseHeaders(200, -1);
    request.close();
  }

  private void startCluster(Path directory, String endpoint) throws Exception {
    List<Integer> ports = Stream.generate(LoopbackPorts::reserve).limit(2).toList();
    String common =
        "--cluster-id traced --cluster-bootstrap yes --cluster-enabled no --port 0"
            + " --election-timeout-ms 1000 --leader-wait-ms 60000"
            + " --trace-sample-one-in 1 --trace-slower-than-ms -1 --trace-otlp-endpoint "
            + endpoint
            + " --cluster-members 1@127.0.0.1:0:0:%d:0 2@127.0.0.1:0:0:%d:0"
                .formatted(ports.get(0), ports.get(1));
    for (String id : List.of("1", "2")) {
      List<String> flags = new ArrayList<>(List.of(common.split(" ", -1)));
      flags.addAll(List.of("--node-id", id, "--dir", directory.resolve(id).toString()));
      ServerConfig config = ConfigReader.read(flags);
      ServerNode node = ServerNode.start(config, null);
      nodes.add(node);
      endings.add(0, ServerCommand.maybeTrace(Jvm.SHARED, node, config));
    }
  }
}
