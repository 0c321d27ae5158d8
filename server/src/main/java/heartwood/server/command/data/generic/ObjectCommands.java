package heartwood.server.command.data.generic;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ListValue;
import heartwood.server.keyspace.SetValue;
import heartwood.server.keyspace.SortedSetValue;
import heartwood.server.keyspace.StreamId;
import heartwood.server.keyspace.StreamValue;

/**
 * OBJECT and MEMORY USAGE: the names and numbers that tools expect from Redis. Values are stored
 * differently here.
 */
public final class ObjectCommands {
  /**
   * The approximate memory that Redis needs for a key, its dictionary entry and its object header.
   */
  private static final long KEY_OVERHEAD_BYTES = 56;

  private static final long FIELD_OVERHEAD_BYTES = 24;
  private static final long ELEMENT_OVERHEAD_BYTES = 2;
  private static final long ENTRY_OVERHEAD_BYTES = 8;
  private static final int DEFAULT_SAMPLES = 5;

  private ObjectCommands() {}

  public static void register(CommandTable table) {
    table.read("object|encoding", ObjectCommands::encoding);
    table.read("object|refcount", (args, keyspace, reply) -> number(args, keyspace, reply, 1));
    table.read("object|idletime", (args, keyspace, reply) -> number(args, keyspace, reply, 0));
    table.read("object|freq", ObjectCommands::freq);
    table.read("memory|usage", ObjectCommands::memoryUsage);
  }

  /** OBJECT ENCODING key: the encoding that Redis would use. */
  private static void encoding(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.find(args.bytes(2));
    KeyType type = entry.type();
    if (type == null) {
      reply.nullBulk();
    } else if (type == KeyType.STRING) {
      reply.bulk(keyspace.string(entry).encoding());
    } else if (type == KeyType.HASH) {
      reply.bulk(keyspace.hash(entry).encoding());
    } else if (type == KeyType.LIST) {
      reply.bulk(keyspace.list(entry).encoding());
    } else if (type == KeyType.SET) {
      reply.bulk(keyspace.set(entry).encoding());
    } else if (type == KeyType.SORTED_SET) {
      reply.bulk(keyspace.sortedSet(entry).encoding());
    } else {
      reply.bulk("stream");
    }
  }

  /** OBJECT REFCOUNT and IDLETIME: values are not shared, and access times are not recorded. */
  private static void number(Arguments args, Keyspace keyspace, ReplySink reply, long number) {
    if (keyspace.find(args.bytes(2)).exists()) {
      reply.integer(number);
    } else {
      reply.nullBulk();
    }
  }

  private static void freq(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!keyspace.find(args.bytes(2)).exists()) {
      reply.nullBulk();
      return;
    }
    throw new CommandException(
        "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note"
            + " that when switching between policies at runtime LRU and LFU data will take some"
            + " time to adjust.");
  }

  /** MEMORY USAGE key [SAMPLES n]: an estimate in bytes, from the sizes of some fields. */
  private static void memoryUsage(Arguments args, Keyspace keyspace, ReplySink reply) {
    long samples = DEFAULT_SAMPLES;
    for (int i = 3; i < args.count(); i++) {
      if (args.is(i, "samples") && i + 1 < args.count()) {
        samples = Numbers.requireLong(args, ++i);
        if (samples < 0) {
          throw Errors.syntax();
        }
      } else {
        throw Errors.syntax();
      }
    }
    KeyEntry entry = keyspace.find(args.bytes(2));
    if (!entry.exists()) {
      reply.nullBulk();
      return;
    }
    long bytes = KEY_OVERHEAD_BYTES + args.length(2);
    if (entry.type() == KeyType.STRING) {
      bytes += entry.size();
    } else if (entry.type() == KeyType.HASH) {
      bytes += hashBytes(keyspace.hash(entry), samples == 0 ? Long.MAX_VALUE : samples);
    } else if (entry.type() == KeyType.LIST) {
      bytes += listBytes(keyspace.list(entry), samples == 0 ? Long.MAX_VALUE : samples);
    } else if (entry.type() == KeyType.SET) {
      bytes += setBytes(keyspace.set(entry), samples == 0 ? Long.MAX_VALUE : samples);
    } else if (entry.type() == KeyType.SORTED_SET) {
      bytes += sortedSetBytes(keyspace.sortedSet(entry), samples == 0 ? Long.MAX_VALUE : samples);
    } else {
      bytes += streamBytes(keyspace.stream(entry), samples == 0 ? Long.MAX_VALUE : samples);
    }
    reply.integer(bytes);
  }

  private static long hashBytes(HashValue hash, long samples) {
    long[] met = new long[2]; // fields, bytes
    hash.page(
        0,
        Math.min(samples, hash.size()),
        (field, value) -> {
          met[0]++;
          met[1] += FIELD_OVERHEAD_BYTES + field.length + value.remaining();
        });
    return met[0] == 0 ? FIELD_OVERHEAD_BYTES * hash.size() : met[1] * hash.size() / met[0];
  }

  private static long listBytes(ListValue list, long samples) {
    long count = Math.min(samples, list.size());
    long[] bytes = {0};
    list.forEach(0, count, element -> bytes[0] += ELEMENT_OVERHEAD_BYTES + element.remaining());
    return bytes[0] * list.size() / count;
  }

  private static long setBytes(SetValue set, long samples) {
    long[] met = new long[2]; // members, bytes
    set.page(
        0,
        Math.min(samples, set.size()),
        member -> {
          met[0]++;
          met[1] += FIELD_OVERHEAD_BYTES + member.length;
        });
    return met[1] * set.size() / met[0];
  }

  private static long streamBytes(StreamValue stream, long samples) {
    long[] met = new long[2]; // entries, bytes
    stream.forEach(
        StreamId.ZERO,
        StreamId.MAX,
        false,
        entry -> {
          met[0]++;
          met[1] += ENTRY_OVERHEAD_BYTES + entry.byteCount();
          return met[0] < samples;
        });
    return met[0] == 0 ? 0 : met[1] * stream.size() / met[0];
  }

  private static long sortedSetBytes(SortedSetValue set, long samples) {
    long[] met = new long[2]; // members, bytes
    set.page(
        0,
        Math.min(samples, set.size()),
        each -> {
          met[0]++;
          met[1] += 2 * FIELD_OVERHEAD_BYTES + each.member().length;
        });
    return met[1] * set.size() / met[0];
  }
}
