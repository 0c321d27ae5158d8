package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** The bucket {@code bucket} on loopback. A page of its listing has one object. */
final class FakeS3 implements AutoCloseable {
  /** What its token service says to every request. */
  static final String STS_REFUSAL = "Not authorized to perform sts:AssumeRoleWithWebIdentity";

  private static final String STS_ERROR =
      "<ErrorResponse><Error><Code>AccessDenied</Code><Message>"
          + STS_REFUSAL
          + "</Message></Error></ErrorResponse>";
  private static final String MARK = "x-amz-meta-heartwood-upload";

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** The parts so far of each unfinished upload, by key. */
  final Map<String, ByteArrayOutputStream> uploads = new ConcurrentHashMap<>();

  /** The sizes of the parts that have arrived. */
  final List<Integer> partSizes = new CopyOnWriteArrayList<>();

  /** The Range header of each download; empty if it had none. */
  final List<String> ranges = new CopyOnWriteArrayList<>();

  /** How many times each request gets 503 before it is served. */
  volatile int failuresPerRequest;

  /** Which of the next responses to a method end early, and after how many bytes of their body. */
  final Map<String, Queue<Integer>> cuts = new ConcurrentHashMap<>();

  /** If it is not empty, all requests are told that the bucket is in this region. */
  volatile String otherRegion = "";

  /** How many of the next uploads are neither read nor answered. */
  final AtomicInteger stalls = new AtomicInteger();

  /** How many of the next requests are throttled in the way of AWS KMS. */
  final AtomicInteger throttles = new AtomicInteger();

  /** Whether another writer takes the name just before an object is stored. */
  volatile boolean hasRival;

  /** Whether a stored object is answered with an error. */
  volatile boolean failsAfterPut;

  volatile boolean refusesConditions;
  volatile boolean ignoresRanges;

  /** The status and the code with which all requests are refused; 0 if they are not. */
  volatile int rejectionStatus;

  volatile String rejectionCode = "";

  /** The keys that cannot be deleted. */
  final Set<String> locked = ConcurrentHashMap.newKeySet();

  private final Map<String, String> uploadMarks = new ConcurrentHashMap<>();
  private int failures;

  /** Amazon answers 403 for a missing object that the caller's rights do not cover. */
  final AtomicInteger missingStatus = new AtomicInteger(404);

  private final HttpServer server;

  FakeS3() throws IOException {
    this(HttpServer.create());
  }

  FakeS3(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0), 0);
    server.createContext("/bucket", this::handle);
    server.createContext(
        "/",
        exchange -> {
          boolean isSts = exchange.getRequestMethod().equals("POST");
          send(
              exchange,
              isSts ? 403 : 404,
              isSts ? STS_ERROR.getBytes(UTF_8) : error("NoSuchBucket"));
        });

    server.start();
  }

  String endpoint() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  void cut(String method, Integer... bodyBytes) {
    cuts.put(method, new ConcurrentLinkedQueue<>(List.of(bodyBytes)));
  }

  S3Storage storage(String bucket, String root, S3Retries retries, S3PartSizes sizes) {
    return new S3Storage(client(endpoint()), bucket, root, retries, sizes);
  }

  /** The SDK gets all its settings here, so it looks for none. */
  static S3Client client(String endpoint) {
    S3ClientBuilder builder =
        S3Storage.builder(true, InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]);
    return builder
        .endpointOverride(URI.create(endpoint))
        .region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.LEGACY)
        .overrideConfiguration(
            builder.overrideConfiguration().toBuilder()
                .defaultProfileFile(ProfileFile.aggregator().build())
                .build())
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("made-up", "made-up")))
        .build();
  }

  private void handle(HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("PUT") && stalls.getAndDecrement() > 0) {
      return;
    }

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
    boolean publishes = exchange.getRequestMethod().equals(isPart ? "POST" : "PUT");
    if (refuses(exchange) || (publishes && failsCondition(exchange, key))) {
      return;
    }
    exchange.getResponseHeaders().set("ETag", "\"" + md5(object == null ? body : object) + "\"");
    // As older MinIO spells it. On JDK 17, putAll keeps the case of a name.
    exchange
        .getResponseHeaders()
        .putAll(Map.of("X-Amz-Meta-Heartwood-Upload", List.of(uploadMarks.getOrDefault(key, ""))));
    switch (exchange.getRequestMethod()) {
      case "HEAD" -> send(exchange, object == null ? missingStatus.get() : 200, new byte[0]);
      case "GET" -> {
        if (key.isEmpty()) {
          send(exchange, 200, page(query));
        } else if (object == null) {
          send(exchange, missingStatus.get(), error("NoSuchKey"));
        } else {
          download(exchange, object);
        }
      }
      case "PUT" -> send(exchange, put(exchange, key, isPart, body), new byte[0]);
      case "POST" -> {
        if (!isPart) {
          uploads.put(key, new ByteArrayOutputStream());
          uploadMarks.put(key, String.valueOf(exchange.getRequestHeaders().getFirst(MARK)));
          send(exchange, 200, "<Result><UploadId>1</UploadId></Result>".getBytes(UTF_8));
        } else if (uploads.containsKey(key)) {
          objects.put(key, Objects.requireNonNull(uploads.remove(key)).toByteArray());
          send(exchange, 200, "<Result><ETag>1</ETag></Result>".getBytes(UTF_8));
        } else {
          send(exchange, 404, error("NoSuchUpload"));
        }
      }
      default -> {
        if (locked.contains(key)) {
          send(exchange, 403, error("AccessDenied"));
        } else if ((isPart ? uploads : objects).remove(key) == null && !isPart) {
          send(exchange, 404, error("NoSuchKey")); // As Google does.
        } else {
          send(exchange, 204, new byte[0]);
        }
      }
    }
  }

  private boolean failsCondition(HttpExchange exchange, String key) throws IOException {
    if (hasRival) {
      objects.put(key, new byte[0]);
      uploadMarks.remove(key);
    }
    boolean fails =
        "*".equals(exchange.getRequestHeaders().getFirst("If-None-Match"))
            && (refusesConditions || objects.containsKey(key));
    if (fails) {
      send(exchange, refusesConditions ? 501 : 412, error("Refused"));
    }
    return fails;
  }

  private boolean refuses(HttpExchange exchange) throws IOException {
    if (!otherRegion.isEmpty()) {
      exchange.getResponseHeaders().set("x-amz-bucket-region", otherRegion);
      send(exchange, 301, new byte[0]);
    } else if (throttles.getAndDecrement() > 0) {
      send(exchange, 400, error("ThrottlingException"));
    } else if (rejectionStatus != 0) {
      send(exchange, rejectionStatus, error(rejectionCode));
    } else if (failures++ < failuresPerRequest) {
      send(exchange, 503, error("SlowDown"));
    } else {
      failures = 0;
      return false;
    }
    return true;
  }

  private static byte[] error(String code) {
    return ("<Error><Code>" + code + "</Code><Message>" + code + "</Message></Error>")
        .getBytes(UTF_8);
  }

  private void download(HttpExchange exchange, byte[] object) throws IOException {
    String range = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Range"), "");
    ranges.add(range);
    if (range.isEmpty() || ignoresRanges) {
      send(exchange, 200, object);
      return;
    }
    int from = Integer.parseInt(range.replaceAll("\\D", ""));
    String sent = "bytes " + from + "-" + (object.length - 1) + "/" + object.length;
    exchange.getResponseHeaders().set("Content-Range", sent);
    send(exchange, 206, Arrays.copyOfRange(object, from, object.length));
  }

  private int put(HttpExchange exchange, String key, boolean isPart, byte[] body) {
    if (!md5(body).equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
      return 400;
    }
    if (isPart) {
      Objects.requireNonNull(uploads.get(key)).writeBytes(body);
      partSizes.add(body.length);
    } else {
      objects.put(key, body);
      uploadMarks.put(key, String.valueOf(exchange.getRequestHeaders().getFirst(MARK)));
    }
    return failsAfterPut ? 500 : 200;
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
            ? "<IsTruncated>false</IsTruncated>"
            : String.format(
                "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken><Contents><Key>%s</Key><Size>%d</Size></Contents>",
                next.getKey(), next.getKey(), next.getValue().length);
    return ("<ListBucketResult>" + contents + "</ListBucketResult>").getBytes(UTF_8);
  }

  private void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    String method = exchange.getRequestMethod();
    if (body.length == 0 || method.equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      Integer cut = cuts.containsKey(method) ? cuts.get(method).poll() : null;
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body, 0, cut == null ? body.length : cut);
      exchange.getResponseBody().flush();
      if (cut != null) {
        throw new IOException("cut"); // The server closes the connection.
      }
    }
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
