package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.query.QueryParser;
import heartwood.engine.search.query.Scorer;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.IndexDefinition;
import java.util.HashMap;
import java.util.Map;

/** The options that FT.SEARCH and FT.AGGREGATE share. Confined to one command. */
final class QueryOptions {

  private static final int FIRST_DIALECT_WITH_ARRAYS = 3;
  private static final int BYTES_A_PARAMETER = 128;

  private final Keyspace keyspace;
  private final SearchMeter meter;
  private final Map<String, byte[]> parameters = new HashMap<>();
  private int dialect;
  private boolean isVerbatim;
  private Scorer scorer = Scorer.DEFAULT;

  QueryOptions(Keyspace keyspace, SearchMeter meter) {
    this.keyspace = keyspace;
    this.meter = meter;
    dialect = (int) SharedLimit.SEARCH_DIALECT.read(keyspace.present().latest());
  }

  /** Reads the option at a position, if it is one of these. Returns the position after it. */
  int read(Arguments args, int position) {
    if (args.is(position, "verbatim")) {
      isVerbatim = true;
      return position + 1;
    } else if (args.is(position, "params")) {
      return readParameters(args, position);
    } else if (args.is(position, "dialect")) {
      dialect = number(args, position, 1);
      Errors.require(
          dialect >= 1 && dialect <= SharedLimit.MAX_DIALECT,
          "DIALECT requires a non negative integer >=1 and <= " + SharedLimit.MAX_DIALECT);
    } else if (args.is(position, "timeout")) {
      meter.setTimeout(number(args, position, 1));
    } else if (args.is(position, "scorer")) {
      scorer = Scorer.named(word(args, position, 1));
    } else if (args.is(position, "language")) {
      String language = ByteStrings.shown(word(args, position, 1));
      Errors.require(
          args.is(position + 1, "english"), "ERR LANGUAGE " + language + " is not supported");
    } else {
      return position;
    }
    return position + 2;
  }

  private int readParameters(Arguments args, int position) {
    int end = endOfCounted(args, position);
    Errors.require((end - position) % 2 == 0, "Parameters must be specified in PARAM VALUE pairs");
    for (int i = position + 2; i < end; i += 2) {
      meter.collect((long) BYTES_A_PARAMETER + args.length(i) + args.length(i + 1));
      String name = ByteStrings.of(args, i);
      if (parameters.put(name, args.bytes(i + 1)) != null) {
        throw new CommandException("Duplicate parameter `" + ByteStrings.shown(name) + "`");
      }
    }
    return end;
  }

  Scorer scorer() {
    return scorer;
  }

  /** Whether a JSON path is shown as an array of all its matches. */
  boolean showsArrays() {
    return dialect >= FIRST_DIALECT_WITH_ARRAYS;
  }

  QueryParser parser(IndexDefinition index) {
    boolean isStrict = IndexAccess.hasChanged(index, keyspace);
    return new QueryParser(
        index,
        parameters,
        dialect,
        isVerbatim,
        isStrict,
        keyspace::has,
        meter::steps,
        meter::collect);
  }

  /** An argument of the option at a position. The first has the offset 1. */
  static String word(Arguments args, int option, int offset) {
    requireArguments(args, option, offset);
    return ByteStrings.of(args, option + offset);
  }

  /** An argument that is not negative. One beyond the range of an int counts as the greatest. */
  static int number(Arguments args, int option, int offset) {
    requireArguments(args, option, offset);
    String error = bad(args, option, "Expected an integer that is not negative");
    long number =
        Numbers.requireRange(
            Numbers.requireLong(args, option + offset, error), 0, Long.MAX_VALUE, error);
    return (int) Math.min(number, Integer.MAX_VALUE);
  }

  /** The position after an option that has a count and then so many arguments. */
  static int endOfCounted(Arguments args, int option) {
    int count = number(args, option, 1);
    requireArguments(args, option, 1L + count);
    return option + 2 + count;
  }

  private static void requireArguments(Arguments args, int option, long count) {
    if (option + count >= args.count()) {
      throw new CommandException(bad(args, option, "Expected an argument, but none provided"));
    }
  }

  private static String bad(Arguments args, int option, String reason) {
    return "Bad arguments for " + args.text(option) + ": " + reason;
  }
}
