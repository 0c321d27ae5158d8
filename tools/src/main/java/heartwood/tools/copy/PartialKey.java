package heartwood.tools.copy;

import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Progress;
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
  private final String name;

  /** As of the last part. Expired fields can empty a hash. */
  private boolean exists;

  private boolean lacksPendingEntries;

  PartialKey(Target target, Journal journal, Progress progress) {
    this.target = target;
    this.journal = journal;
    this.progress = progress;
    name = target.ownKey() + ":" + UUID.randomUUID();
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
    List<Reply> replies = run(commands);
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
    List<List<byte[]>> commands = new ArrayList<>();
    commands.add(
        expiry == ValueVisitor.NO_EXPIRY
            ? Words.of("PERSIST", name)
            : Words.of("PEXPIREAT", name, expiry));
    commands.add(Words.of(replaces ? "RENAME" : "RENAMENX", name, key));
    commands.add(Words.of("DEL", name));
    commands.addAll(journal.recordWritten(UUID.randomUUID(), List.of(key)));
    return !run(commands).get(1).equals(new Reply.IntegerReply(0));
  }

  void delete() {
    target.transact(List.of(Words.of("DEL", name)));
    exists = false;
    lacksPendingEntries = false;
  }

  private List<Reply> run(List<List<byte[]>> commands) {
    Reply reply = target.transact(commands);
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
