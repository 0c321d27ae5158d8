package heartwood.engine.command.data.history.merge;

import static java.util.stream.Collectors.joining;

import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.Incident.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * How the bad writes of an {@link Incident} differ from the good ones, which resemble them in every
 * other way.
 */
@NullMarked
enum BadWriter {
  CONNECTIONS,
  ADDRESSES,
  NAME_AT_AN_ADDRESS,
  COMMANDS_OF_A_CONNECTION,
  COMMANDS,
  NAME;

  /** Any but {@link #NAME}. */
  static BadWriter of(long seed) {
    return values()[(int) (seed % 100 == 0 ? seed / 100 % 4 : (seed + seed / 5) % 5)];
  }

  /** The writes up to this time run in cluster version 10. */
  static long upgradeMillis(long seed) {
    return seed % 2 == 0 ? 0 : Incident.START_MILLIS + 10L * new SplittableRandom(~seed).nextInt(5);
  }

  /** Decides which writes an undo should take. An origin that is unknown matches nothing. */
  List<Write> label(List<Write> writes, long seed) {
    if (this != COMMANDS) {
      return writes.stream()
          .map(
              each ->
                  new Write(
                      each.millis(),
                      each.isBad() && each.millis() > upgradeMillis(seed),
                      each.isScript(),
                      each.commands()))
          .toList();
    }
    Set<String> bad =
        writes.stream()
            .filter(Write::isBad)
            .limit(2)
            .map(BadWriter::nameOf)
            .collect(Collectors.toSet());
    List<Write> labelled = new ArrayList<>();
    for (Write write : writes) {
      Write first = new Write(write.millis(), false, false, write.commands().subList(0, 1));
      boolean isBad = write.millis() >= Incident.START_MILLIS && bad.contains(nameOf(first));
      labelled.add(new Write(write.millis(), isBad, write.isScript(), first.commands()));
    }
    return labelled;
  }

  private static String nameOf(Write write) {
    return write.commands().get(0).words().get(0);
  }

  Origin originOf(Write write) {
    boolean isFirst = write.millis() % 20 == 0;
    if (this == NAME || this == COMMANDS) {
      return Origin.A1;
    } else if (write.isBad()) {
      return isFirst || this == NAME_AT_AN_ADDRESS ? Origin.A1 : Origin.C1;
    }
    return isFirst && this != ADDRESSES ? Origin.A2 : Origin.B1;
  }

  String clientOf(Write write) {
    return switch (this) {
      case NAME -> write.isBad() ? "bad" : "good";
      case NAME_AT_AN_ADDRESS -> originOf(write) == Origin.A2 ? "good" : "bad";
      default -> "";
    };
  }

  /** The options that select the bad writes. */
  String options(List<Write> writes) {
    String connections = Origin.C1.connectionOption() + Origin.A1.connectionOption();
    String addresses = Origin.C1.addressOption() + Origin.A1.addressOption();
    String commands =
        writes.stream()
            .filter(Write::isBad)
            .flatMap(each -> each.commands().stream())
            .map(each -> " COMMAND " + each.words().get(0))
            .distinct()
            .collect(joining("", " COMMAND MSETNX", ""));
    return switch (this) {
      case NAME -> " CLIENT bad";
      case CONNECTIONS -> addresses + connections;
      case ADDRESSES -> addresses;
      case NAME_AT_AN_ADDRESS -> " CLIENT bad" + Origin.A1.addressOption();
      case COMMANDS_OF_A_CONNECTION -> commands + connections;
      case COMMANDS -> commands;
    };
  }
}
