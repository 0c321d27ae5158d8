package heartwood.engine.history.patch;

import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Applies the edits of a patch to a document in memory. Stateless. */
public final class PatchedTree {
  private static final byte[] OBJECT = {'{', '}'};

  private PatchedTree() {}

  /** The document that a patch would leave, for a preview. The caller must not save it. */
  public static TreeType.Tree of(Keyspace keyspace, TreeType type, KeyPatch patch) {
    PastValues values = new PastValues(keyspace);
    PastValues.Value base =
        patch.base() > KeyPatch.NOTHING
            ? values.at(patch.base(), patch.key())
            : values.now(patch.key());
    return edit(
        type,
        type.tree(
            base.view(),
            patch.base() == KeyPatch.NOTHING ? KeyEntry.absent(patch.key()) : base.entry()),
        patch,
        values);
  }

  /** The edits name an object before its members. */
  static TreeType.Tree edit(TreeType type, TreeType.Tree tree, KeyPatch patch, PastValues values) {
    Map<Long, TreeType.Tree> sources = new HashMap<>();
    for (PartEdit edit : patch.parts()) {
      byte[] text = edit.text();
      if (edit.source() != 0) {
        tree.copy(
            edit.names(),
            sources.computeIfAbsent(
                edit.source(),
                revision -> {
                  PastValues.Value old = values.at(revision, patch.key());
                  return type.tree(old.view(), old.entry());
                }));
      } else if (text == null) {
        tree.remove(edit.names());
      } else if (!Arrays.equals(text, OBJECT)
          || tree.shape(edit.names()) != TreeType.Shape.BRANCH) {
        tree.putText(edit.names(), text);
      }
    }
    return tree;
  }
}
