package heartwood.tools.copy;

import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Stdio;

/**
 * Removes the history of a {@link PartialKey} where an erasure of the real key would miss it. An
 * erasure finds that name only through a rename in the real key's history. Confined to one thread.
 *
 * @param name that of the partial key
 */
record PartialHistory(Target target, String name) {
  /** Whether a rename would leave the value's history under the temporary name alone. */
  enum Stranded {
    YES,
    NO,
    /** The user may not read history. */
    UNKNOWN
  }

  /** To be called after a write of the partial key. */
  Stranded afterRenameTo(byte[] key) {
    String moment = "@" + (target.lastRevision() - 1); // The last one hides no key.
    Reply reply = target.call("AT", moment, "EXISTS", key);
    if (isExcluded(reply)) {
      return isExcluded(target.call("AT", moment, "EXISTS", name)) ? Stranded.NO : Stranded.YES;
    }
    boolean isKnown = reply instanceof Reply.IntegerReply || ServerError.of(reply).is("COMPACTED");
    return isKnown || !hasExclusions() ? Stranded.NO : Stranded.UNKNOWN;
  }

  /** The other causes of COMPACTED say "no longer kept". */
  private static boolean isExcluded(Reply reply) {
    ServerError error = ServerError.of(reply);
    return error.is("COMPACTED") && error.message().contains("is not kept");
  }

  private boolean hasExclusions() {
    return !target.info("history").getOrDefault("history_exclude_pattern", "").isEmpty()
        || Words.infoNumber(target.info("cache"), "cache_enabled") == 1;
  }

  void purge() {
    String error = Words.error(target.call("TIMELINE", "PURGE", name));
    if (error != null) {
      warn("the history keeps a value under the temporary name " + name + " (" + error + ")");
    }
  }

  void warnOfUnknown(byte[] key) {
    warn(
        "if %s is a cache key or excluded from history, the history keeps its value under the temporary name %s"
            .formatted(KeyText.quote(key), name));
  }

  /** Printed at once, because the run may be interrupted, and the journal forgets the name. */
  private void warn(String text) {
    Stdio.err()
        .printf(
            "WARNING: %s. To remove it, run this as an administrator in database %d:%n  TIMELINE PURGE %s%n",
            text, target.database(), name);
  }
}
