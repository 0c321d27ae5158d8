package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;

/** The bucket {@code bucket} on loopback. A page of its listing has one object. */
final class FakeS3 implements AutoCloseable {
  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** The parts so far of each unfinished upload, by key. */
  final Map<String, ByteArrayOutputStream> uploads = new ConcurrentHashMap<>();

  /** How many of the next PUT requests fail. */
  final AtomicInteger failingPuts = new AtomicInteger();

  /** Amazon answers 403 for a missing object that the caller's rights do not cover. */
  final AtomicInteger missingStatus = new AtomicInteger(404);

  private final HttpServer server;

  FakeS3() throws IOException {
    server =
        HttpServer.create(new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0), 0);
    server.createContext("/bucket", this::handle);
    server.start();
  }

  /** The SDK gets all its settings here, so it looks for none. */
  S3Storage storage(String bucket, String root) {
    return new S3Storage(
        S3Storage.builder(true)
            .endpointOverride(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
            .region(Region.US_EAST_1)
            .defaultsMode(DefaultsMode.LEGACY)
            .overrideConfiguration(
                settings -> settings.defaultProfileFile(ProfileFile.aggregator().build()))
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create("made-up", "made-up")))
            .build(),
        bucket,
        root);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
    Map<String, String> query = new HashMap<>();
    for (String pair :
        Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      query.put(parts[0], parts[parts.length - 1]);
    }
    byte[] body = exchange.getRequestBody().readAllBytes();
    byte[] object = objects.get(key);
    boolean isPart = query.containsKey("uploadId");
    switch (exchange.getRequestMethod()) {
      case "HEAD" -> send(exchange, object == null ? missingStatus.get() : 200, new byte[0]);
      case "GET" ->
          send(exchange, 200, key.isEmpty() ? page(query) : Objects.requireNonNull(object));
      case "PUT" -> send(exchange, put(exchange, key, isPart, body), new byte[0]);
      case "POST" -> {
        if (isPart) {
          objects.put(key, Objects.requireNonNull(uploads.remove(key)).toByteArray());
        } else {
          uploads.put(key, new ByteArrayOutputStream());
        }
        send(exchange, 200, "<Result><UploadId>1</UploadId></Result>".getBytes(UTF_8));
      }
      default -> {
        (isPart ? uploads : objects).remove(key);
        send(exchange, 204, new byte[0]);
      }
    }
  }

  private int put(HttpExchange exchange, String key, boolean isPart, byte[] body) {
    if (failingPuts.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
      return 503;
    }
    if (!md5(body).equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
      return 400;
    }
    if (isPart) {
      Objects.requireNonNull(uploads.get(key)).writeBytes(body);
    } else {
      objects.put(key, body);
    }
    return 200;
  }

  private static String md5(byte[] bytes) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private byte[] page(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    Map.Entry<String, byte[]> next =
        objects.higherEntry(query.getOrDefault("continuation-token", prefix));
    String contents =
        next == null || !next.getKey().startsWith(prefix)
            ? ""
            : String.format(
                "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken><Contents><Key>%s</Key><Size>%d</Size></Contents>",
                next.getKey(), next.getKey(), next.getValue().length);
    return ("<ListBucketResult>" + contents + "</ListBucketResult>").getBytes(UTF_8);
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
