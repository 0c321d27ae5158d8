package heartwood.testsupport.commands;

import java.util.function.Predicate;
import java.util.function.Supplier;

/** The families of commands that are compared with a real server. Immutable. */
public enum CommandFamily {
  /** Its replies have an order that Redis keeps. */
  ORDERED,
  CALLERS,
  STRINGS_AND_HASHES,
  LISTS,
  SETS,
  SORTED_SETS,
  SORTS,
  GEO,
  HYPERLOGLOGS,
  STREAMS,
  BITS,
  CONDITIONAL_WRITES,
  NEWER_OPTIONS,
  /**
   * Streams as work queues. Only some of its commands get random mistakes: in the others, a mistake
   * would make replies depend on the clock or on a group's counters.
   */
  QUEUES;

  /**
   * @param features whether the server has a command, such as "DELEX", or an option: "SET IFEQ"
   */
  public Supplier<byte[][]> commands(RandomCommands random, long seed, Predicate<String> features) {
    return switch (this) {
      case ORDERED -> new RandomOrderedCollections(random, features)::next;
      case CALLERS -> new RandomCallers(random, features)::next;
      case STRINGS_AND_HASHES -> random::timeless;
      case LISTS -> new RandomLists(seed)::next;
      case SETS -> amongOthers(random, new RandomSetCommands(random)::next);
      case SORTED_SETS -> amongOthers(random, new RandomSortedSetCommands(random)::next);
      case SORTS -> new RandomSorts(seed)::next;
      case GEO -> new RandomGeoCommands(seed)::next;
      case HYPERLOGLOGS -> new RandomHyperLogLogs(seed)::next;
      case STREAMS -> amongOthers(random, new RandomStreamCommands(random)::next);
      case BITS -> amongOthers(random, new RandomBits(random, features)::next);
      case CONDITIONAL_WRITES ->
          amongOthers(random, new RandomConditionalWrites(random, features)::next);
      case NEWER_OPTIONS -> amongOthers(random, new RandomNewerOptions(random, features)::next);
      case QUEUES -> new RandomQueueCommands(random, features)::next;
    };
  }

  /** One command of five is of another family. */
  private static Supplier<byte[][]> amongOthers(
      RandomCommands commands, Supplier<byte[][]> family) {
    return () -> commands.random.nextInt(5) == 0 ? commands.timeless() : family.get();
  }
}
