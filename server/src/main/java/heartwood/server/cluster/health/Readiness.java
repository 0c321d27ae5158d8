package heartwood.server.cluster.health;

/** Whether a member could serve at once as the leader. Peers send the ordinal. */
public enum Readiness {
  READY,
  /** It has committed entries that it has not applied for longer than a sample of the watchdog. */
  BACKLOG,
  STOPPING
}
