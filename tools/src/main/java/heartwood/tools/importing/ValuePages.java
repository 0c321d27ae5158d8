package heartwood.tools.importing;

import heartwood.rdb.EntryId;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one value from a running server with ordinary commands, a page at a time. So a large key
 * neither blocks the server nor fills this tool's memory. Confined to one thread.
 *
 * <p>The size of a page follows the elements before it. So a page of elements that are suddenly far
 * larger needs more memory.
 */
public final class ValuePages {
  static final String JSON_TYPE = "ReJSON-RL";

  private static final int MAX_PAGE_ELEMENTS = 2000;
  private static final int PAGE_BYTES = 1 << 20;

  private final RetryingClient server;
  private final int database;
  private final byte[] key;

  /** Starts small, and follows the size of the elements. */
  private int pageElements = 8;

  private long pageBytes;
  private boolean hasFieldExpiries = true;

  public ValuePages(RetryingClient server, int database, byte[] key) {
    this.server = server;
    this.database = database;
    this.key = key;
  }

  /** The type for a reply to TYPE; null if Heartwood has none. */
  public static @Nullable ValueType typeNamed(String name) {
    return switch (name) {
      case "string" -> ValueType.STRING;
      case "list" -> ValueType.LIST;
      case "set" -> ValueType.SET;
      case "zset" -> ValueType.SORTED_SET;
      case "hash" -> ValueType.HASH;
      case "stream" -> ValueType.STREAM;
      case JSON_TYPE -> ValueType.JSON;
      default -> null;
    };
  }

  public static String describeType(String name) {
    return "a value of the type " + name;
  }

  /** False if the key is absent or unsupported. */
  public boolean read(long expiry, FileVisitor file) {
    String name = Words.text(call("TYPE", key));
    ValueType type = typeNamed(name);
    if (type == null) {
      if (!name.equals("none")) {
        file.unsupported(describeType(name), key, 0);
      }
      return false;
    }
    if (type == ValueType.SET && hasExpiringMembers()) {
      file.unsupported(FileVisitor.EXPIRING_SET, key, 0);
      return false;
    }
    ValueVisitor visitor = file.key(database, key, expiry);
    visitor.begin(type);
    try {
      switch (type) {
        case STRING -> readString(visitor);
        case LIST -> readList(visitor);
        case SET -> scan("SSCAN", page -> page.forEach(each -> visitor.element(take(each))));
        case SORTED_SET -> scan("ZSCAN", page -> readMembers(page, visitor));
        case HASH -> scan("HSCAN", page -> readFields(page, visitor));
        case STREAM -> readStream(visitor);
        case JSON -> readDocument(visitor);
      }
    } catch (KeyChanged e) {
      visitor.end(); // The value is incomplete, which the comparison finds.
      return true;
    }
    visitor.end();
    return true;
  }

  /** Members can expire since Redis 8.12. SSCAN does not show it, so a copy would keep them. */
  private boolean hasExpiringMembers() {
    String error = Words.error(server.callIn(database, "SPTTL", key, "MEMBERS", 1, ""));
    if (error != null && ServerError.of(error).is("NOPERM")) { // So the server has the command.
      throw Failure.failed(
          "cannot see whether members of sets expire. Give the user +spttl: " + error);
    } else if (error != null) {
      return false;
    }
    boolean[] isFound = {false};
    try {
      scan("SSCAN", page -> isFound[0] |= !page.isEmpty() && hasExpiry(page));
      return isFound[0];
    } catch (KeyChanged e) {
      return false;
    }
  }

  private boolean hasExpiry(List<Reply> members) {
    List<byte[]> command = Words.of("SPTTL", key, "MEMBERS", members.size());
    members.forEach(member -> command.add(take(member)));
    return Words.list(call(command.toArray())).stream().anyMatch(ttl -> Words.number(ttl) >= 0);
  }

  private void readString(ValueVisitor visitor) {
    for (long from = 0; ; from += ValueVisitor.PART_BYTES) {
      byte[] part = Words.bytes(call("GETRANGE", key, from, from + ValueVisitor.PART_BYTES - 1));
      if (part.length > 0 || from == 0) {
        visitor.stringPart(part);
      }
      if (part.length < ValueVisitor.PART_BYTES) {
        return;
      }
    }
  }

  /** A document is one page. Without a path, all servers give the same reply. */
  private void readDocument(ValueVisitor visitor) {
    Reply text = call("JSON.GET", key);
    if (!(text instanceof Reply.Null)) {
      visitor.document(Words.bytes(text));
    }
  }

  private void readList(ValueVisitor visitor) {
    for (long from = 0; ; ) {
      List<Reply> page = Words.list(call("LRANGE", key, from, from + nextPage() - 1));
      if (page.isEmpty()) {
        return;
      }
      page.forEach(each -> visitor.element(take(each)));
      from += page.size();
    }
  }

  private void scan(String command, Consumer<List<Reply>> onPage) {
    String cursor = "0";
    do {
      List<Reply> page = Words.list(call(command, key, cursor, "COUNT", nextPage()));
      cursor = Words.text(page.get(0));
      onPage.accept(Words.list(page.get(1)));
    } while (!cursor.equals("0"));
  }

  private void readMembers(List<Reply> page, ValueVisitor visitor) {
    for (int i = 0; i < page.size(); i += 2) {
      String score = Words.text(page.get(i + 1)).replace("inf", "Infinity");
      visitor.member(take(page.get(i)), Double.parseDouble(score));
    }
  }

  private void readFields(List<Reply> page, ValueVisitor visitor) {
    List<byte[]> fields = new ArrayList<>();
    for (int i = 0; i < page.size(); i += 2) {
      fields.add(take(page.get(i)));
    }
    List<Reply> expiries = expiries(fields);
    for (int i = 0; i < fields.size(); i++) {
      long expiry = expiries.isEmpty() ? -1 : Words.number(expiries.get(i));
      if (expiry >= -1) { // Otherwise the field has just expired.
        visitor.field(fields.get(i), take(page.get(2 * i + 1)), Math.max(0, expiry));
      }
    }
  }

  /** Empty if the server has no expiry of fields. */
  private List<Reply> expiries(List<byte[]> fields) {
    if (!hasFieldExpiries || fields.isEmpty()) {
      return List.of();
    }
    List<byte[]> command = Words.of("HPEXPIRETIME", key, "FIELDS", fields.size());
    command.addAll(fields);
    Reply reply = server.callAll(database, List.of(command)).get(0);
    hasFieldExpiries = !ServerError.of(reply).isUnknownCommand();
    return hasFieldExpiries ? Words.list(checked(reply)) : List.of();
  }

  private void readStream(ValueVisitor visitor) {
    long length = 0;
    for (EntryId from = EntryId.ZERO; from != null; ) {
      List<Reply> page = Words.list(call("XRANGE", key, from, "+", "COUNT", nextPage()));
      for (Reply entry : page) {
        List<Reply> parts = Words.list(Words.list(entry).get(1));
        visitor.entry(firstId(entry), parts.stream().map(this::take).toList());
      }
      length += page.size();
      from = after(page);
    }
    Reply info = call("XINFO", "STREAM", key);
    Reply highestDeleted = Words.field(info, "max-deleted-entry-id");
    visitor.streamState(
        id(Words.field(info, "last-generated-id")),
        Math.max(length, numberOr(Words.field(info, "entries-added"), 0)),
        highestDeleted instanceof Reply.Null ? EntryId.ZERO : id(highestDeleted));
    for (Reply group : Words.list(call("XINFO", "GROUPS", key))) {
      readGroup(group, visitor);
    }
  }

  private void readGroup(Reply group, ValueVisitor visitor) {
    byte[] name = Words.bytes(Words.field(group, "name"));
    long now = System.currentTimeMillis();
    visitor.group(
        name,
        id(Words.field(group, "last-delivered-id")),
        numberOr(Words.field(group, "entries-read"), ValueVisitor.UNKNOWN));
    boolean[] hasReleased = {false};
    forEachPending(
        name,
        null,
        entry -> {
          List<Reply> facts = Words.list(entry);
          hasReleased[0] |= isReleased(entry);
          long deliveredMillis = System.currentTimeMillis() - Words.number(facts.get(2));
          visitor.pending(firstId(entry), deliveredMillis, Words.number(facts.get(3)));
        });
    for (Reply consumer : Words.list(call("XINFO", "CONSUMERS", key, name))) {
      byte[] consumerName = Words.bytes(Words.field(consumer, "name"));
      long idle = Words.number(Words.field(consumer, "idle"));
      long inactive = numberOr(Words.field(consumer, "inactive"), idle);
      visitor.consumer(
          consumerName, now - idle, inactive < 0 ? ValueVisitor.UNKNOWN : now - inactive);
      forEachPending(name, consumerName, entry -> visitor.owned(firstId(entry)));
    }
    if (hasReleased[0]) {
      forEachPending(
          name,
          null,
          entry -> {
            if (isReleased(entry)) {
              visitor.released(firstId(entry));
            }
          });
    }
  }

  /** XPENDING shows an entry that XNACK has released with the idle time -1. */
  private static boolean isReleased(Reply entry) {
    return Words.number(Words.list(entry).get(2)) < 0;
  }

  private void forEachPending(byte[] group, byte @Nullable [] consumer, Consumer<Reply> visitor) {
    for (EntryId from = EntryId.ZERO; from != null; ) {
      List<byte[]> command = Words.of("XPENDING", key, group, from, "+", MAX_PAGE_ELEMENTS);
      if (consumer != null) {
        command.add(consumer);
      }
      List<Reply> page = Words.list(call(command.toArray()));
      page.forEach(visitor);
      from = page.size() < MAX_PAGE_ELEMENTS ? null : after(page);
    }
  }

  /** The id after the last one of a page; null if nothing can follow. */
  private static @Nullable EntryId after(List<Reply> page) {
    if (page.isEmpty()) {
      return null;
    }
    EntryId last = firstId(page.get(page.size() - 1));
    if (last.sequence() != -1) {
      return new EntryId(last.millis(), last.sequence() + 1);
    }
    return last.millis() == -1 ? null : new EntryId(last.millis() + 1, 0);
  }

  private static EntryId firstId(Reply entry) {
    return id(Words.list(entry).get(0));
  }

  private static EntryId id(Reply reply) {
    String[] parts = Words.text(reply).split("-", 2);
    return new EntryId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
  }

  private static long numberOr(Reply reply, long otherwise) {
    return reply instanceof Reply.IntegerReply integer ? integer.value() : otherwise;
  }

  private byte[] take(Reply element) {
    byte[] bytes = Words.bytes(element);
    pageBytes += bytes.length;
    return bytes;
  }

  /** The number of elements to ask for. */
  private int nextPage() {
    pageElements =
        pageBytes > PAGE_BYTES
            ? Math.max(1, pageElements / 2)
            : Math.min(MAX_PAGE_ELEMENTS, 2 * pageElements);
    pageBytes = 0;
    return pageElements;
  }

  private Reply call(Object... words) {
    return checked(server.callIn(database, words));
  }

  private static Reply checked(Reply reply) {
    if (String.valueOf(Words.error(reply)).matches("(WRONGTYPE|NOGROUP|ERR no such key).*")) {
      throw new KeyChanged();
    }
    return reply;
  }

  /** The key was replaced or deleted between two pages. */
  private static final class KeyChanged extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
