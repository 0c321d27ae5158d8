package heartwood.server.dispatch.client;

/**
 * What became of a request. Unless it was taken, it is held: the connection offers it again when it
 * is woken. Each reason says what wakes the connection. An early wake-up is harmless, because the
 * request is then held again.
 */
public enum Outcome {
  /** It was sent on or answered, so the connection may offer its next request. */
  TAKEN,
  /** Earlier commands of the client must be answered first. Each of their replies wakes it. */
  AWAITS_REPLIES,
  /** No leader is known. A change of leadership wakes it, or the end of the wait for a leader. */
  AWAITS_LEADER,
  /**
   * This node must apply more entries, or finish work on another thread. Each applied entry wakes
   * it, and each tick.
   */
  AWAITS_PROGRESS,
  /** A pause or an overload must end. Each tick wakes it, and a change of leadership. */
  AWAITS_TICK,
  /** The apply thread looks up the flags of its script. The result wakes it. */
  AWAITS_SCRIPT_FLAGS,
  /** The subscribers' nodes must take earlier messages first. A timer of the loop wakes it. */
  AWAITS_PUSHES,
  /** Its user has reached {@code user-rate-limit}. A timer of the connection wakes it. */
  AWAITS_RATE,
  /** The client must read its replies first. The socket wakes it when it is writable. */
  AWAITS_SOCKET,
  /** The client has left, or the node is stopping. It never runs, so it needs no wake-up. */
  AWAITS_CLOSE;

  public boolean isHeld() {
    return this != TAKEN;
  }
}
