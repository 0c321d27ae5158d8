package heartwood.testsupport.commands;

import java.util.ArrayList;
import java.util.List;

/**
 * SORT over a few lists, sets and sorted sets, and writes to these and to the keys that BY and GET
 * name. Leaves out what Redis replies in the order of its hash tables.
 */
public final class RandomSorts extends RandomFamily {

  public RandomSorts(long seed) {
    super(new RandomCommands(seed));
  }

  public byte[][] next() {
    return RandomCommands.bytes(
        switch (random.nextInt(20)) {
          case 0, 1 -> line("RPUSH", list(), element(), element());
          case 2, 3 -> line("SADD", set(), element(), element());
          case 4 -> line("ZADD", sortedSet(), score(), element(), score(), element());
          case 5 -> line("DEL", oneOf(list(), set(), sortedSet()));
          case 6 -> line("SET", "w_" + element(), oneOf(number(), number(), "x", "", " 7"));
          case 7 -> line("HSET", "h_" + element(), "w", number(), "name", "n" + number());
          case 8 -> line("DEL", "w_" + element(), "h_" + element());
          case 9 -> line("LRANGE", list(), "0", "-1");
          default -> sort();
        });
  }

  private String[] sort() {
    List<String> words = new ArrayList<>();
    boolean isList = isIn(2);
    boolean isStored = isIn(3);
    words.add(isStored || isIn(2) ? "SORT" : "SORT_RO");
    words.add(isList ? list() : oneOf(set(), sortedSet()));
    if (isList && isIn(6)) {
      words.addAll(List.of("BY", oneOf("w_*", "h_*->name"), "ALPHA"));
    } else {
      if (isIn(2)) {
        words.addAll(List.of("BY", oneOf("w_*", "h_*->w", "h_*->none")));
      } else if ((isList || isStored) && isIn(4)) {
        words.addAll(List.of("BY", "nosort"));
      } else if (isIn(2)) {
        words.add("ALPHA");
      }
      if (isIn(3)) {
        words.addAll(List.of("LIMIT", oneOf("0", "1", "3", "-1"), oneOf("0", "2", "5", "-1")));
      }
    }
    if (isIn(3)) {
      words.add(oneOf("ASC", "DESC"));
    }
    if (isIn(3)) {
      words.addAll(List.of("GET", "#", "GET", oneOf("w_*", "h_*->name", "h_*", "fixed")));
    }
    if (isStored) {
      words.addAll(List.of("STORE", list()));
    }
    return words.toArray(new String[0]);
  }

  public String list() {
    return "list" + random.nextInt(4);
  }

  private String set() {
    return "set" + random.nextInt(3);
  }

  private String sortedSet() {
    return "zset" + random.nextInt(3);
  }

  private String element() {
    return random.nextInt(60) == 0 ? oneOf("a", "b*", "") : number();
  }

  /** Never -0, which is stored as 0 here. */
  private String score() {
    return number().replace("-0", "0");
  }

  private String number() {
    return oneOf("", "-", "1", "2") + random.nextInt(10) + oneOf("", "", "", ".5", "e1");
  }
}
