package heartwood.storage.version;

import heartwood.storage.RowKinds;
import heartwood.storage.Table;
import heartwood.storage.TablesView;
import heartwood.storage.history.FloorSource;
import java.util.Arrays;

/** The floors in the table {@code current}. Stateless. */
record FloorTable(Table current, RowKinds kinds) implements FloorSource {
  /** After this many steps from floor to floor, a search is cheaper. */
  private static final int STEPS = 8;

  @Override
  public Walk open(TablesView view) {
    return new TableWalk(new TableSource(view.cursor(current), Long.MAX_VALUE));
  }

  private final class TableWalk implements Walk {
    private final TableSource rows;

    /** The prefix of the last floor at or before the key; empty before the first floor. */
    private byte[] beginning = {};

    private long floor;

    /** The prefix of the first floor after the key. The cursor is on it. */
    private byte[] next = {};

    private boolean hasNext;

    TableWalk(TableSource rows) {
      this.rows = rows;
      stand(rows.seek(new byte[] {kinds.floors()}));
    }

    private void stand(boolean isOnRow) {
      hasNext = isOnRow && rows.key().get(rows.key().position()) == kinds.floors();
      if (hasNext) {
        next = new byte[rows.key().remaining() - 1];
        rows.key().get(rows.key().position() + 1, next);
      }
    }

    @Override
    public boolean covers(byte[] key, long died) {
      for (int steps = 0; hasNext && Arrays.compareUnsigned(next, key) <= 0; steps++) {
        if (steps == STEPS) {
          search(key);
        }
        beginning = next;
        floor = kinds.floorOf(rows.value());
        stand(rows.next());
      }
      return beginning.length > 0
          && died <= floor
          && key.length >= beginning.length
          && Arrays.equals(key, 0, beginning.length, beginning, 0, beginning.length);
    }

    /** Moves to the last floor at or before a key. There must be one. */
    private void search(byte[] key) {
      byte[] after = new byte[key.length + 2];
      after[0] = kinds.floors();
      System.arraycopy(key, 0, after, 1, key.length);
      stand(rows.seekBefore(after));
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
