package heartwood.engine.command.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffCursor;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.KeyChange;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.resp.ReplySink;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One entry of the feed, with its fields. Immutable once it is built. */
final class FeedEntry {
  private static final int MAX_VALUE_BYTES = 64 << 10;

  /** The memory of an entry besides its key and its value. */
  private static final int OVERHEAD_BYTES = 256;

  private static final int MAX_CHANGES = 200;

  /** The effort of opening both versions of a key. */
  private static final int UNITS_A_DIFF = 100;

  /** The effort of finding that a key has too many rows for the apply thread. */
  private static final int UNITS_A_LONG_PROBE = 5000;

  private static final byte[] LAST = RedisText.ascii("last");
  private static final byte[] YES = RedisText.ascii("1");

  private final ChangeId id;
  private final List<String> names = new ArrayList<>();
  private final List<byte[]> values = new ArrayList<>();
  private long bytes = OVERHEAD_BYTES;

  private FeedEntry(ChangeId id, String event) {
    this.id = id;
    add("event", event);
  }

  /** Reports that there is no other entry up to a position. */
  static FeedEntry progress(ChangeId position) {
    return new FeedEntry(position, "progress");
  }

  static FeedEntry of(ChangeScan change, CommandTable table) {
    HistoryEvent state = change.isReset() ? null : change.state(MAX_VALUE_BYTES);
    KeyType type = state == null ? null : state.type();
    String event;
    if (state == null) {
      event = change.isReset() ? "reset" : "changed";
    } else if (type == null) {
      event = change.operation() == RevisionCauses.EXPIRED ? "expired" : "del";
    } else {
      event = "set";
    }
    FeedEntry entry = new FeedEntry(change.id(), event);
    if (!change.isReset()) {
      entry.add("key", change.key());
      if (change.isTruncated()) {
        entry.add("truncated", "1");
      }
    }
    if (type != null) {
      entry.add("type", type.redisName());
    }
    entry.add("command", RevisionCauses.name(change.operation(), table));
    entry.add("time", Long.toString(change.stampMillis()));
    if (state != null && state.expiry() != KeyEntry.NO_EXPIRY) {
      entry.add("expires", Long.toString(state.expiry()));
    }
    if (state != null && state.value() != null) {
      entry.add("value", state.value());
    }
    Author author = change.author();
    if (author != null) {
      entry.add("user", author.user().getBytes(UTF_8));
      if (author.client() != null) {
        entry.add("client", author.client());
      }
    }
    return entry;
  }

  /** Adds what is known of the sender. */
  void addSender(Sender sender) {
    if (sender.address() != null) {
      add("address", sender.address());
    }
    if (sender.isKnown()) {
      add("connection", SenderText.connection(sender.connection()));
    }
  }

  /** Adds the first page of the changes, and a cursor for TIMELINE SHOW if there are more. */
  void addDiff(Keyspace present, ChangeScan change, CommandTable table, Effort effort) {
    DiffPage page = new DiffPage(MAX_CHANGES, DiffPage.MAX_VALUE_BYTES);
    KeyChange key = change.isReset() ? null : KeyChange.of(present, change);
    boolean isLong = key != null && key.mayScanLong();
    if (key == null || isLong || !key.diff(page)) {
      add("cursor", new DiffCursor(id.number(), true, page.end()).encode(id.revision()));
    } else if (key.unknown() != null) {
      add("unknown", key.unknown().word());
    }
    List<Change> changes = page.take();
    ChangeCommands commands =
        key == null || key.unknown() != null ? null : severalCommands(present, change, table);
    if (commands != null) {
      add("commands", String.join(" ", commands.names()));
    }
    add("changes", Integer.toString(changes.size()));
    for (int i = 0; i < changes.size(); i++) {
      String prefix = i + ".";
      changes.get(i).fields().forEach((name, value) -> add(prefix + name, value));
      if (commands != null) {
        add(prefix + "command", commands.of(changes.get(i)));
      }
      bytes += OVERHEAD_BYTES;
    }
    effort.spend((isLong ? UNITS_A_LONG_PROBE : UNITS_A_DIFF) + page.work());
  }

  /** Null if one command has made all changes of the key. */
  private static @Nullable ChangeCommands severalCommands(
      Keyspace present, ChangeScan change, CommandTable table) {
    CommandRecord record = CommandRecords.find(present, change.id().revision(), change.rawKey());
    if (record == null || record.commands().size() < 2) {
      return null;
    }
    return new ChangeCommands(
        record.commands().stream().map(id -> RevisionCauses.name(id, table)).toList(),
        RevisionCauses.name(change.operation(), table),
        change.row() == null,
        record);
  }

  private void add(String name, String value) {
    add(name, RedisText.ascii(value));
  }

  private void add(String name, byte[] value) {
    names.add(name);
    values.add(value);
    bytes += value.length;
  }

  long revision() {
    return id.revision();
  }

  long bytes() {
    return bytes;
  }

  /**
   * @param isLast whether the reader gets no further entry of this revision
   */
  void reply(boolean isLast, ReplySink reply) {
    reply.array(2);
    reply.bulk(RedisText.ascii(id.toString()));
    reply.array(2 * names.size() + (isLast ? 2 : 0));
    for (int i = 0; i < names.size(); i++) {
      reply.bulk(RedisText.ascii(names.get(i)));
      reply.bulk(values.get(i));
    }
    if (isLast) {
      reply.bulk(LAST);
      reply.bulk(YES);
    }
  }
}
