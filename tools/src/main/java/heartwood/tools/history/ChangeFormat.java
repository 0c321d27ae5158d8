package heartwood.tools.history;

import java.io.IOException;

/** Writes the change feed to a {@link RecordOutput}. Confined to one thread. */
sealed interface ChangeFormat permits ChangeLines, ChangeTable {
  void add(FeedItem item) throws IOException;

  /** No further item of this revision follows. Afterwards, nothing is held back. */
  default void endRevision() throws IOException {}

  /** Everything up to this id has been added. */
  default void reach(String id) throws IOException {}
}
