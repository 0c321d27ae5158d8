package heartwood.engine.command.acl;

/** An ACL rule or a user's name is invalid. The message is Redis' and contains no password. */
public final class RuleException extends RuntimeException {
  static final String SYNTAX = "Syntax error";
  static final String UNKNOWN_NAME = "Unknown command or category name in ACL";

  private static final long serialVersionUID = 1;

  private final String reason;

  RuleException(String reason) {
    super(reason, null, false, false);
    this.reason = reason;
  }

  /** The same error, with the rule that caused it. */
  RuleException in(String rule) {
    boolean isSecret = reason.equals(SYNTAX) ? rule.contains(">") : Rules.isPassword(rule);
    String shown = isSecret ? "(redacted)" : Rules.readable(rule);
    return new RuleException("Error in ACL SETUSER modifier '" + shown + "': " + reason);
  }

  public String reason() {
    return reason;
  }
}
