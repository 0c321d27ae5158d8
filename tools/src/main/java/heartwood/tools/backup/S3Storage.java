package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects in a bucket of Amazon S3, or of a compatible service. Thread-safe. */
final class S3Storage implements Storage {
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private final S3Client client;
  private final String bucket;

  /** Without a slash at the end; empty for the whole bucket. */
  private final String root;

  S3Storage(S3Client client, String bucket, String root) {
    this.client = client;
    this.bucket = bucket;
    this.root = root;
  }

  /** Uses the credentials that the SDK finds. */
  static S3Storage connect(
      String bucket,
      String root,
      @Nullable URI endpoint,
      @Nullable String region,
      boolean isPathStyle) {
    S3ClientBuilder builder = builder(isPathStyle);
    if (endpoint != null) {
      builder.endpointOverride(endpoint);
      builder.region(
          Region.of(Objects.requireNonNullElse(System.getenv("AWS_REGION"), "us-east-1")));
    }
    if (region != null) {
      builder.region(Region.of(region));
    }
    try {
      return new S3Storage(builder.build(), bucket, root);
    } catch (SdkException e) {
      throw Failure.failed("S3: " + reason(e));
    }
  }

  /**
   * Many compatible services refuse the SDK's newer checksums and its chunked uploads. Uploads
   * carry Content-MD5 instead.
   */
  static S3ClientBuilder builder(boolean isPathStyle) {
    return S3Client.builder()
        .httpClientBuilder(UrlConnectionHttpClient.builder())
        .serviceConfiguration(
            s3 -> s3.pathStyleAccessEnabled(isPathStyle).chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
  }

  @Override
  public boolean exists(String name) throws IOException {
    if (key(name).isEmpty()) {
      return false;
    }
    return call(
        name,
        () -> {
          try {
            client.headObject(request -> request.bucket(bucket).key(key(name)));
            return true;
          } catch (S3Exception e) {
            if (e.statusCode() != NOT_FOUND) {
              throw e;
            }
            return false;
          }
        });
  }

  @Override
  public Map<String, Long> list() throws IOException {
    String prefix = root.isEmpty() ? "" : root + "/";
    return call(
        "",
        () -> {
          Map<String, Long> sizes = new HashMap<>();
          client
              .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix))
              .contents()
              .forEach(each -> sizes.put(each.key().substring(prefix.length()), each.size()));
          return sizes;
        });
  }

  @Override
  public InputStream open(String name) throws IOException {
    return call(name, () -> client.getObject(request -> request.bucket(bucket).key(key(name))));
  }

  @Override
  public Output create(String name, boolean mayReplace) throws IOException {
    if (key(name).isEmpty()) {
      throw Failure.usage(describe(name) + " names no object (expected: s3://BUCKET/KEY)");
    }
    if (!mayReplace) {
      requireFree(name);
    }
    return new S3Upload(this, name, mayReplace);
  }

  void requireFree(String name) throws IOException {
    if (exists(name)) {
      throw Failure.failed(
          describe(name) + " exists. Choose another name, or replace it with --force.");
    }
  }

  @Override
  public void delete(String name) throws IOException {
    call(name, () -> client.deleteObject(request -> request.bucket(bucket).key(key(name))));
  }

  @Override
  public String describe(String name) {
    return "s3://" + bucket + "/" + key(name);
  }

  S3Client client() {
    return client;
  }

  String bucket() {
    return bucket;
  }

  String key(String name) {
    return root.isEmpty() || name.isEmpty() ? root + name : root + "/" + name;
  }

  /** Sends a request about a file, and translates the SDK's exceptions. */
  <T> T call(String name, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (SdkException e) {
      throw new IOException(describe(name) + ": " + reason(e), e);
    }
  }

  private static String reason(SdkException failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof S3Exception refusal) {
      String detail = refusal.awsErrorDetails().errorMessage();
      String fallback =
          refusal.statusCode() == FORBIDDEN
              ? "access denied: check the keys and their rights"
              : "the request failed";
      return Objects.requireNonNullElse(detail, fallback) + " (HTTP " + refusal.statusCode() + ")";
    }
    if (message.startsWith("Unable to load credentials")) {
      return "no credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
    }
    return message.startsWith("Unable to load region")
        ? "no region found: give --s3-region"
        : message;
  }

  @Override
  public void close() {
    client.close();
  }
}
