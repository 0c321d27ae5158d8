package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects in a bucket of Amazon S3, or of a compatible service. Thread-safe. */
final class S3Storage implements Storage {
  private static final int BAD_REQUEST = 400;
  static final int NOT_FOUND = 404;

  private final S3Client client;
  private final String bucket;

  /** Without a slash at the end; empty for the whole bucket. */
  private final String root;

  private final String region;
  private final S3Retries retries;
  private final S3PartSizes partSizes;

  S3Storage(S3Client client, String bucket, String root, S3Retries retries, S3PartSizes partSizes) {
    this.client = client;
    this.bucket = bucket;
    this.root = root;
    region = client.serviceClientConfiguration().region().id();
    this.retries = retries;
    this.partSizes = partSizes;
  }

  /**
   * Many compatible services refuse the SDK's newer checksums and its chunked uploads. Uploads
   * carry Content-MD5 instead. The SDK does not retry, because {@link S3Retries} does.
   */
  static S3ClientBuilder builder(boolean isPathStyle, TrustManager trust) {
    return S3Client.builder()
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .tlsTrustManagersProvider(() -> new TrustManager[] {trust}))
        .overrideConfiguration(settings -> settings.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .serviceConfiguration(
            s3 -> s3.pathStyleAccessEnabled(isPathStyle).chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
  }

  @Override
  public boolean exists(String name) throws IOException {
    return !key(name).isEmpty() && call(name, () -> head(name) != null);
  }

  /** Asks once for the description of an object. Null if it does not exist. */
  @Nullable HeadObjectResponse head(String name) {
    try {
      return client.headObject(request -> request.bucket(bucket).key(key(name)));
    } catch (S3Exception e) {
      if (e.statusCode() == NOT_FOUND) {
        return null;
      }
      throw e.statusCode() >= BAD_REQUEST && e.statusCode() < NOT_FOUND ? explained(name, e) : e;
    }
  }

  /** The answer to a HEAD has no body, and so no error code. That to a GET has. */
  private S3Exception explained(String name, S3Exception refusal) {
    try {
      client.getObject(get -> get.bucket(bucket).key(key(name)).range("bytes=0-0")).abort();
      return refusal;
    } catch (S3Exception e) {
      return e.statusCode() == refusal.statusCode() ? e : refusal;
    }
  }

  @Override
  public Map<String, Long> list() throws IOException {
    String prefix = root.isEmpty() ? "" : root + "/";
    Map<String, Long> sizes = new HashMap<>();
    for (String token = null; ; ) {
      ListObjectsV2Response page = page(prefix, token);
      page.contents()
          .forEach(each -> sizes.put(each.key().substring(prefix.length()), each.size()));
      if (!page.isTruncated()) {
        return sizes;
      }
      token = page.nextContinuationToken();
      if (token == null) {
        throw new IOException(describe("") + ": the service lists only some of the objects");
      }
    }
  }

  private ListObjectsV2Response page(String prefix, @Nullable String token) throws IOException {
    return call(
        "",
        () -> {
          ListObjectsV2Response page =
              client.listObjectsV2(
                  list -> list.bucket(bucket).prefix(prefix).continuationToken(token));
          requireAnswered(page.isTruncated());
          return page;
        });
  }

  /**
   * Returns a field that every answer has. The SDK takes an answer that broke off for an empty one.
   */
  static <T> T requireAnswered(@Nullable T field) throws EOFException {
    if (field == null) {
      throw new EOFException("the answer broke off");
    }
    return field;
  }

  @Override
  public InputStream open(String name) {
    return open(name, 0);
  }

  @Override
  public InputStream open(String name, long offset) {
    return new S3Download(this, name, offset);
  }

  @Override
  public Output create(String name, boolean mayReplace) throws IOException {
    if (key(name).isEmpty()) {
      throw Failure.usage(describe(name) + " names no object (expected: s3://BUCKET/KEY)");
    }
    if (!mayReplace) {
      requireFree(name);
    }
    return new S3Upload(this, name, mayReplace, partSizes);
  }

  void requireFree(String name) throws IOException {
    if (exists(name)) {
      throw taken(name);
    }
  }

  Failure taken(String name) {
    return Failure.failed(
        describe(name) + " exists. Choose another name, or replace it with --force.");
  }

  @Override
  public void delete(String name) throws IOException {
    call(name, () -> deleteOnce(name));
  }

  /** Returns false if the object was gone already. Google Cloud Storage answers 404 then. */
  private boolean deleteOnce(String name) {
    try {
      client.deleteObject(request -> request.bucket(bucket).key(key(name)));
      return true;
    } catch (S3Exception e) {
      if (e.statusCode() != NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public String describe(String name) {
    return "s3://" + bucket + "/" + key(name);
  }

  S3Client client() {
    return client;
  }

  Duration maxStall() {
    return retries.maxStall();
  }

  String bucket() {
    return bucket;
  }

  String key(String name) {
    return root.isEmpty() || name.isEmpty() ? root + name : root + "/" + name;
  }

  /** Sends a request about a file, with retries, and translates the SDK's exceptions. */
  <T> T call(String name, S3Retries.Request<T> request) throws IOException {
    return retries.send(describe(name), region, request);
  }

  @Override
  public void close() {
    client.close();
  }
}
