package heartwood.engine.command.data.common;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.KeyEntry;
import org.jspecify.annotations.Nullable;

/**
 * A condition for a new expiry. A key or field without an expiry counts as expiring infinitely
 * late, so it never meets GT.
 */
public enum ExpiryCondition {
  NX,
  XX,
  GT,
  LT;

  /** Null if the argument names no condition. */
  public static @Nullable ExpiryCondition at(Arguments args, int argument) {
    return args.constant(argument, values());
  }

  public boolean allows(long present, long wanted) {
    boolean hasExpiry = present != KeyEntry.NO_EXPIRY;
    return switch (this) {
      case NX -> !hasExpiry;
      case XX -> hasExpiry;
      case GT -> hasExpiry && wanted > present;
      case LT -> !hasExpiry || wanted < present;
    };
  }
}
