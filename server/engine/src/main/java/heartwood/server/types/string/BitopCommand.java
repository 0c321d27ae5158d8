package heartwood.server.types.string;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.event.NotificationClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * BITOP. It works page by page, so it holds only the rows that it writes. It skips the pages in
 * which no source has a row, and does not store zero chunks: a sparse bitmap stays sparse.
 */
final class BitopCommand {
  private static final int FIRST_SOURCE = 3;

  private enum Operation {
    AND,
    OR,
    XOR,
    NOT,
    /** In the first source, and in no other. */
    DIFF,
    /** In another source, and not in the first. */
    DIFF1,
    /** In the first source, and in another. */
    ANDOR,
    /** In exactly one source. */
    ONE
  }

  private BitopCommand() {}

  static void register(CommandTable table) {
    table.write("bitop", BitopCommand::bitop);
  }

  /** BITOP operation destination key [key ...]: replies with the length of the longest source. */
  private static void bitop(Arguments args, Keyspace keyspace, ReplySink reply) {
    Operation operation = requireOperation(args);
    List<StringValue> sources = new ArrayList<>();
    long length = 0;
    for (int i = FIRST_SOURCE; i < args.count(); i++) {
      StringValue source = StringValue.open(keyspace, args.bytes(i));
      source.keepOpen();
      sources.add(source);
      length = Math.max(length, source.length());
    }
    KeyEntry destination = keyspace.find(args.bytes(2));
    if (length > 0) {
      KeyType former = destination.type();
      destination.setExpiry(KeyEntry.NO_EXPIRY);
      store(operation, sources, length, StringValue.over(keyspace, destination));
      keyspace.events().ofReplaced(destination, former);
      keyspace.events().ofKey(NotificationClass.STRING, "set", destination);
    } else if (destination.exists()) {
      keyspace.writer().remove(destination);
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", destination);
    }
    reply.integer(length);
  }

  private static Operation requireOperation(Arguments args) {
    Operation operation =
        Arrays.stream(Operation.values())
            .filter(each -> args.is(1, each.name().toLowerCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow(Errors::syntax);
    boolean hasOneSource = args.count() == FIRST_SOURCE + 1;
    if (operation == Operation.NOT && !hasOneSource) {
      throw new CommandException("ERR BITOP NOT must be called with a single source key.");
    }
    if (hasOneSource && comparesFirstWithOthers(operation)) {
      throw new CommandException(
          "ERR BITOP " + operation + " must be called with at least two source keys.");
    }
    return operation;
  }

  private static boolean comparesFirstWithOthers(Operation operation) {
    return operation == Operation.DIFF
        || operation == Operation.DIFF1
        || operation == Operation.ANDOR;
  }

  private static void store(
      Operation operation, List<StringValue> sources, long length, StringValue result) {
    result.setZeros(length);
    long position = nextPage(operation, sources, 0);
    while (position < length) {
      int pageBytes = (int) Math.min(StringValue.PAGE_BYTES, length - position);
      result.fill(position, combine(operation, sources, position, pageBytes));
      position = nextPage(operation, sources, position + StringValue.PAGE_BYTES);
    }
  }

  /** The first page from the given one on whose result may have a set bit. */
  private static long nextPage(Operation operation, List<StringValue> sources, long position) {
    if (operation == Operation.NOT) {
      return position;
    }
    long next = Long.MAX_VALUE;
    for (int i = 0; i < sources.size() && next > position; i++) {
      next = Math.min(next, sources.get(i).skipGap(position));
    }
    return next - next % StringValue.PAGE_BYTES;
  }

  private static byte[] combine(
      Operation operation, List<StringValue> sources, long position, int pageBytes) {
    BitSet result = page(sources.get(0), position, pageBytes);
    BitSet others = new BitSet();
    BitSet repeated = new BitSet();
    for (StringValue source : sources.subList(1, sources.size())) {
      BitSet next = page(source, position, pageBytes);
      switch (operation) {
        case AND -> result.and(next);
        case OR -> result.or(next);
        case XOR -> result.xor(next);
        case ONE -> {
          BitSet again = (BitSet) next.clone();
          again.and(result);
          repeated.or(again);
          result.or(next);
        }
        default -> others.or(next);
      }
    }
    switch (operation) {
      case NOT -> result.flip(0, pageBytes * 8);
      case DIFF -> result.andNot(others);
      case DIFF1 -> {
        result.and(others);
        result.xor(others);
      }
      case ANDOR -> result.and(others);
      case ONE -> result.andNot(repeated);
      default -> {}
    }
    return result.toByteArray();
  }

  /** The order of bits within a byte is not that of Redis, but no operation depends on it. */
  private static BitSet page(StringValue source, long position, int pageBytes) {
    long length = Math.min(pageBytes, source.length() - position);
    return length <= 0 ? new BitSet() : BitSet.valueOf(source.range(position, (int) length));
  }
}
