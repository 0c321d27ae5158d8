package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.cli.UnknownKeys;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that each key of {@code --keys} exists, or has existed since a revision. It asks HISTORY,
 * because the user of an undo needs no right to read the keys in another way. Stateless.
 */
final class ListedKeys {
  private static final int TYPE_POSITION = 3;

  private ListedKeys() {}

  /**
   * Empty if all keys are known, or if there is no list. It also checks the keys that a pattern
   * leaves out, because a misread line may not match it.
   *
   * @param option names the revision for the user
   */
  static List<String> warnings(
      RetryingClient cluster, Selection selection, long revision, String option) {
    if (!selection.hasKeyFile()) {
      return List.of();
    } else if (cluster.call("ACL", "CHECK", "HISTORY", "key") instanceof Reply.Array denial
        && Words.text(denial.elements().get(0)).equals("command")) {
      return List.of(
          "WARNING: the user may not check that the listed keys exist. Add +history with ACL SETUSER.");
    }
    List<byte[]> unknown = new ArrayList<>();
    long keyCount = selection.batches().stream().mapToLong(List::size).sum();
    try (Progress progress = Progress.beginKeys("checking the list", keyCount)) {
      for (List<byte[]> batch : selection.batches()) {
        List<byte[]> left = batch;
        for (int database : selection.databases()) {
          left = unknownIn(cluster, database, left, revision);
        }
        unknown.addAll(left);
        progress.add(batch.size());
      }
    }
    return UnknownKeys.report(unknown, "neither now nor at any time since " + option);
  }

  private static List<byte[]> unknownIn(
      RetryingClient cluster, int database, List<byte[]> keys, long revision) {
    List<Reply> replies =
        cluster.callAll(
            database,
            keys.stream().map(key -> Words.of("HISTORY", key, "COUNT", 1, "NOVALUES")).toList());
    List<byte[]> unknown = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (!showsKeySince(replies.get(i), revision)) {
        unknown.add(keys.get(i));
      }
    }
    return unknown;
  }

  private static boolean showsKeySince(Reply history, long revision) {
    if (!(history instanceof Reply.Array versions)) {
      return ServerError.of(history).is("PURGED");
    } else if (versions.elements().isEmpty()) {
      return false;
    }
    List<Reply> newest = Words.list(versions.elements().get(0));
    return !Words.text(newest.get(TYPE_POSITION)).equals("none")
        || Words.number(newest.get(0)) > revision;
  }
}
