package heartwood.engine.search.aggregate;

import java.util.function.Consumer;

/** One step of the pipeline. */
interface Stage {
  void accept(Row row, Consumer<Row> next);

  /** Passes on what it has kept, after the last row. */
  default void finish(Consumer<Row> next) {}
}
