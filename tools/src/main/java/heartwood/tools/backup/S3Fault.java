package heartwood.tools.backup;

import heartwood.storage.FileFault;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Why a request to S3 has failed, and whether to repeat it. Immutable.
 *
 * @param region the region that the request was signed for
 */
record S3Fault(Exception cause, String region) {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_IMPLEMENTED = 501;

  /** A timeout, throttling, and each error of the server but "not implemented". */
  private static final String PASSING_STATUSES = "408|429|5(?!01)..";

  /**
   * The error codes of transient faults. They come with status 400 or 409, or with 200 when an
   * upload is completed.
   */
  private static final Set<String> PASSING_CODES =
      Set.of(
          "RequestTimeout",
          "IncompleteBody",
          "BadDigest",
          "OperationAborted",
          "ConditionalRequestConflict",
          "KMS.ThrottlingException",
          "InternalError",
          "SlowDown");

  /** How the sources of the SDK's credential chain say that they are not configured. */
  private static final List<String> UNCONFIGURED =
      List.of(
          "Unable to load credentials from system settings",
          "Either the environment variable AWS_WEB_IDENTITY_TOKEN_FILE",
          "Profile file contained no credentials for profile 'default'",
          "Cannot fetch credentials from container - neither");

  boolean mayPass() {
    if (cause instanceof AwsServiceException answer) {
      return String.valueOf(answer.statusCode()).matches(PASSING_STATUSES)
          || PASSING_CODES.contains(code())
          || answer.isThrottlingException()
          || answer.isClockSkewException(); // The SDK has corrected its clock.
    }
    return !isRejection()
        && causes()
            .anyMatch(each -> each instanceof IOException || each instanceof XMLStreamException);
  }

  boolean isRejection() {
    return cause instanceof AwsServiceException answer
        ? isDenial(answer) || code().matches("(Expired|Invalid)Token")
        : lacksCredentials() || causes().anyMatch(CertificateException.class::isInstance);
  }

  /** Cloudflare R2 answers 401 to a revoked key. */
  private static boolean isDenial(AwsServiceException answer) {
    return answer.statusCode() == UNAUTHORIZED || answer.statusCode() == FORBIDDEN;
  }

  /** Whether the answer may mean that the service does not know a header. */
  static boolean isUnsupported(AwsServiceException answer) {
    return answer.statusCode() == NOT_IMPLEMENTED
        || new S3Fault(answer, "")
            .code()
            .matches("NotImplemented|NotSupported|Unsupported\\w*|Invalid(Argument|Request)");
  }

  boolean lacksCredentials() {
    return String.valueOf(cause.getMessage()).startsWith("Unable to load credentials");
  }

  String reason() {
    if (cause instanceof AwsServiceException answer && answer.awsErrorDetails() != null) {
      return reasonOf(answer) + " (HTTP " + answer.statusCode() + ")";
    }
    if (lacksCredentials()) {
      return "no credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a role"
          + failedSources();
    }
    if (causes().anyMatch(CertPathBuilderException.class::isInstance)) {
      return "no trusted CA has signed the service's certificate. Name its CA with --s3-cacert";
    }
    Throwable told = causes().filter(IOException.class::isInstance).findFirst().orElse(cause);
    return FileFault.describe(told).replaceAll("\\s+", " ");
  }

  private String reasonOf(AwsServiceException answer) {
    String right =
        answer
            .awsErrorDetails()
            .sdkHttpResponse()
            .firstMatchingHeader("x-amz-bucket-region")
            .orElse(region);
    if (answer.statusCode() < FORBIDDEN && !right.equals(region)) {
      return "the bucket is in region " + right + ", not " + region + ": give --s3-region " + right;
    }
    String fallback =
        isDenial(answer) ? "access denied: check the keys and their rights" : "the request failed";
    return Objects.requireNonNullElse(answer.awsErrorDetails().errorMessage(), fallback);
  }

  /** The chain reports its sources only as text: {@code … : [AProvider(…): why, BProvider…]}. */
  private String failedSources() {
    String list = String.valueOf(cause.getMessage()).replaceFirst("(?s)^.*?\\) : \\[(.*)].*", "$1");
    StringBuilder lines = new StringBuilder();
    for (String source : list.split(", (?=\\w+CredentialsProvider\\()", -1)) {
      if (UNCONFIGURED.stream().noneMatch(source::contains)) {
        lines.append("\n  ").append(source.replaceFirst("CredentialsProvider\\(.*?\\): ", ": "));
      }
    }
    return lines.toString();
  }

  /** The service's error code; empty if there is none. */
  private String code() {
    return cause instanceof AwsServiceException answer && answer.awsErrorDetails() != null
        ? Objects.requireNonNullElse(answer.awsErrorDetails().errorCode(), "")
        : "";
  }

  private Stream<Throwable> causes() {
    return Stream.<Throwable>iterate(cause, Objects::nonNull, Throwable::getCause);
  }
}
