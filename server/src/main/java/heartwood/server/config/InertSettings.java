package heartwood.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The values of settings that only tune Redis' internals, and so have no effect here. Tools and
 * test suites set them and read them back. Immutable.
 */
public final class InertSettings {
  private static final int MAX_VALUE_CHARS = 1024;

  /** A setting under its main name. */
  private record Setting(String name, String defaultValue) {}

  /** By name and by alias. */
  private static final Map<String, Setting> ALL = read();

  static final InertSettings DEFAULTS = new InertSettings(Map.of());

  private final Map<String, String> changed;

  InertSettings(Map<String, String> changed) {
    this.changed = changed;
  }

  /** All names and aliases, in ascending order. */
  public static Set<String> names() {
    return Collections.unmodifiableSet(ALL.keySet());
  }

  static boolean has(String name) {
    return ALL.containsKey(name);
  }

  /**
   * @param name one of {@link #names}
   */
  public String get(String name) {
    Setting setting = requireNonNull(ALL.get(name), name);
    return changed.getOrDefault(setting.name(), setting.defaultValue());
  }

  /** Checks that a numeric setting gets a number, but not its range. */
  InertSettings with(String name, String value) throws ConfigChangeException {
    Setting setting = requireNonNull(ALL.get(name), name);
    Map<String, String> values = new HashMap<>(changed);
    values.put(setting.name(), normalized(name, setting.defaultValue(), value));
    return new InertSettings(values);
  }

  private static String normalized(String name, String example, String value)
      throws ConfigChangeException {
    if (value.length() > MAX_VALUE_CHARS) {
      throw new ConfigChangeException(name, "argument is too long");
    }
    if (!example.matches("-?\\d+") || value.matches("-?\\d{1,18}")) {
      return example.matches("yes|no") ? value.toLowerCase(Locale.ROOT) : value;
    }
    try {
      return Long.toString(ValueType.memoryValue(value));
    } catch (ConfigException e) {
      throw new ConfigChangeException(name, "argument couldn't be parsed into an integer");
    }
  }

  private static Map<String, Setting> read() {
    Map<String, Setting> all = new TreeMap<>();
    try (InputStream in = InertSettings.class.getResourceAsStream("inert-settings.txt")) {
      String text = new String(requireNonNull(in).readAllBytes(), UTF_8);
      for (String line : text.lines().filter(each -> !each.startsWith("#")).toList()) {
        String[] fields = line.split(" ", 2);
        String[] names = fields[0].split(",", -1);
        Setting setting = new Setting(names[0], fields.length == 1 ? "" : fields[1]);
        for (String name : names) {
          all.put(name, setting);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all;
  }
}
