package heartwood.engine.command.data.history.merge;

import heartwood.testsupport.commands.Incident;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Random writes that only set and add, and random selections of them. Stateless. */
@NullMarked
final class ModelWrites {
  static final List<String> KEYS = List.of("hash", "zset", "json", "string");
  private static final List<String> FIELDS = List.of("a", "b", "c", "whole");

  private ModelWrites() {}

  /** A command on one key. The field is empty if it writes no single field. */
  record Step(String key, String field, String line) {
    String name() {
      return line.split(" ", -1)[0];
    }
  }

  /** One revision. */
  record Write(Origin origin, List<Step> steps) {}

  /** Empty values select everything. The scale 0 leaves the selected commands out. */
  record Choice(@Nullable Origin origin, Set<String> commands, String field, int scale) {
    boolean takes(Write write, Step step) {
      return (origin == null || origin.address.equals(write.origin.address))
          && (commands.isEmpty() || commands.contains(step.name()))
          && (field.isEmpty() || field.equals(step.field));
    }

    /** The command as it was meant, with its last number multiplied. */
    Stream<Step> corrected(Step step) {
      Matcher number = Pattern.compile(" ([0-9.]+)( [a-z]+)?$").matcher(step.line);
      if (scale == 0 || !number.find()) {
        return Stream.of();
      }
      String scaled =
          new BigDecimal(number.group(1))
              .multiply(BigDecimal.valueOf(scale))
              .stripTrailingZeros()
              .toPlainString();
      String line =
          step.line.substring(0, number.start(1)) + scaled + step.line.substring(number.end(1));
      return Stream.of(new Step(step.key, step.field, line));
    }

    String options() {
      return (scale == 0 ? "" : " SCALE " + scale)
          + (origin == null ? "" : origin.addressOption())
          + commands.stream().map(each -> " COMMAND " + each).collect(Collectors.joining())
          + (field.isEmpty() ? "" : " FIELD " + field + " PATH $." + field);
    }
  }

  static List<Write> draw(long seed, boolean deletes) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Write> writes = new ArrayList<>();
    for (int i = 5 + random.nextInt(40); i > 0; i--) {
      // A transaction writes each part once. Otherwise history could not tell its steps apart.
      Map<String, Step> steps = new LinkedHashMap<>();
      do {
        Step step = drawStep(random, pick(random, KEYS));
        steps.put(step.key + step.field + step.name().equals("PEXPIREAT"), step);
        // Nor does it say which field a HINCRBYFLOAT beside a HSET wrote.
        if (steps.values().stream().anyMatch(each -> each.name().equals("HINCRBYFLOAT"))) {
          steps.values().removeIf(each -> each.name().equals("HSET"));
        }
      } while (random.nextInt(3) == 0);
      String key = pick(random, List.of("hash", "zset", "string"));
      writes.add(
          new Write(
              pick(random, List.of(Origin.A1, Origin.A2, Origin.B1, Origin.C1)),
              deletes && random.nextInt(12) == 0
                  ? List.of(new Step(key, "", "DEL " + key))
                  : steps.values().stream()
                      .sorted(Comparator.comparing(step -> step.name().equals("PEXPIREAT")))
                      .toList()));
    }
    return writes;
  }

  private static Step drawStep(SplittableRandom random, String key) {
    String field = key.equals("string") ? "" : pick(random, FIELDS);
    long whole = random.nextLong(1, 1L << 40);
    // Quarters are exact in every type's arithmetic.
    String number = field.equals("whole") ? "" + whole : whole + pick(random, List.of(".25", ".5"));
    String hashAddition = field.equals("whole") ? "HINCRBY" : "HINCRBYFLOAT";
    boolean adds = random.nextInt(3) > 0;
    String format =
        switch (random.nextInt(10) == 0 ? "expiry" : key) {
          case "expiry" -> "PEXPIREAT %1$s " + (Incident.END_MILLIS + 1_000_000 + whole);
          case "hash" -> (adds ? hashAddition : "HSET") + " %s %s %s";
          case "zset" -> (adds ? "ZINCRBY" : "ZADD") + " %1$s %3$s %2$s";
          case "json" -> (adds ? "JSON.NUMINCRBY" : "JSON.SET") + " %s $.%s %s";
          default -> (adds ? "INCRBY" : "SETEX") + " %1$s " + (adds ? "" : whole + " ") + whole;
        };
    return new Step(
        key, format.startsWith("PEXPIREAT") ? "" : field, format.formatted(key, field, number));
  }

  static Choice choose(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Set<String>> commands =
        List.of(
            Set.of(),
            Set.of(),
            Set.of("DEL"),
            Set.of("ZINCRBY", "JSON.NUMINCRBY"),
            Set.of("ZADD", "JSON.SET", "DEL"),
            Set.of("PEXPIREAT"));
    Set<String> scalable = Set.of("ZADD", "ZINCRBY", "JSON.SET", "JSON.NUMINCRBY", "INCRBY");
    boolean scales = random.nextInt(4) == 0;
    return new Choice(
        random.nextInt(4) == 0 ? null : Origin.A1,
        scales ? scalable : pick(random, commands),
        random.nextInt(3) == 0 ? pick(random, FIELDS) : "",
        scales ? 3 : 0);
  }

  /** A document shows a sum of decimals as 2.0, and a sum of integers as 2. */
  static String numbersOf(IncidentServer server, String key) {
    return server.read(key).toString().replaceAll("\\.0\\b", "");
  }

  private static boolean exists(IncidentServer server, String key) {
    return !server.call("TYPE " + key).equals("none");
  }

  static long send(IncidentServer server, Stream<Step> steps) {
    String lines = steps.map(Step::line).collect(Collectors.joining("; "));
    return lines.isEmpty() ? server.data.revision : server.write("", lines);
  }

  static <T> T pick(SplittableRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Creates the keys, and returns the last revision. With many members, a value has rows. */
  static long fill(IncidentServer server, long seed) {
    int padding = seed % 2 == 0 ? 0 : 200;
    server.write("", "HSET hash pad 1" + UndoCase.many(padding, " pad%d 1"));
    server.write("", "ZADD zset 1 pad" + UndoCase.many(padding, " 1 pad%d"));
    return server.write("", "JSON.SET json $ {\"a\":1,\"b\":2,\"c\":3,\"whole\":4}");
  }

  /** History has no trace of a command that finds no key, so those are left out. */
  static List<Step> effectiveSteps(Write write, IncidentServer server) {
    return write.steps.stream()
        .filter(step -> !step.name().matches("DEL|PEXPIREAT") || exists(server, step.key))
        .toList();
  }
}
