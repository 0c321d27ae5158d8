package heartwood.engine.history.frozen;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.Slice;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the whole string or JSON document that a merge would write now. A {@link ConflictPage}
 * shows only its beginning. Stateless.
 */
final class MergedText {
  private static final int SLICE_ROWS = 1024;

  private MergedText() {}

  /**
   * The merged value of a key for which a preview has listed one; null if there is none. Only for
   * commands that read.
   */
  public static byte @Nullable [] of(
      Keyspace keyspace, UndoScope scope, UndoScope.Operations operations, byte[] key) {
    UndoneKey past = new UndoneKey(keyspace, scope, operations, key);
    WholeTrace trace = new WholeTrace(past, new KnownMoves());
    complete(keyspace, trace::advance);
    KeyType type = trace.mergedType();
    if (type instanceof TreeType trees) {
      TreeMerge merge = new TreeMerge(past, trees);
      complete(keyspace, merge::advance);
      return merge.result().shown(List.of(), Integer.MAX_VALUE).start();
    } else if (type instanceof BytesType) {
      StringMerge merge = new StringMerge(past, trace, type.code());
      complete(keyspace, merge::advance);
      return merge.result();
    }
    return null;
  }

  private static void complete(Keyspace keyspace, Predicate<Slice> step) {
    while (!step.test(Slice.ofRows(SLICE_ROWS))) {
      keyspace.budget().willVisit(SLICE_ROWS);
    }
  }
}
