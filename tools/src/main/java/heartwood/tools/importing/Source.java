package heartwood.tools.importing;

import heartwood.tools.client.RetryingClient;
import java.io.IOException;
import java.util.List;

/** What an import reads from. Confined to one thread. */
interface Source extends AutoCloseable {
  /** Names the source in the position, and in messages. It has no password. */
  String name();

  int shardCount();

  /** The running servers. Empty for files. */
  default List<RetryingClient> servers() {
    return List.of();
  }

  /** Reads all of the source, and writes nothing. */
  void check(SourceCheck check) throws IOException;

  /** Whether {@link #check} is cheap enough to run before every import. */
  boolean isCheckedFirst();

  /** Copies what the writer's marks do not cover, and compares. The caller ends the import. */
  void copy(BatchWriter writer, Unsupported unsupported) throws IOException;

  /** Removes what was kept for resuming. */
  default void onEnded() throws IOException {}

  @Override
  default void close() throws IOException {}
}
