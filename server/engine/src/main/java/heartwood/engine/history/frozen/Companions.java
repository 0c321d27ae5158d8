package heartwood.engine.history.frozen;

import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Finds out whether the ids in a deleted list may have been given out again. Confined to the thread
 * of its keyspace, valid within one command.
 *
 * <p>BullMQ keeps the ids of waiting jobs in {@code bull:mail:wait}, each job in {@code
 * bull:mail:<id>}, and the last id in {@code bull:mail:id}. If those <i>companions</i> were deleted
 * too and clients have created them again, then an old id in the list names another job.
 */
final class Companions {
  private static final int MAX_ID_BYTES = 256;
  private static final byte[] COUNTER = {'i', 'd'};

  private final UndoneKey list;
  private final byte[] prefix;

  Companions(UndoneKey list) {
    this.list = list;
    int length = list.key.length;
    while (length > 0 && list.key[length - 1] != ':') {
      length--;
    }
    prefix = Arrays.copyOf(list.key, length);
  }

  /**
   * Whether the key {@code <prefix><element>} existed at the start of the undo's interval, or at a
   * revision.
   */
  boolean isId(ByteBuffer element, long revision) {
    return prefix.length > 0
        && element.remaining() <= MAX_ID_BYTES
        && test(
            element,
            other ->
                other.at(list.scope.toRevision()).entry().exists()
                    || other.at(revision).entry().exists());
  }

  boolean isCounterCreatedAgain(Slice slice) {
    return isCreatedAgain(ByteBuffer.wrap(COUNTER), slice);
  }

  /** Whether a selected write deleted the key of an id, and a client has created it again. */
  boolean isCreatedAgain(ByteBuffer id, Slice slice) {
    return test(
        id,
        other -> {
          boolean[] isCreated = {false};
          boolean[] isFound = {false};
          boolean isWhole =
              other.walk(
                  list.scope.toRevision(),
                  list.keyspace.history().lastRevision(),
                  (newer, older) -> {
                    slice.takeRows(1, 0);
                    isFound[0] =
                        isCreated[0]
                            && newer.type() == null
                            && other.isIn(list.scope, newer.revision());
                    isCreated[0] =
                        older.type() == null
                            && !list.operations.isRewind(
                                other.recorded.commandOf(newer.revision()));
                    return !isFound[0];
                  });
          // If the key has too many versions to read, assume so if it was absent at the end of the
          // interval.
          return isFound[0] || (!isWhole && !other.at(list.scope.untilRevision()).entry().exists());
        });
  }

  /**
   * Tests the key with the list's prefix and this suffix. False if it has no history, or the user
   * may not read it.
   */
  private boolean test(ByteBuffer suffix, Predicate<UndoneKey> condition) {
    byte[] key =
        ByteBuffer.allocate(prefix.length + suffix.remaining())
            .put(prefix)
            .put(suffix.duplicate())
            .array();
    try {
      return condition.test(
          new UndoneKey(list.keyspace, list.scope, list.operations, key, list.records));
    } catch (BelowFloorException | ForbiddenKeyException e) {
      return false;
    }
  }
}
