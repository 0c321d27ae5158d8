package heartwood.engine.command.data;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.history.diff.DiffType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the engine needs of a type of values. This interface has the commands and the
 * payloads. {@link KeyType} has what the keyspace needs. A type that is also a {@code ScalarType}
 * or a {@code MemberType} shows more than its size in history. One that is a {@code UnitType} or a
 * {@code TreeType} is merged part by part. Stateless.
 */
public interface DataType extends DiffType {
  /**
   * Where a value is dumped.
   *
   * @param hasExpiries what {@link #hasFieldExpiries} has returned
   * @param willBuffer hears of bytes that the writer holds before they reach its stream
   */
  record Dump(RdbWriter writer, boolean hasExpiries, LongConsumer willBuffer) {}

  /** The type of a key that exists. */
  static DataType of(KeyEntry entry) {
    return (DataType) entry.requireType();
  }

  /** The type that restores a payload. */
  static DataType of(Keyspace keyspace, ValueType rdbType) {
    for (KeyType each : keyspace.types().all()) {
      if (each instanceof DataType type && type.rdbType() == rdbType) {
        return type;
      }
    }
    throw new CommandException(PayloadCheck.BAD_FORMAT);
  }

  void registerCommands(CommandTable table);

  /** The type of its values in RDB files and payloads. */
  ValueType rdbType();

  /** Whether a value needs an RDB format that has expiries of fields. */
  default boolean hasFieldExpiries(Keyspace keyspace, KeyEntry entry) {
    return false;
  }

  /** Why Redis would refuse a file with this value, or null. */
  default @Nullable String faultInRedis(Keyspace keyspace, KeyEntry entry) {
    return null;
  }

  /** Writes a value element by element, for DUMP and exports. */
  void dump(Keyspace keyspace, KeyEntry entry, Dump out);

  /** A visitor that writes nothing, and throws if a payload breaks a rule of this type. */
  ValueVisitor check(Keyspace keyspace, PayloadCheck check);

  /** A visitor that stores a checked payload under a key that does not exist. */
  ValueVisitor restore(Keyspace keyspace, KeyEntry entry);
}
