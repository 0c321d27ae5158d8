package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Caller;
import heartwood.engine.command.Connection;
import heartwood.engine.command.acl.Denial;
import heartwood.engine.command.acl.Users;
import heartwood.engine.keyspace.Rights;
import heartwood.resp.ReplySink;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/** The commands and logins that this node has refused, for ACL LOG. Thread-safe. */
final class AclLog implements Users.DenialListener {
  /** As in Redis, a denial counts toward one of the latest entries if that is equal and recent. */
  private static final int GROUPED_ENTRIES = 10;

  private static final long GROUPED_MILLIS = 60_000;

  /** A client that has not logged in chooses the name, so it may be long. */
  private static final int MAX_NAME_LENGTH = 256;

  private record Event(Denial.Reason reason, Rights.Place place, String object, String user) {}

  private record Entry(
      long id, Event event, long count, String client, long createdMillis, long updatedMillis) {}

  private final LiveConfig config;
  private final Clock clock;
  private final Deque<Entry> newestFirst = new ArrayDeque<>();
  private long nextId;

  AclLog(LiveConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
  }

  @Override
  public synchronized void onDenied(Denial denial, String user, Rights.Place place, Caller caller) {
    String name = user.substring(0, Math.min(user.length(), MAX_NAME_LENGTH));
    Event event = new Event(denial.reason(), place, denial.object(), name);
    long now = clock.millis();
    String client =
        caller instanceof Connection connection
            ? ClientLine.toKeep(connection, now)
            : ClientLine.ofForwarded(caller);
    newestFirst.addFirst(counted(event, client, now));
    while (newestFirst.size() > config.get(Directives.ACLLOG_MAX_LEN)) {
      newestFirst.removeLast();
    }
  }

  /** Returns a new entry, or removes an equal one and returns its successor. */
  private Entry counted(Event event, String client, long now) {
    Iterator<Entry> entries = newestFirst.iterator();
    for (int i = 0; i < GROUPED_ENTRIES && entries.hasNext(); i++) {
      Entry entry = entries.next();
      if (entry.event().equals(event) && now - entry.updatedMillis() <= GROUPED_MILLIS) {
        entries.remove();
        return new Entry(entry.id(), event, entry.count() + 1, client, entry.createdMillis(), now);
      }
    }
    return new Entry(nextId++, event, 1, client, now, now);
  }

  synchronized void clear() {
    newestFirst.clear();
  }

  private synchronized List<Entry> latest(long maxCount) {
    return newestFirst.stream().limit(maxCount).toList();
  }

  /** Replies with the latest entries, the newest first. */
  void writeTo(ReplySink reply, long maxCount) {
    List<Entry> entries = latest(maxCount);
    long now = clock.millis();
    reply.array(entries.size());
    for (Entry entry : entries) {
      Event event = entry.event();
      reply.map(10);
      field(reply, "count", entry.count());
      field(reply, "reason", event.reason().name().toLowerCase(Locale.ROOT));
      field(reply, "context", event.place().name().toLowerCase(Locale.ROOT));
      field(reply, "object", event.object());
      field(reply, "username", event.user());
      reply.bulk("age-seconds");
      reply.doubleValue(Math.max(0, now - entry.updatedMillis()) / 1000.0);
      field(reply, "client-info", entry.client());
      field(reply, "entry-id", entry.id());
      field(reply, "timestamp-created", entry.createdMillis());
      field(reply, "timestamp-last-updated", entry.updatedMillis());
    }
  }
}
