package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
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
    byte[][] pages = new byte[3][(int) Math.min(StringValue.PAGE_BYTES, length)];
    long position = nextPage(operation, sources, 0);
    while (position < length) {
      int pageBytes = (int) Math.min(StringValue.PAGE_BYTES, length - position);
      byte[] page = combine(operation, sources, position, pages);
      while (pageBytes > 0 && page[pageBytes - 1] == 0) {
        pageBytes--; // Not storing these is part of the layout.
      }
      result.fill(position, page, pageBytes);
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

  /** Returns one of three scratch pages, with the result. The JIT vectorizes these plain loops. */
  private static byte[] combine(
      Operation operation, List<StringValue> sources, long position, byte[][] pages) {
    byte[] result = pages[0];
    byte[] next = pages[1];
    byte[] others = pages[2]; // For ONE: the bits that have occurred twice.
    sources.get(0).copyInto(result, position);
    Arrays.fill(others, (byte) (operation == Operation.NOT ? -1 : 0));
    for (StringValue source : sources.subList(1, sources.size())) {
      source.copyInto(next, position);
      switch (operation) {
        case AND -> and(result, next);
        case OR -> or(result, next);
        case XOR -> xor(result, next);
        case ONE -> {
          xor(result, next);
          or(others, andNot(next, result));
        }
        default -> or(others, next);
      }
    }
    return switch (operation) {
      case NOT, DIFF1 -> andNot(others, result);
      case DIFF, ONE -> andNot(result, others);
      case ANDOR -> and(result, others);
      default -> result;
    };
  }

  private static byte[] and(byte[] target, byte[] other) {
    for (int i = 0; i < target.length; i++) {
      target[i] &= other[i];
    }
    return target;
  }

  private static byte[] andNot(byte[] target, byte[] other) {
    for (int i = 0; i < target.length; i++) {
      target[i] &= (byte) ~other[i];
    }
    return target;
  }

  private static void or(byte[] target, byte[] other) {
    for (int i = 0; i < target.length; i++) {
      target[i] |= other[i];
    }
  }

  private static void xor(byte[] target, byte[] other) {
    for (int i = 0; i < target.length; i++) {
      target[i] ^= other[i];
    }
  }
}
