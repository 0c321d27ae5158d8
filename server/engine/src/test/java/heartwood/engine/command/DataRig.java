package heartwood.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/**
 * Gives each test a new {@link DataServer}, and fails it after an unplanned internal error.
 *
 * @param <R> the form in which the test reads replies
 */
public abstract class DataRig<R> {
  /** Replies are the trees of {@link TreeSink}. */
  public abstract static class OfTrees extends DataRig<Object> {
    @Override
    protected final Object call(String line) {
      return server.ask(line);
    }
  }

  /** Replies are those trees as text. */
  public abstract static class OfTexts extends DataRig<String> {
    @Override
    protected final String call(String line) {
      return server.ask(line).toString();
    }
  }

  protected final DataServer server = new DataServer();
  protected int plannedErrors;

  protected abstract R call(String line);

  /** Runs commands that must succeed, a millisecond apart. */
  protected void run(String... lines) {
    for (String line : lines) {
      server.stampMillis += line.startsWith("SELECT") ? 0 : 1;
      assertThat(server.ask(line).toString()).as(line).doesNotStartWith("-");
    }
  }

  /** Runs a command, and returns its puts and deletes. */
  protected final List<String> rowsWrittenBy(String line) {
    List<String> writes = new ArrayList<>();
    server.store.recordWrites(writes);
    call(line);
    return List.copyOf(writes);
  }

  protected final int writesOf(String line) {
    return rowsWrittenBy(line).size();
  }

  @AfterEach
  final void nothingFailedThroughOurOwnFault() {
    assertThat(server.executor.internalErrors()).isEqualTo(plannedErrors);
  }
}
