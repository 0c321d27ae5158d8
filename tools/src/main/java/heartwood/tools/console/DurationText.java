package heartwood.tools.console;

import heartwood.engine.command.Moment;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses durations such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 1h} and {@code 7d}.
 * Stateless.
 */
public final class DurationText implements ITypeConverter<Duration> {
  private static final Pattern FORM = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

  @Override
  public Duration convert(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration (expected: 500ms, 30s, 5m or 1h)");
    }
    long count = Long.parseLong(matcher.group(1));
    return Duration.ofMillis(count * Moment.unitMillis(matcher.group(2)));
  }
}
