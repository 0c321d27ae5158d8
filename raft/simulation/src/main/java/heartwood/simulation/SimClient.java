package heartwood.simulation;

/**
 * The base class of simulated clients. A client starts at a random moment, sends requests until it
 * is stopped, and counts the replies. Confined to the simulation.
 */
public abstract class SimClient implements Workload.User {
  protected final Simulation simulation;
  protected final SimRandom random;
  protected final EventQueue events;

  /**
   * The numbers of writes and reads answered since the client started. At the end of a run, the
   * probe client must complete one of each.
   */
  protected long writes;

  protected long reads;
  private boolean isActive;

  protected SimClient(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.events = simulation.events();
  }

  /** Sends the next requests, if the client is active. */
  protected abstract void ask();

  protected final boolean isActive() {
    return isActive;
  }

  @Override
  public final void begin() {
    isActive = true;
    writes = 0;
    reads = 0;
    events.schedule(random.between(0, 50_000), this::ask);
  }

  @Override
  public final void end() {
    isActive = false;
  }

  @Override
  public long writes() {
    return writes;
  }

  @Override
  public final long reads() {
    return reads;
  }
}
