package heartwood.server.dispatch.client;

/** What the dispatcher did with a command. */
public enum Outcome {
  /** It was sent on, or answered. */
  TAKEN,
  /** Not taken: dispatch it again when the client is resumed. */
  HELD
}
