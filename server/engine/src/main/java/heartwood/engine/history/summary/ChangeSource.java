package heartwood.engine.history.summary;

import java.util.function.Consumer;

/** Finds the changes of one key at a time. Valid within one command. */
public interface ChangeSource {
  /**
   * Visits the changes of a key of the selected database, each part at most once.
   *
   * @return false if some may be missing, because the key is too large or has too many writes
   */
  boolean visit(byte[] key, Consumer<PartChange> visitor);
}
