package heartwood.tools.copy;

import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
import heartwood.tools.copy.PartialHistory.Stranded;
import heartwood.tools.importing.ValueCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The key in the target under which a large value is built, so that no client sees a part of it. It
 * has a TTL, which removes it after an abandoned run. Confined to one thread.
 */
final class PartialKey implements ValueCommands.Sink {
  private static final long KEEP_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** The value cannot be completed. */
  static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Broken(String reason) {
      super(reason, null, false, false);
    }
  }

  private final Target target;
  private final Journal journal;
  private final Progress progress;

  /** New for each attempt, so the name that is renamed was never purged. */
  private String name;

  /** Whether a part may have been written since the last rename or deletion. */
  private boolean isBegun;

  /** As of the last part. Expired fields can empty a hash. */
  private boolean exists;

  private boolean lacksPendingEntries;

  PartialKey(Target target, Journal journal, Progress progress) {
    this.target = target;
    this.journal = journal;
    this.progress = progress;
    name = newName(target);
  }

  private static String newName(Target target) {
    return target.ownKey() + ":" + UUID.randomUUID();
  }

  @Override
  public void onPart(List<List<byte[]>> part) {
    List<List<byte[]>> commands = exists ? new ArrayList<>() : journal.recordPartial(name);
    int checkPosition = commands.size();
    commands.add(Words.of("EXISTS", name));
    for (List<byte[]> command : part) {
      command.set(1, Words.word(name));
      commands.addAll(StreamCommands.ordinaryFormOf(command));
    }
    commands.add(Words.of("PEXPIRE", name, KEEP_MILLIS));
    isBegun = true;
    List<Reply> replies = checked(target.transact(commands));
    if (isOne(replies.get(checkPosition)) != exists) {
      throw new Broken("its partial copy was deleted or evicted");
    }
    exists = isOne(replies.get(replies.size() - 1));
    for (int i = 0; i < commands.size(); i++) {
      lacksPendingEntries |= StreamCommands.hasIgnoredEntry(commands.get(i), replies.get(i));
    }
    progress.add(0);
  }

  @Override
  public void onEnd(List<List<byte[]>> part) {
    onPart(part);
  }

  boolean exists() {
    return exists;
  }

  boolean lacksPendingEntries() {
    return lacksPendingEntries;
  }

  /** Gives the value its name and expiry. False if the key exists, and must stay. */
  boolean tryRename(byte[] key, long expiry, boolean replaces) {
    PartialHistory history = new PartialHistory(target, name);
    Stranded stranded = history.afterRenameTo(key);
    List<List<byte[]>> commands = new ArrayList<>();
    commands.add(
        expiry == ValueVisitor.NO_EXPIRY
            ? Words.of("PERSIST", name)
            : Words.of("PEXPIREAT", name, expiry));
    commands.add(Words.of("RENAME", name, key));
    commands.addAll(journal.recordWritten(UUID.randomUUID(), List.of(key)));
    if (stranded != Stranded.YES) {
      commands.add(journal.forgetPartial()); // Otherwise a repeated run would purge it.
    }
    Reply reply = target.transactUnlessExists(replaces ? List.of() : List.of(key), commands);
    if (reply instanceof Reply.Null) {
      return false;
    } else if (!ServerError.of(reply).is("EXECUTED")) {
      checked(reply);
    }
    isBegun = false;
    if (stranded == Stranded.YES) {
      history.purge();
    } else if (stranded == Stranded.UNKNOWN) {
      history.warnOfUnknown(key);
    }
    return true;
  }

  /** Abandons the parts so far, with their history. */
  void delete() {
    if (isBegun) {
      target.transact(List.of(Words.of("DEL", name)));
      journal.purgeAbandoned(name);
      name = newName(target);
    }
    isBegun = false;
    exists = false;
    lacksPendingEntries = false;
  }

  private static List<Reply> checked(Reply reply) {
    List<Reply> replies = reply instanceof Reply.Array all ? all.elements() : List.of(reply);
    for (Reply each : replies) {
      if (each instanceof Reply.SimpleError error) {
        throw new Broken(error.message());
      }
    }
    return replies;
  }

  private static boolean isOne(Reply reply) {
    return Words.number(reply) == 1;
  }
}
