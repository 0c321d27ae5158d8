package heartwood.engine.command;

/**
 * The commands that the request of an internal command carries, for code that sees the request but
 * does not run it. They may carry commands themselves. Stateless.
 */
@FunctionalInterface
public interface CarriedCommands {
  /** Receives each command in turn. The arguments are valid during the call. */
  @FunctionalInterface
  interface Visitor {
    void command(CommandSpec spec, Arguments args, int database);
  }

  void forEach(Arguments request, Visitor visitor);
}
