package heartwood.tools.bench;

import heartwood.tools.console.Failure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many clients run concurrently, and how many requests each sends together. Immutable.
 *
 * @param pipeline 1: each request waits for the reply to the one before
 */
record Concurrency(int clients, int pipeline) {
  private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,4})(?:x([1-9]\\d{0,3}))?");

  /** Parses {@code 50} or {@code 50x16}. */
  static Concurrency parse(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw Failure.usage("'" + text + "' (expected: clients, as 50, or with a pipeline, 50x16)");
    }
    String pipeline = matcher.group(2);
    return new Concurrency(
        Integer.parseInt(matcher.group(1)), pipeline == null ? 1 : Integer.parseInt(pipeline));
  }

  @Override
  public String toString() {
    return pipeline == 1 ? Integer.toString(clients) : clients + "x" + pipeline;
  }
}
