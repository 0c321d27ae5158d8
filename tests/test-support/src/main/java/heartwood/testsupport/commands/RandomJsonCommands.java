package heartwood.testsupport.commands;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** JSON commands over a few small documents, with JSONPath. All words are ASCII. */
public final class RandomJsonCommands extends RandomFamily {
  public RandomJsonCommands(RandomCommands commands) {
    super(commands);
  }

  public String[] write() {
    return switch (random.nextInt(18)) {
      case 0, 1, 2 -> line("JSON.SET", key(), "$", object(3));
      case 3, 4 -> line("JSON.SET", key(), path(), value(2));
      case 5 -> line("JSON.MSET", key(), "$", object(2));
      case 6 -> line("JSON.MERGE", key(), oneOf("$", path()), object(2));
      case 7 -> line(oneOf("JSON.DEL", "JSON.FORGET"), key(), path());
      case 8 -> line("JSON.CLEAR", key(), path());
      case 9 -> line("JSON.TOGGLE", key(), path());
      case 10 -> line("JSON.NUMINCRBY", key(), path(), number());
      case 11 -> line("JSON.NUMMULTBY", key(), path(), number());
      case 12 -> line("JSON.STRAPPEND", key(), path(), string());
      case 13, 14 -> line("JSON.ARRAPPEND", key(), path(), value(1), value(0));
      case 15 -> line("JSON.ARRINSERT", key(), path(), index(), value(1));
      case 16 -> line("JSON.ARRPOP", key(), path(), index());
      default -> line("JSON.ARRTRIM", key(), path(), index(), index());
    };
  }

  public String[] read() {
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> line("JSON.GET", key(), path());
      case 3 -> line("JSON.GET", key(), path(), path());
      case 4 -> line("JSON.MGET", key(), key(), path());
      case 5 -> line("JSON.ARRINDEX", key(), path(), value(0));
      default ->
          line(
              "JSON." + oneOf("TYPE", "STRLEN", "ARRLEN", "OBJLEN", "OBJKEYS", "RESP"),
              key(),
              path());
    };
  }

  private String key() {
    return "doc" + random.nextInt(3);
  }

  private String path() {
    return "$" + oneOf("." + name(), "." + name(), ".*", ".." + name()) + (isIn(2) ? "" : step());
  }

  private String step() {
    return switch (random.nextInt(8)) {
      case 0 -> "['" + name() + "']";
      case 1 -> "[*]";
      case 2 -> "[" + index() + "]";
      case 3 -> "[" + index() + ":" + index() + "]";
      case 4 -> oneOf("[0,1]", "['a','c']");
      case 5 -> "[?(@." + name() + oneOf("==", "!=", "<", ">=") + number() + ")]";
      default -> "." + name();
    };
  }

  private String value(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 8)) {
      case 0, 1 -> number();
      case 2 -> string();
      case 3 -> oneOf("true", "false", "null");
      case 4, 5 -> object(depth - 1);
      default ->
          IntStream.range(0, random.nextInt(5))
              .mapToObj(i -> value(depth - 1))
              .collect(Collectors.joining(",", "[", "]"));
    };
  }

  private String object(int depth) {
    return Stream.of("a", "b", "c")
        .filter(name -> !isIn(4))
        .map(name -> '"' + name + "\":" + value(depth))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private String name() {
    return oneOf("a", "b", "c");
  }

  private String number() {
    return oneOf("1", "2", "-3", "7", "1.5", "-0.25");
  }

  private String string() {
    return oneOf("\"\"", "\"x\"", "\"two words\"", "\"q\\\"\\n\"");
  }

  private String index() {
    return Integer.toString(random.nextInt(-2, 4));
  }
}
