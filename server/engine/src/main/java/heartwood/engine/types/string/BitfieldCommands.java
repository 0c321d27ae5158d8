package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;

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
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (words.tryTake("overflow", 1)) {
        overflow = takeOverflow(words);
      } else if (words.tryTake("get", 2)) {
        operations.add(new Operation(Kind.GET, BitField.parse(args, words.take(2)), 0, overflow));
      } else if (words.tryTake("set", 3)) {
        BitField field = BitField.parse(args, words.take(2));
        operations.add(new Operation(Kind.SET, field, words.takeLong(), overflow));
      } else if (words.tryTake("incrby", 3)) {
        BitField field = BitField.parse(args, words.take(2));
        operations.add(new Operation(Kind.INCRBY, field, words.takeLong(), overflow));
      } else {
        throw Errors.syntax();
      }
      bytes.add(OPERATION_BYTES);
    }
    return operations;
  }

  private static BitField.Overflow takeOverflow(OptionCursor words) {
    BitField.Overflow overflow = words.tryTake(BitField.Overflow.values());
    if (overflow == null) {
      throw new CommandException("ERR Invalid OVERFLOW type specified");
    }
    return overflow;
  }
}
