package heartwood.tools.copy;

import heartwood.resp.Reply;
import heartwood.tools.client.ServerError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

/**
 * Writes small keys in one transaction, and counts the results. Confined to one thread at a time.
 */
record SmallWrites(Target target, Journal journal, boolean replaces, Outcome outcome) {
  /** If one key cancels the transaction, halving finds that key. */
  void write(List<SmallKey> keys) {
    List<byte[]> names = keys.stream().map(SmallKey::name).toList();
    UUID id = UUID.randomUUID();
    List<List<byte[]>> commands = new ArrayList<>();
    keys.forEach(key -> commands.addAll(key.commands()));
    commands.addAll(journal.recordWritten(id, names));
    Reply reply = target.transactUnlessExists(replaces ? List.of() : names, commands);
    if (reply instanceof Reply.Array replies) {
      List<byte[]> written = countWritten(keys, replies.elements().iterator());
      if (written.size() < keys.size()) {
        target.transact(journal.recordWritten(id, written));
      }
    } else if (ServerError.of(reply).is("EXECUTED")) {
      outcome.writtenCount += keys.size();
    } else if (keys.size() > 1) {
      write(keys.subList(0, keys.size() / 2));
      write(keys.subList(keys.size() / 2, keys.size()));
    } else if (reply instanceof Reply.SimpleError error) {
      outcome.failed.add(names.get(0), error.message());
    } else {
      outcome.appeared.add(names.get(0));
    }
  }

  /** Returns the keys whose commands have all succeeded. */
  private List<byte[]> countWritten(List<SmallKey> keys, Iterator<Reply> replies) {
    List<byte[]> written = new ArrayList<>();
    for (SmallKey key : keys) {
      String error = null;
      for (int i = 0; i < key.commands().size(); i++) {
        error = replies.next() instanceof Reply.SimpleError failure ? failure.message() : error;
      }
      if (error == null) {
        written.add(key.name());
      } else {
        outcome.failed.add(key.name(), error);
      }
    }
    outcome.writtenCount += written.size();
    return written;
  }
}
