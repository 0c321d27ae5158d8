package heartwood.server;

/** The first ten minutes of a node alone, in which it accepts any jump of its clock. Stateless. */
public final class BootPeriod {
  private BootPeriod() {}

  /** Makes the node hold jumps from now on. A test cannot move a node's monotonic clock. */
  public static ServerNode skip(ServerNode node) {
    node.core().engine.logClock().setAlone(false);
    return node;
  }
}
