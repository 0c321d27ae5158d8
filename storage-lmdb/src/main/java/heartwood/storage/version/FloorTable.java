package heartwood.storage.version;

import heartwood.storage.RowKinds;
import heartwood.storage.Table;
import heartwood.storage.TablesView;
import heartwood.storage.history.FloorSource;
import heartwood.storage.history.UrgentFloors;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The floors in the table {@code current}. Stateless. */
record FloorTable(Table current, RowKinds kinds) implements FloorSource, UrgentFloors {
  @Override
  public FloorWalk open(TablesView view) {
    return new FloorWalk(new TableSource(view.cursor(current), Long.MAX_VALUE), kinds);
  }

  @Override
  public Map.@Nullable Entry<byte[], Long> atOrAfter(TablesView view, byte[] key) {
    try (FloorWalk walk = open(view)) {
      return walk.urgentAtOrAfter(key);
    }
  }
}
