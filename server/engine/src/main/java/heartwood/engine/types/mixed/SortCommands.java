package heartwood.engine.types.mixed;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.list.ListEnd;
import heartwood.engine.types.list.ListValue;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** SORT and SORT_RO. */
public final class SortCommands {
  /** The minimum memory that a value needs while it waits to be returned or stored. */
  private static final int VALUE_BYTES = 16;

  /** The memory of a parsed pattern, for each of its two arguments. */
  private static final int PATTERN_BYTES = 64;

  private SortCommands() {}

  public static void register(CommandTable table) {
    table.read("sort_ro", SortCommands::sortRo);
    table.writeOrRead("sort", "sort_ro", SortCommands::sort);
  }

  /**
   * SORT key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC | DESC] [ALPHA] [STORE
   * destination]: replies with the elements in order or, with STORE, with their number.
   */
  private static void sort(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortRequest request = parse(args, true, keyspace);
    List<byte[]> elements = SortInput.of(request, keyspace.find(args.bytes(1)), keyspace);
    if (request.destination() == 0) {
      reply(request, elements, keyspace, reply);
    } else {
      reply.integer(store(request, elements, keyspace, args.bytes(request.destination())));
    }
  }

  /** SORT_RO: SORT without STORE. */
  private static void sortRo(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortRequest request = parse(args, false, keyspace);
    KeyEntry entry = keyspace.find(args.bytes(1));
    reply(request, SortInput.of(request, entry, keyspace), keyspace, reply);
  }

  private static void reply(
      SortRequest request, List<byte[]> elements, Keyspace keyspace, ReplySink reply) {
    List<SortPattern> gets = request.gets();
    if (gets.isEmpty()) {
      reply.array(elements.size());
      elements.forEach(reply::bulk);
      return;
    }
    long count = (long) elements.size() * gets.size();
    new FoundBytes(keyspace).add(count * VALUE_BYTES);
    keyspace.budget().willVisit(count);
    reply.array(Math.toIntExact(count));
    for (byte[] element : elements) {
      for (SortPattern get : gets) {
        ByteBuffer value = get.valueFor(element, keyspace);
        keyspace.budget().willRepeat(value == null ? 0 : value.remaining());
        ReplyParts.bulkOrNull(reply, value);
      }
    }
  }

  /** Replaces a key of any type by a list of the result, or deletes it if that is empty. */
  private static long store(
      SortRequest request, List<byte[]> elements, Keyspace keyspace, byte[] key) {
    List<ByteBuffer> values = values(request, elements, keyspace);
    KeyEntry entry = keyspace.find(key);
    if (!values.isEmpty()) {
      KeyType former = entry.type();
      ListValue list = ListValue.over(keyspace, entry);
      list.push(ListEnd.RIGHT, values);
      keyspace.events().ofReplaced(entry, former);
      keyspace.events().ofKey(NotificationClass.LIST, "sortstore", entry);
    } else if (entry.exists()) {
      keyspace.writer().remove(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
    }
    return values.size();
  }

  /**
   * The values to store for the elements. A value that GET does not find is stored as an empty
   * string.
   */
  private static List<ByteBuffer> values(
      SortRequest request, List<byte[]> elements, Keyspace keyspace) {
    FoundBytes bytes = new FoundBytes(keyspace);
    List<ByteBuffer> values = new ArrayList<>();
    keyspace.budget().willVisit((long) elements.size() * request.gets().size());
    for (byte[] element : elements) {
      if (request.gets().isEmpty()) {
        values.add(ByteBuffer.wrap(element));
      }
      for (SortPattern get : request.gets()) {
        ByteBuffer view = get.valueFor(element, keyspace);
        int length = view == null ? 0 : view.remaining();
        bytes.add(length + VALUE_BYTES);
        ByteBuffer value = ByteBuffer.allocate(length);
        values.add(view == null ? value : value.put(view.duplicate()).flip());
      }
    }
    return values;
  }

  private static SortRequest parse(Arguments args, boolean mayStore, Keyspace keyspace) {
    keyspace.meter().collect((long) args.count() * PATTERN_BYTES); // There may be a million GETs.
    SortRequest request = SortRequest.parse(args, mayStore);
    SortPattern by = request.by();
    boolean readsBy = by != null && by.namesKeys();
    if ((readsBy || !request.gets().isEmpty()) && !keyspace.rights().mayReadAnyKey(args)) {
      throw new CommandException(
          "ERR "
              + (readsBy ? "BY" : "GET")
              + " option of SORT denied due to insufficient ACL permissions.");
    }
    return request;
  }
}
