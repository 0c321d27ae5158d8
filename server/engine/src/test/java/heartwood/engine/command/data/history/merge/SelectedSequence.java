package heartwood.engine.command.data.history.merge;

import static java.util.stream.Collectors.joining;

import heartwood.engine.command.data.history.merge.UndoSequence.Step;
import heartwood.engine.command.data.history.merge.UndoSequence.Undo;
import heartwood.engine.command.data.history.merge.UndoSequence.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** Gives the writes of an {@link UndoSequence} connections, and its undos further selectors. */
@NullMarked
final class SelectedSequence {
  private static final Map<String, Origin> HOMES =
      Map.of("bad", Origin.A1, "worse", Origin.B1, "admin", Origin.C1);

  /** What an undo selects besides a client. Each origin stands for its address or connection. */
  record Selector(List<Origin> addresses, List<Origin> connections, List<String> commands) {
    static final Selector NONE = new Selector(List.of(), List.of(), List.of());

    boolean takes(Step step) {
      if (!(step instanceof Write write)) {
        return equals(NONE);
      }
      boolean isFromThere =
          (addresses.isEmpty()
                  || addresses.stream()
                      .anyMatch(each -> each.address.equals(write.origin().address)))
              && (connections.isEmpty() || connections.contains(write.origin()));
      return (write.isRecorded() ? isFromThere : addresses.isEmpty() && connections.isEmpty())
          && (commands.isEmpty() || commands.contains(nameOf(write)));
    }

    @Override
    public String toString() {
      return addresses.stream().map(Origin::addressOption).collect(joining())
          + connections.stream().map(Origin::connectionOption).collect(joining())
          + commands.stream().map(each -> " COMMAND " + each).collect(joining());
    }
  }

  private final SplittableRandom random;
  private final List<Write> writes = new ArrayList<>();

  private SelectedSequence(long seed) {
    random = new SplittableRandom(seed * 41);
  }

  /** The steps up to this one run in cluster version 10. They may include an undo. */
  static int lastOldStep(long seed) {
    return seed % 2 == 0 ? 0 : new SplittableRandom(~seed).nextInt(1, 14);
  }

  /** Undos whose selectors repeat, contain, overlap and miss each other. */
  static List<Step> draw(String type, long seed) {
    SelectedSequence sequence = new SelectedSequence(seed + type.hashCode());
    return sequence.select(UndoSequence.draw(type, seed), lastOldStep(seed));
  }

  /** The same incidents in a row, but a writer is known by where it writes from. */
  static List<Step> drawIncidents(String type, long seed) {
    List<Step> steps = new ArrayList<>();
    for (Step step : UndoSequence.drawIncidents(type, seed)) {
      if (step instanceof Write write) {
        Origin origin = HOMES.getOrDefault(write.client(), seed % 2 == 0 ? Origin.A2 : Origin.B2);
        steps.add(new Write(write.number(), "", write.command(), origin, true));
      } else if (step instanceof Undo undo && HOMES.containsKey(undo.author())) {
        List<Origin> home = List.of(HOMES.getOrDefault(undo.author(), Origin.A1));
        Selector selector = new Selector(seed % 3 == 0 ? List.of() : home, home, List.of());
        steps.add(with(undo, UndoSequence.ANYONE, selector));
      } else {
        steps.add(step);
      }
    }
    return steps;
  }

  private List<Step> select(List<Step> plain, int lastOldStep) {
    List<Step> steps = new ArrayList<>();
    Selector last = Selector.NONE;
    for (Step step : plain) {
      boolean isNew = step.number() > lastOldStep;
      if (step instanceof Write write) {
        Origin home = HOMES.getOrDefault(write.client(), Origin.B2);
        Origin origin = random.nextBoolean() ? home : pick(List.of(Origin.values()));
        writes.add(new Write(write.number(), write.client(), write.command(), origin, isNew));
        steps.add(writes.get(writes.size() - 1));
      } else if (step instanceof Undo undo
          && isNew
          && !undo.author().equals(UndoSequence.REWINDS)
          && random.nextInt(5) > 0) {
        last = vary(last);
        steps.add(with(undo, random.nextInt(4) == 0 ? undo.author() : UndoSequence.ANYONE, last));
      } else {
        steps.add(step);
      }
    }
    return steps;
  }

  private Selector vary(Selector old) {
    Selector selector =
        new Selector(
            vary(old.addresses(), pick(writes).origin()),
            vary(old.connections(), pick(writes).origin()),
            vary(old.commands(), nameOf(pick(writes))));
    // A selector that takes almost no write would test nothing.
    boolean takesEnough =
        writes.stream().filter(selector::takes).count() > 1 || random.nextInt(20) == 0;
    return takesEnough && !selector.equals(Selector.NONE) ? selector : vary(old);
  }

  /** Keeps the values of a kind, drops them, replaces them or adds one. */
  private <T> List<T> vary(List<T> values, T value) {
    List<T> more = new ArrayList<>(values);
    more.add(value);
    return pick(List.of(values, values, values, List.of(), List.of(value), more));
  }

  private static Undo with(Undo undo, String author, Selector selector) {
    return new Undo(
        undo.number(), undo.pattern(), undo.to(), undo.until(), author, undo.policy(), selector);
  }

  private static String nameOf(Write write) {
    return write.command().words().get(0);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
