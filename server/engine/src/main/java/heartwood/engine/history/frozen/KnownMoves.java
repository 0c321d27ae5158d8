package heartwood.engine.history.frozen;

import heartwood.engine.history.StateWriter;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of the {@link MoveCheck}s of one job. Otherwise each key that a large
 * transaction moved data into would judge all sources of that transaction again. Confined to one
 * thread.
 */
final class KnownMoves {
  private static final int MAX_REVISIONS = 256;

  /** For each revision, whether its moves must stay because a source cannot be restored. */
  private final Map<Long, Boolean> results = new LinkedHashMap<>();

  /** How often the results have become invalid. */
  private long generation;

  @Nullable Boolean mustStay(long revision) {
    return results.get(revision);
  }

  void put(long revision, boolean mustStay) {
    results.put(revision, mustStay);
    if (results.size() > MAX_REVISIONS) {
      results.remove(results.keySet().iterator().next());
    }
  }

  /** Forgets all results, because a client has written a source, which may now be a conflict. */
  void invalidate() {
    results.clear();
    generation++;
  }

  long generation() {
    return generation;
  }

  void encode(StateWriter out) {
    out.number(generation).number(results.size());
    results.forEach((revision, mustStay) -> out.number(revision).flag(mustStay));
  }

  void decode(ByteBuffer in) {
    generation = in.getLong();
    for (long count = in.getLong(); count > 0; count--) {
      results.put(in.getLong(), StateWriter.flagIn(in));
    }
  }
}
