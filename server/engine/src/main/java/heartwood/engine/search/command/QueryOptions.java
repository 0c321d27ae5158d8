package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.query.QueryParser;
import heartwood.engine.search.query.Scorer;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.schema.SearchSyntax;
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
    dialect = (int) SharedLimit.SEARCH_DIALECT.read(keyspace.present().history().latest());
  }

  /** Takes the next option with its values, if it is one of these. */
  boolean tryTake(OptionCursor words) {
    if (words.tryTake("verbatim")) {
      isVerbatim = true;
    } else if (words.tryTake("params")) {
      takeParameters(words);
    } else if (words.tryTake("dialect")) {
      dialect = number(words);
      Errors.require(
          dialect >= 1 && dialect <= SharedLimit.MAX_DIALECT,
          "DIALECT requires a non negative integer >=1 and <= " + SharedLimit.MAX_DIALECT);
    } else if (words.tryTake("timeout")) {
      meter.setTimeout(number(words));
    } else if (words.tryTake("scorer")) {
      scorer = Scorer.named(word(words));
    } else if (words.tryTake("language")) {
      if (!words.tryTake("english")) {
        throw new CommandException(
            "ERR LANGUAGE " + ByteStrings.shown(word(words)) + " is not supported");
      }
    } else {
      return false;
    }
    return true;
  }

  private void takeParameters(OptionCursor words) {
    Arguments pairs = counted(words);
    Errors.require(pairs.count() % 2 == 0, "Parameters must be specified in PARAM VALUE pairs");
    for (int i = 0; i < pairs.count(); i += 2) {
      meter.collect((long) BYTES_A_PARAMETER + pairs.length(i) + pairs.length(i + 1));
      String name = ByteStrings.of(pairs, i);
      if (parameters.put(name, pairs.bytes(i + 1)) != null) {
        throw new CommandException("Duplicate parameter `" + ByteStrings.shown(name) + "`");
      }
    }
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

  /** Takes a value of the option whose keyword was taken last. */
  static String word(OptionCursor words) {
    return SearchSyntax.word(words, words.keyword());
  }

  /**
   * Takes an integer that is not negative. One beyond the range of an int counts as the greatest.
   */
  static int number(OptionCursor words) {
    requireValues(words, 1);
    String error =
        "Bad arguments for " + words.keyword() + ": Expected an integer that is not negative";
    return (int) Math.min(words.takeLong(0, Long.MAX_VALUE, error), Integer.MAX_VALUE);
  }

  /** Takes a count and that many values, and returns the values. */
  static Arguments counted(OptionCursor words) {
    int count = number(words);
    requireValues(words, count);
    return words.args().part(words.take(count), count);
  }

  private static void requireValues(OptionCursor words, int count) {
    if (count > words.remaining()) {
      throw SearchSyntax.bad(words.keyword(), SearchSyntax.NO_ARGUMENT);
    }
  }
}
