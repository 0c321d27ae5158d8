package heartwood.tests.simulation;

import heartwood.engine.command.script.ScriptThread;

/** Runs one seed, for a caller whose class loader has other classes. Stateless. */
public final class OneSeed {
  private OneSeed() {}

  /** Takes the name of a mode, such as {@code NODE}, and a seed. Throws the seed's failure. */
  public static void main(String[] args) {
    SimulateCommand.Mode mode = SimulateCommand.Mode.valueOf(args[0]);
    long seed = Long.parseLong(args[1]);
    ScriptThread.run(() -> mode.of(seed, null).run(SimulateCommand.DEFAULT_STEPS));
  }
}
