package heartwood.tools.console;

import java.util.List;
import java.util.Map;

/** Checks the environment variables from which the tools take passwords. Stateless. */
public final class SecretVariables {
  private static final List<String> NAMES =
      List.of("REDISCLI_AUTH", "HEARTWOOD_SOURCE_AUTH", "HEARTWOOD_SENTINEL_AUTH");

  private SecretVariables() {}

  /** A secret that was made from a file often has that file's last line break. */
  public static List<String> warnings(Map<String, String> environment) {
    return NAMES.stream()
        .filter(name -> environment.getOrDefault(name, "").matches("(?s).*[\r\n]"))
        .map(
            name -> "heartwood: " + name + " ends with a line break, which is part of the password")
        .toList();
  }
}
