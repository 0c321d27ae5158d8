package heartwood.tools.backup;

import heartwood.tools.console.Failure;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for locations in S3. A picocli mixin. */
final class S3Options {
  private static final Pattern ADDRESS = Pattern.compile("s3://([^/]+)/?(.*?)/*");

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description = "Address of an S3 service other than Amazon's.")
  private @Nullable URI endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "NAME",
      description = "Region. Default: AWS_REGION, or us-east-1 with --s3-endpoint.")
  private @Nullable String region;

  @Option(
      names = "--s3-path-style",
      arity = "0..1",
      paramLabel = "true|false",
      description =
          "Put the bucket into the path instead of the host name. Default: true with --s3-endpoint.")
  private @Nullable Boolean isPathStyle;

  /** The storage for a path, or for {@code s3://BUCKET/KEY}. */
  Storage storage(String location) {
    if (!location.contains("://")) {
      if (location.isEmpty()) {
        throw Failure.usage("the location is empty (expected: a path, or s3://BUCKET/KEY)");
      }
      return new FolderStorage(Path.of(location));
    }
    Matcher address = ADDRESS.matcher(location);
    if (!address.matches()) {
      throw Failure.usage("'" + location + "' (expected: a path, or s3://BUCKET/KEY)");
    }
    URI url = endpoint;
    if (url != null
        && (url.getHost() == null || !String.valueOf(url.getScheme()).matches("https?"))) {
      throw Failure.usage(
          "--s3-endpoint '" + url + "' (expected: http://HOST:PORT or https://HOST)");
    }
    boolean usesPath = isPathStyle == null ? url != null : isPathStyle;
    return S3Storage.connect(address.group(1), address.group(2), url, region, usesPath);
  }
}
