package heartwood.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs I/O whose failure should fail the test, where no checked exception can pass. Stateless. */
public final class Unchecked {
  /** I/O with a result. */
  public interface Call<T> {
    T get() throws IOException;
  }

  /** I/O without a result. */
  public interface Task {
    void run() throws IOException;
  }

  private Unchecked() {}

  public static <T> T get(Call<T> call) {
    try {
      return call.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void run(Task task) {
    try {
      task.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
