package heartwood.engine.command;

/** Something that answers Redis commands: this product, the real one, or a model of them. */
public interface Server extends AutoCloseable {
  /** The reply as {@link TreeSink} would have it. */
  Object call(byte[]... command);

  /** Runs a {@link CommandLine}. */
  default Object ask(String line) {
    return call(CommandLine.parse(line));
  }

  @Override
  void close();
}
