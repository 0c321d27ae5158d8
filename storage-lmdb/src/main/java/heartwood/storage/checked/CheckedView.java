package heartwood.storage.checked;

import heartwood.storage.TablesView;
import org.jspecify.annotations.Nullable;

/** A transaction of {@link CheckedTables}. */
interface CheckedView {
  /** The same transaction, whose values include the checksums. */
  TablesView plain();

  /** The sums that this transaction sees, or null if the tables have none. */
  @Nullable StoredSums sums();
}
