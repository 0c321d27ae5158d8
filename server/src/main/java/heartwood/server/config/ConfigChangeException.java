package heartwood.server.config;

/**
 * Thrown when a change is refused. Names the directive that caused it. No directive has changed.
 */
public final class ConfigChangeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String directive;
  private final String reason;

  public ConfigChangeException(String directive, String reason) {
    super(directive + ": " + reason);
    this.directive = directive;
    this.reason = reason;
  }

  public String directive() {
    return directive;
  }

  public String reason() {
    return reason;
  }
}
