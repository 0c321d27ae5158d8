package heartwood.storage.history;

import heartwood.storage.TablesView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the urgent floors. A floor is the oldest readable revision of a key prefix. It is urgent if
 * older versions must leave the disk soon, as after a purge. Confined to the thread that writes.
 */
@FunctionalInterface
public interface UrgentFloors {
  /**
   * The prefix and the revision of a key's floor, or else of the next floor after the key. It may
   * return a floor that is not urgent, with the revision 0. Null if there is none.
   */
  Map.@Nullable Entry<byte[], Long> atOrAfter(TablesView view, byte[] key);
}
