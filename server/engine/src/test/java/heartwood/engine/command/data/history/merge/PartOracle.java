package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import heartwood.testsupport.commands.Incident;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Plays writes to the fields of one key, and undos that select some writes and fields. Its model is
 * the list of what each write did to each field. An undo strikes out those that it selects, and a
 * field is right if it has what the others give. Not thread-safe.
 */
@NullMarked
final class PartOracle {
  private static final List<String> FIELDS = List.of("price", "promo", "stock", "sold");

  sealed interface Step {}

  /** Sets a field, or adds to it. */
  record Change(String field, boolean isAddition, int number) {}

  record Write(Origin origin, boolean isScript, List<Change> changes) implements Step {}

  record Deletion(Origin origin) implements Step {}

  /**
   * @param depth how many steps it reaches back
   * @param parts a pattern for fields, or empty
   */
  record Undo(int depth, String parts, Who who, boolean subtracts, boolean isTakenBack)
      implements Step {}

  enum Who {
    ANYONE,
    ADDRESS,
    RANGE,
    ADDITIONS,
    DELETIONS
  }

  private record Effect(
      long revision, Origin origin, Change change, boolean isDeletion, boolean createsKey) {}

  private final String type;
  private final IncidentServer server;
  private final SplittableRandom random;
  private final List<Effect> effects = new ArrayList<>();
  private final Set<Effect> undone = new HashSet<>();
  private final List<Long> revisions = new ArrayList<>();
  private final List<String> outcomes = new ArrayList<>();

  /** Once an undo has named the key, it may stay wrong. */
  private boolean wasNamed;

  /** The number of further members. With many, the value has rows. */
  private int padding;

  private boolean hasUndo;
  private boolean hasOldWrites;
  private boolean hasDeletion;

  private final int version;

  PartOracle(String type, long seed, int version) {
    this.version = version;
    this.type = type;
    random = new SplittableRandom(seed);
    hasOldWrites = seed % 4 == 0;
    server = new IncidentServer(hasOldWrites ? 11 : 12);
  }

  static List<Step> draw(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Step> steps = new ArrayList<>();
    for (int undos = 1 + random.nextInt(3); undos > 0; undos--) {
      for (int count = random.nextInt(8); count > 0; count--) {
        steps.add(
            random.nextInt(15) == 0
                ? new Deletion(pick(random, List.of(Origin.A1, Origin.C1)))
                : drawWrite(random));
      }
      steps.add(
          new Undo(
              1 + random.nextInt(12),
              pick(random, List.of("", "price", "price", "stock", "*")),
              pick(random, List.of(Who.values())),
              random.nextBoolean(),
              random.nextInt(4) == 0));
    }
    return steps;
  }

  private static Write drawWrite(SplittableRandom random) {
    List<Change> changes = new ArrayList<>();
    do {
      String field = pick(random, FIELDS);
      boolean isAddition = random.nextInt(8) < (field.equals("stock") ? 7 : 1);
      changes.add(new Change(field, isAddition, random.nextInt(1, 1_000_000)));
    } while (random.nextInt(5) < 2);
    return new Write(pick(random, List.of(Origin.values())), random.nextInt(4) == 0, changes);
  }

  private static <T> T pick(SplittableRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns what each undo has made of the key. */
  List<String> check(List<Step> steps) {
    padding = type.equals("json") || random.nextBoolean() ? 0 : 600;
    server.write(
        "",
        switch (type) {
          case "hash" -> "HSET k pad 1" + UndoCase.many(padding, " pad%d 1");
          case "zset" -> "ZADD k 1 pad" + UndoCase.many(padding, " 1 pad%d");
          default -> "JSON.SET k $ {}";
        });
    write(
        new Write(
            Origin.B2,
            false,
            FIELDS.stream().map(field -> new Change(field, false, 100)).toList()));
    for (Step step : steps) {
      revisions.add(server.data.revision);
      if (step instanceof Undo undo) {
        undo(undo);
      } else if (step instanceof Write write) {
        write(write);
      } else {
        delete((Deletion) step);
      }
    }
    return outcomes;
  }

  private void write(Write write) {
    if (type.equals("json") && read().size() < FIELDS.size() && !effects.isEmpty()) {
      return; // The commands would fail.
    }
    boolean createsKey = server.call("TYPE k").equals("none");
    server.connect(write.origin());
    server.runAtomically(
        "",
        new Incident.Write(
            server.data.stampMillis + 1,
            false,
            write.isScript(),
            write.changes().stream().map(change -> new Incident.Command(lineOf(change))).toList()));
    write
        .changes()
        .forEach(
            change ->
                effects.add(
                    new Effect(server.data.revision, write.origin(), change, false, createsKey)));
  }

  private String lineOf(Change change) {
    String format =
        switch (type) {
          case "hash" -> change.isAddition() ? "HINCRBY k %s %d" : "HSET k %s %d";
          case "zset" -> change.isAddition() ? "ZINCRBY k %2$d %1$s" : "ZADD k %2$d %1$s";
          default -> change.isAddition() ? "JSON.NUMINCRBY k $.%s %d" : "JSON.SET k $.%s %d";
        };
    return format.formatted(change.field(), change.number());
  }

  private void delete(Deletion deletion) {
    if (!read().isEmpty()) {
      hasDeletion = true;
      server.connect(deletion.origin());
      long revision = server.write("", "DEL k");
      FIELDS.forEach(
          field ->
              effects.add(
                  new Effect(
                      revision, deletion.origin(), new Change(field, false, 0), true, false)));
    }
  }

  private void undo(Undo undo) {
    server.upgradeTo(version);
    long to = revisions.get(Math.max(0, revisions.size() - 1 - undo.depth()));
    long until = server.data.revision;
    if (hasUndo && undo.who() == Who.ANYONE) {
      to =
          revisions.get(
              0); // It also takes back earlier undos, which is harmless if it takes their writes
      // too.
    }
    Set<Effect> taken = new HashSet<>();
    for (Effect effect : effects) {
      // Without a selector, a plan of parts selects no write that has deleted or created the key.
      boolean isOfKey =
          (effect.isDeletion() || effect.createsKey())
              && undo.who() == Who.ANYONE
              && !undo.parts().isEmpty()
              && version > 12;
      if (effect.revision() > to && !isOfKey && takes(undo, effect) && !undone.contains(effect)) {
        taken.add(effect);
      }
    }
    Map<String, Long> before = read();
    int effectCount = effects.size();
    String policy = " ONCONFLICT " + (undo.subtracts() ? "SUBTRACT" : "MERGE");
    // Before cluster version 12, history has only a revision's last command. And an undo of parts
    // without a selector has no reason to doubt that a key was meant to be deleted.
    wasNamed |=
        (hasOldWrites && undo.who() == Who.ADDITIONS)
            || (before.isEmpty() && undo.who() == Who.ANYONE && !undo.parts().isEmpty());
    undone.addAll(taken);
    boolean isNamed = run("TO @" + to + " UNTIL @" + until + policy + optionsOf(undo));
    judge(isNamed);
    Map<String, Long> after = read();
    for (String field : FIELDS) {
      List<Effect> own =
          effects.stream().filter(each -> each.change().field().equals(field)).toList();
      boolean isUndisturbed = effects.size() == effectCount;
      if (isUndisturbed
          && !hasUndo
          && own.stream().noneMatch(taken::contains)
          && !(hasOldWrites && undo.who() == Who.ADDITIONS)) {
        assertThat(after.get(field))
            .as("%s, which only good writes changed", field)
            .isEqualTo(before.get(field));
      } else if (!hasUndo
          && !hasDeletion
          && undo.who() != Who.ADDITIONS
          && own.stream().dropWhile(each -> !taken.contains(each)).allMatch(taken::contains)) {
        assertThat(after.get(field))
            .as("%s, which no good write followed", field)
            .isEqualTo(expected().get(field));
      }
    }
    if (!undo.parts().isEmpty() && effects.size() == effectCount) {
      assertThat(after.isEmpty()).as("the key is absent").isEqualTo(before.isEmpty());
    }
    hasUndo = true;
    if (undo.isTakenBack()) {
      write(drawWrite(random));
      undone.removeAll(taken);
      judge(run("TO @" + until + " UNTIL @" + server.data.revision + " ONLYREWOUND" + policy));
    }
  }

  private static boolean takes(Undo undo, Effect effect) {
    return (undo.parts().isEmpty()
            || undo.parts().equals("*")
            || undo.parts().equals(effect.change().field()))
        && switch (undo.who()) {
          case ANYONE -> true;
          case ADDRESS -> effect.origin().address.equals(Origin.A1.address);
          case RANGE -> List.of(Origin.A1, Origin.A2, Origin.B1).contains(effect.origin());
          case ADDITIONS -> effect.change().isAddition();
          case DELETIONS -> effect.isDeletion();
        };
  }

  private String optionsOf(Undo undo) {
    return (undo.parts().isEmpty()
            ? ""
            : (type.equals("json") ? " PATH $." : " FIELD ") + undo.parts())
        + switch (undo.who()) {
          case ANYONE -> "";
          case ADDRESS -> Origin.A1.addressOption();
          case RANGE -> Origin.A1.connectionOption() + "..3";
          case ADDITIONS -> " COMMAND hincrby COMMAND zincrby COMMAND json.numincrby";
          case DELETIONS -> " ONLYDELETED";
        };
  }

  /** Clients write between the slices. Returns whether the key is named. */
  private boolean run(String options) {
    boolean hasTraffic = random.nextInt(3) == 0;
    List<?> page =
        Replies.list(
            server.rewind(
                "REWIND MATCH * " + options,
                padding > 0 && options.contains("*") ? 30_000 : 300,
                () -> {
                  if (hasTraffic && random.nextInt(4) == 0) {
                    write(drawWrite(random));
                  }
                  return true;
                }));
    return Replies.list(page.get(3)).stream()
        .anyMatch(key -> KeyValue.number(Replies.list(key).get(4)) > 0);
  }

  private void judge(boolean isNamed) {
    wasNamed |= isNamed;
    boolean isRight = read().equals(expected());
    assertThat(isRight || wasNamed)
        .as("%s is not named, and the model has %s", read(), expected())
        .isTrue();
    outcomes.add(!isRight ? "named" : isNamed ? "named needlessly" : "right");
  }

  private Map<String, Long> expected() {
    Map<String, Long> values = new TreeMap<>();
    for (Effect effect : effects.stream().filter(each -> !undone.contains(each)).toList()) {
      Change change = effect.change();
      if (effect.isDeletion()) {
        values.remove(change.field());
      } else {
        values.merge(
            change.field(),
            (long) change.number(),
            (old, number) -> change.isAddition() ? old + number : number);
      }
    }
    return values;
  }

  private Map<String, Long> read() {
    Map<String, Long> values = new TreeMap<>();
    for (String field : FIELDS) {
      String command =
          switch (type) {
            case "hash" -> "HGET k ";
            case "zset" -> "ZSCORE k ";
            default -> "JSON.GET k .";
          };
      String value = KeyValue.unquoted(server.call(command + field));
      if (value.matches("\\d+")) {
        values.put(field, Long.parseLong(value));
      }
    }
    return values;
  }
}
