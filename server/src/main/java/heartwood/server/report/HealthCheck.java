package heartwood.server.report;

/**
 * The result of one health check. Immutable.
 *
 * @param isVital whether a failure means that the node should be restarted. Other failures only
 *     mean that clients should avoid it
 * @param failure what is wrong, or an empty string
 * @param remark what is unusual but does not fail the check, or an empty string
 */
public record HealthCheck(String name, boolean isVital, String failure, String remark) {
  public HealthCheck(String name, boolean isVital, String failure) {
    this(name, isVital, failure, "");
  }

  public boolean isPassed() {
    return failure.isEmpty();
  }
}
