package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** BITFIELD and BITFIELD_RO. Each operation touches only the chunks that hold its field. */
final class BitfieldCommands {
  /** The memory that a parsed operation needs. */
  private static final int OPERATION_BYTES = 80;

  private enum Kind {
    GET,
    SET,
    INCRBY
  }

  private record Operation(Kind kind, BitField field, long operand, BitField.Overflow overflow) {}

  private BitfieldCommands() {}

  static void register(CommandTable table) {
    table.write("bitfield", (args, keyspace, reply) -> bitfield(args, keyspace, reply, true));
    table.read("bitfield_ro", (args, keyspace, reply) -> bitfield(args, keyspace, reply, false));
  }

  /**
   * BITFIELD key [GET type offset | SET type offset value | INCRBY type offset increment | OVERFLOW
   * WRAP | SAT | FAIL ...]: replies with a number for each operation: the value for GET, the old
   * one for SET, the new one for INCRBY. An operation that fails has null.
   */
  private static void bitfield(
      Arguments args, Keyspace keyspace, ReplySink reply, boolean mayWrite) {
    List<Operation> operations = parse(args, new FoundBytes(keyspace));
    long length =
        operations.stream()
            .filter(each -> each.kind != Kind.GET)
            .mapToLong(each -> each.field.endByte())
            .max()
            .orElse(0);
    if (length > 0 && !mayWrite) {
      throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
    }
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    boolean grows = length > string.length();
    if (grows) { // As in Redis, even if every operation fails.
      string.overwrite(length - 1, new byte[1], 0, 1);
    }
    boolean isChanged = false;
    reply.array(operations.size());
    for (Operation each : operations) {
      isChanged |= run(each, string, grows, reply);
    }
    if (isChanged) {
      keyspace.events().ofKey(NotificationClass.STRING, "setbit", string.entry());
    }
  }

  /** Returns whether the operation counts as a change. */
  private static boolean run(
      Operation operation, StringValue string, boolean hasGrown, ReplySink reply) {
    BitField field = operation.field;
    long former = field.read(string);
    if (operation.kind == Kind.GET) {
      reply.integer(former);
      return false;
    }
    Long value =
        operation.kind == Kind.SET
            ? field.fit(operation.operand, operation.overflow)
            : field.add(former, operation.operand, operation.overflow);
    if (value == null) {
      reply.nullBulk();
      return false;
    }
    if (value != former) {
      field.write(string, value);
    }
    reply.integer(operation.kind == Kind.SET ? former : value);
    return hasGrown || value != former;
  }

  private static List<Operation> parse(Arguments args, FoundBytes bytes) {
    List<Operation> operations = new ArrayList<>();
    BitField.Overflow overflow = BitField.Overflow.WRAP;
    for (int i = 2; i < args.count(); ) {
      int left = args.count() - i - 1;
      if (args.is(i, "overflow") && left >= 1) {
        overflow = requireOverflow(args, i + 1);
        i += 2;
      } else if (args.is(i, "get") && left >= 2) {
        operations.add(new Operation(Kind.GET, BitField.parse(args, i + 1), 0, overflow));
        i += 3;
      } else if ((args.is(i, "set") || args.is(i, "incrby")) && left >= 3) {
        Kind kind = args.is(i, "set") ? Kind.SET : Kind.INCRBY;
        BitField field = BitField.parse(args, i + 1);
        operations.add(new Operation(kind, field, Numbers.requireLong(args, i + 3), overflow));
        i += 4;
      } else {
        throw Errors.syntax();
      }
      bytes.add(OPERATION_BYTES);
    }
    return operations;
  }

  private static BitField.Overflow requireOverflow(Arguments args, int argument) {
    for (BitField.Overflow each : BitField.Overflow.values()) {
      if (args.is(argument, each.name().toLowerCase(Locale.ROOT))) {
        return each;
      }
    }
    throw new CommandException("ERR Invalid OVERFLOW type specified");
  }
}
