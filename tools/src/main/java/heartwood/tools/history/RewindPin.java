package heartwood.tools.history;

import heartwood.engine.history.UndoHold;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * The pin with which {@code heartwood rewind} keeps its moment from the preview to the last page.
 * Confined to its client's thread.
 */
final class RewindPin {
  /** An interrupted run leaves its pin, so that it can be resumed for this long. */
  private static final int SECONDS = 86_400;

  private final Rewind rewind;
  private final RetryingClient cluster;
  private final String name;

  /**
   * @param user empty for the default user. A pin belongs to its user, so each needs its own name
   */
  RewindPin(Rewind rewind, String user) {
    this.rewind = rewind;
    cluster = rewind.cluster();
    String suffix = user.isEmpty() ? "" : "-%08x".formatted(user.hashCode());
    name = "rewind-" + rewind.toRevision() + "-" + rewind.untilRevision() + suffix;
  }

  /** Whether an earlier run of this undo was interrupted or refused. */
  boolean isLeftOver() {
    return exists(name) || isHeld();
  }

  /** Above the quota, the undo goes on without the pin, because its pages hold the moment. */
  void set() {
    Reply reply = cluster.call("TIMELINE", "PIN", name, "@" + rewind.toRevision(), "EX", SECONDS);
    if (!ServerError.of(reply).isOverQuota()) {
      RewindCommand.require(reply, "TIMELINE PIN");
    }
  }

  void remove() {
    cluster.call("TIMELINE", "UNPIN", name);
  }

  /**
   * Ends a run that max-data-bytes has refused. The pin would keep the cluster full for a day, so
   * it goes if the cluster's own hold, which lasts an hour, has taken over.
   */
  Failure onRefused(UndoSpace.Refused refusal) {
    String message = "the undo is incomplete: " + refusal.getMessage();
    if (isHeld()) {
      remove();
      return Failure.unhealthy(message);
    }
    String advice = ". Raise max-data-bytes, and run the command again with --to @";
    String pinned =
        ". The pin of this undo keeps its history for a day, or until TIMELINE UNPIN " + name;
    return Failure.unhealthy(
        message
            + advice
            + (rewind.toRevision() + " --until @" + rewind.untilRevision())
            + (exists(name) ? pinned : ""));
  }

  /** Only an undo's last page removes its hold, and a run with nothing to change sends no page. */
  void removeHolds() {
    if (rewind.selection().blockedIn == null) {
      existingHolds().forEach(hold -> cluster.call("TIMELINE", "UNPIN", hold));
    }
  }

  private boolean isHeld() {
    return !existingHolds().isEmpty();
  }

  /** A list of keys has a hold for each batch, so this asks in one round trip for each database. */
  private List<String> existingHolds() {
    List<String> existing = new ArrayList<>();
    for (int database : rewind.selection().databases()) {
      List<String> holds = holds(database);
      List<Reply> replies =
          cluster.callAll(
              database,
              holds.stream().map(hold -> Words.of("TIMELINE", "RESOLVE", "#" + hold)).toList());
      for (int i = 0; i < holds.size(); i++) {
        if (replies.get(i) instanceof Reply.Array) {
          existing.add(holds.get(i));
        }
      }
    }
    return existing;
  }

  /** The names that the cluster gives to the holds of this undo. */
  private List<String> holds(int database) {
    Selection selection = rewind.selection();
    List<String> names = new ArrayList<>();
    for (List<byte[]> batch : selection.batches()) {
      List<byte[]> options = new ArrayList<>();
      selection.addKeys(options, batch);
      rewind.addScope(options);
      names.add(UndoHold.nameOf(rewind.toRevision(), database, selection.pattern(), options));
    }
    return names;
  }

  private boolean exists(String pin) {
    return cluster.call("TIMELINE", "RESOLVE", "#" + pin) instanceof Reply.Array;
  }
}
