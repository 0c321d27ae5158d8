package heartwood.engine.history.patch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.QueueType;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Writes the {@link ListEdit}s of a patch. Confined to the thread of its keyspace, valid within one
 * revision.
 */
final class ListPatcher {
  private final Keyspace keyspace;
  private final PastValues values;
  private final KeyPatch patch;
  private final QueueType type;

  ListPatcher(Keyspace keyspace, PastValues values, KeyPatch patch) {
    this.keyspace = keyspace;
    this.values = values;
    this.patch = patch;
    type = (QueueType) requireNonNull(patch.type());
  }

  /** The removals come first, in the order of their indexes. Then the returns, from inside out. */
  void apply() {
    List<ListEdit> removals = patch.elements().stream().filter(ListEdit::isRemoval).toList();
    if (!removals.isEmpty()) {
      remove(removals);
    }
    for (ListEdit edit : patch.elements().subList(removals.size(), patch.elements().size())) {
      push(edit.isLeft(), read(values.at(edit.source(), patch.key()), edit.first(), edit.end()));
    }
  }

  /**
   * A list changes only at its ends. So this drops all elements from the nearer end on, and pushes
   * the others again.
   */
  private void remove(List<ListEdit> removals) {
    PastValues.Value now = values.now(patch.key());
    long size = now.entry().size();
    long first = removals.get(0).first();
    long end = removals.get(removals.size() - 1).end();
    boolean isLeft = end < size - first;
    List<ByteBuffer> kept = new ArrayList<>();
    long next = isLeft ? 0 : first;
    for (ListEdit edit : removals) {
      kept.addAll(read(now, next, edit.first()));
      next = edit.end();
    }
    kept.addAll(read(now, next, isLeft ? next : size));
    type.drop(keyspace, now.entry(), isLeft, isLeft ? end : size - first);
    push(isLeft, kept);
  }

  private List<ByteBuffer> read(PastValues.Value list, long first, long end) {
    List<ByteBuffer> elements = new ArrayList<>();
    if (first < end) {
      type.forEachFrom(
          list.view(),
          list.entry(),
          first,
          element -> {
            keyspace.meter().collect(element.remaining());
            elements.add(ByteBuffer.wrap(KeyLayout.bytes(element)));
            return elements.size() < end - first;
          });
    }
    return elements;
  }

  /** The elements keep their order. */
  private void push(boolean isLeft, List<ByteBuffer> elements) {
    keyspace.writer().flush();
    if (isLeft) {
      Collections.reverse(elements);
    }
    if (!elements.isEmpty()) {
      type.push(keyspace, keyspace.find(patch.key()), isLeft, elements);
    }
  }
}
