package heartwood.engine.command.data.dump;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;

/** The options of RESTORE. IDLETIME and FREQ are only checked: no key stores its use. */
record RestoreOptions(boolean mayReplace, boolean isTtlAbsolute) {
  private static final int TTL = 2;
  private static final int MAX_FREQUENCY = 255;

  static RestoreOptions parse(Arguments args) {
    boolean mayReplace = false;
    boolean isTtlAbsolute = false;
    boolean hasIdleTime = false;
    boolean hasFrequency = false;
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      if (words.tryTake("replace")) {
        mayReplace = true;
      } else if (words.tryTake("absttl")) {
        isTtlAbsolute = true;
      } else if (!hasFrequency && words.tryTake("idletime", 1)) {
        require(args, words.take(), Long.MAX_VALUE, "ERR Invalid IDLETIME value, must be >= 0");
        hasIdleTime = true;
      } else if (!hasIdleTime && words.tryTake("freq", 1)) {
        require(
            args, words.take(), MAX_FREQUENCY, "ERR Invalid FREQ value, must be >= 0 and <= 255");
        hasFrequency = true;
      } else {
        throw Errors.syntax();
      }
    }
    return new RestoreOptions(mayReplace, isTtlAbsolute);
  }

  /** When the key expires, or {@link KeyEntry#NO_EXPIRY}. */
  long expiry(Arguments args, Keyspace keyspace) {
    long ttl = require(args, TTL, Long.MAX_VALUE, "ERR Invalid TTL value, must be >= 0");
    if (ttl == 0) {
      return KeyEntry.NO_EXPIRY;
    }
    if (isTtlAbsolute) {
      return keyspace.clock().offset().toLogMillis(ttl);
    }
    long stampMillis = keyspace.context().stampMillis();
    if (ttl > Long.MAX_VALUE - stampMillis) {
      throw Errors.invalidExpireTime("restore");
    }
    return stampMillis + ttl;
  }

  private static long require(Arguments args, int argument, long max, String error) {
    return Numbers.requireRange(Numbers.requireLong(args, argument), 0, max, error);
  }
}
