package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.Failure;
import java.net.URLDecoder;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the URL of a source: {@code redis://[[user]:password@]host[:port]}, or {@code
 * unix://[[user]:password@]/path}. Stateless.
 */
public final class SourceUrl {
  public static final String PASSWORD_VARIABLE = "HEARTWOOD_SOURCE_AUTH";

  private static final int DEFAULT_PORT = 6379;
  private static final Pattern URL =
      Pattern.compile(
          "(?:redis|valkey)(s?)://(?:(.*)@)?(?:\\[([^\\]]+)]|([^:/@]+))(?::(\\d{1,5}))?/?");

  private static final Pattern UNIX_URL = Pattern.compile("unix://(?:([^/].*?)@)?(/[^?]+)");

  private SourceUrl() {}

  static boolean isUrl(String text) {
    return text.matches("\\w+://.*");
  }

  public static ClientOptions parse(String text, SourceTls given) {
    Matcher unix = UNIX_URL.matcher(text);
    Matcher url = URL.matcher(text);
    if (!unix.matches() && (!url.matches() || port(url) > ClientOptions.MAX_PORT)) {
      throw Failure.usage( // The text is not shown, because it may have a password.
          "the source's URL must be redis://[[USER]:PASSWORD@]HOST[:PORT], or rediss:// for TLS,"
              + " or unix:///PATH. It names no database.");
    }
    boolean isTls = url.matches() && !url.group(1).isEmpty();
    if (!isTls && given.isNeeded()) {
      throw Failure.usage("--source-cert, --source-key and --source-sni need a rediss:// URL");
    }
    if (unix.matches()) {
      return withLogin(ClientOptions.of(unix.group(2), 0), unix.group(1));
    }
    String host = Objects.requireNonNullElse(url.group(3), url.group(4));
    return withLogin(
        ClientOptions.of(host, port(url)).withTls(isTls ? given.read() : null), url.group(2));
  }

  private static ClientOptions withLogin(ClientOptions options, @Nullable String ofUrl) {
    String login = Objects.requireNonNullElse(ofUrl, "");
    String fallback = Objects.requireNonNullElse(System.getenv(PASSWORD_VARIABLE), "");
    int colon = login.indexOf(':');
    if (colon >= 0) {
      return options.withLogin(
          decode(login.substring(0, colon)), decode(login.substring(colon + 1)));
    }
    // As in redis-cli, a single word is the password, unless that is given elsewhere.
    return fallback.isEmpty()
        ? options.withLogin("", decode(login))
        : options.withLogin(decode(login), fallback);
  }

  private static int port(Matcher url) {
    return url.group(5) == null ? DEFAULT_PORT : Integer.parseInt(url.group(5));
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      throw Failure.usage("write a % in the source's user or password as %25");
    }
  }
}
