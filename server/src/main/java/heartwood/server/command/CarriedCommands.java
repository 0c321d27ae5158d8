package heartwood.server.command;

/**
 * The commands that the request of an internal command carries. Statistics, the slow log and the
 * audit log show these, since clients do not know the internal one. Stateless.
 */
@FunctionalInterface
public interface CarriedCommands {
  /** Receives each command in turn. The arguments are valid during the call. */
  @FunctionalInterface
  interface Visitor {
    void command(CommandSpec spec, Arguments args);
  }

  void forEach(Arguments request, Visitor visitor);
}
