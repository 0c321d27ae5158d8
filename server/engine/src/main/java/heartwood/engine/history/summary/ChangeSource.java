package heartwood.engine.history.summary;

import java.util.function.Consumer;

/** Finds the changes of one key at a time. Valid within one command. */
public interface ChangeSource {
  /**
   * Visits the changes of a key of the selected database, at most one for each of its parts, such
   * as a field or its expiry.
   *
   * @return false if some may be missing, because the key is too large or has too many writes
   */
  boolean visit(byte[] key, Consumer<PartChange> visitor);
}
