package heartwood.server.keyspace;

import heartwood.engine.keyspace.NotificationFlags;

/** The value of the directive {@code notify-keyspace-events}. Only its name is API. Immutable. */
public record KeyEventFlags(NotificationFlags flags) {
  @Override
  public String toString() {
    return flags.toString();
  }
}
