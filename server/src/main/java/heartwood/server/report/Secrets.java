package heartwood.server.report;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the arguments that are passwords. SLOWLOG, MONITOR and messages must not show them. */
public final class Secrets {
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  private Secrets() {}

  /** Whether the value of a setting may hold a password or a part of a key. */
  public static boolean isPrivateSetting(String name) {
    return ConfigReader.SECRETS.contains(name)
        || name.equals(SharedSetting.HISTORY_EXCLUDE_PATTERN.setting())
        || name.equals(SharedSetting.CACHE_KEYS.setting())
        || name.equals(Directives.TRACE_OTLP_ENDPOINT.name());
  }

  public static boolean isSecret(CommandSpec command, Arguments args, int argument) {
    if (command.has(CommandTrait.HAS_RULES)) {
      return HASH.matcher(args.text(argument)).find();
    }
    for (Map.Entry<String, Integer> secret : command.facts().secrets().entrySet()) {
      for (int i = Math.max(0, argument - secret.getValue()); i < argument; i++) {
        if (args.is(i, secret.getKey())) {
          return true;
        }
      }
    }
    return false;
  }
}
