package heartwood.engine.command.data.history.merge;

import heartwood.engine.command.data.history.merge.SelectedSequence.Selector;
import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.Incident.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** Draws the writes of three clients, and the undos of an operator between them. */
@NullMarked
final class UndoSequence {
  static final List<String> KEYS = List.of("k0", "k1");

  /** The author of an undo that takes other undos back. */
  static final String REWINDS = "ONLYREWOUND";

  static final String ANYONE = "";

  /** The policy of a REWIND without UNTIL and other options. */
  static final String PLAIN = "";

  /** Steps are 10 ms apart. Their numbers stay when a failure is shrunk. */
  sealed interface Step {
    int number();

    default long millis() {
      return Incident.START_MILLIS + 10L * number();
    }
  }

  /**
   * @param isRecorded false if the cluster version is too old to record the origin
   */
  record Write(int number, String client, Command command, Origin origin, boolean isRecorded)
      implements Step {
    Write(int number, String client, Command command) {
      this(number, client, command, Origin.A1, true);
    }

    @Override
    public String toString() {
      return number
          + " "
          + client
          + " "
          + origin
          + (isRecorded ? ": " : " (unknown): ")
          + command.line();
    }
  }

  /** Undoes the steps after {@code to} and up to {@code until}. */
  record Undo(
      int number,
      String pattern,
      int to,
      int until,
      String author,
      String policy,
      Selector selector)
      implements Step {
    Undo(int number, String pattern, int to, int until, String author, String policy) {
      this(number, pattern, to, until, author, policy, Selector.NONE);
    }

    boolean takes(Step step) {
      boolean hasAuthor =
          author.equals(ANYONE)
              || author.equals(step instanceof Write write ? write.client() : REWINDS);
      return hasAuthor && selector.takes(step) && step.number() > to && step.number() <= until;
    }

    boolean matches(String key) {
      return pattern.equals("*") || pattern.equals(key);
    }

    @Override
    public String toString() {
      return "%d undo %s (%d, %d] %s%s %s"
          .formatted(number, pattern, to, until, author, selector, policy);
    }
  }

  private final SplittableRandom random;
  private final Incident commands;
  private final List<Step> steps = new ArrayList<>();

  private UndoSequence(String type, long seed) {
    random = new SplittableRandom(seed * 37 + type.hashCode());
    commands = new Incident(type, seed);
  }

  static List<Step> draw(String type, long seed) {
    return new UndoSequence(type, seed).draw();
  }

  /** Three incidents in a row on the same keys, each with its undo. */
  static List<Step> drawIncidents(String type, long seed) {
    UndoSequence sequence = new UndoSequence(type, seed);
    sequence.write(2 + sequence.random.nextInt(4), "good");
    // In these seeds, the last incident's writer is at work from the beginning.
    boolean beginsEarly = seed % 5 == 0;
    sequence.write(beginsEarly ? 2 : 0, "bad");
    for (int i = 0; i < 3; i++) {
      sequence.addIncident(i == 2 ? "bad" : sequence.pick("bad", "worse", "admin"), !beginsEarly);
    }
    return sequence.steps;
  }

  /** An undo by author reaches back before all incidents. Any other takes only its incident. */
  private void addIncident(String author, boolean mayBePlain) {
    write(random.nextInt(2) * random.nextInt(3), "good");
    int to = next() - 1;
    if (author.equals("admin")) {
      steps.add(new Write(next(), author, new Command("FLUSHDB")));
    } else {
      write(1 + random.nextInt(5), author, author, author, pick(author, "good"));
    }
    int until = next() - 1;
    write(random.nextInt(2) * random.nextInt(3), "good");
    steps.add(
        switch (random.nextInt(mayBePlain ? 6 : 5)) {
          case 0 -> new Undo(next(), "*", to, until, ANYONE, policy());
          case 5 -> new Undo(next(), "*", to, next() - 1, ANYONE, PLAIN);
          default -> new Undo(next(), "*", 0, next() - 1, author, policy());
        });
  }

  private List<Step> draw() {
    write(1 + random.nextInt(5), "good");
    write(2 + random.nextInt(8), "bad", "bad", "bad", "good", "good", "worse");
    Undo last = anyUndo();
    steps.add(last);
    for (int count = 1 + random.nextInt(4); count > 0; count--) {
      write(random.nextInt(3), "good", "good", "good", "bad");
      Undo undo = random.nextInt(4) == 0 ? takeBack(last) : vary(last);
      last = undo.author().equals(REWINDS) ? last : undo;
      steps.add(undo);
    }
    return steps;
  }

  private void write(int count, String... clients) {
    for (int i = 0; i < count; i++) {
      String key = KEYS.get(random.nextInt(5) / 4);
      long millis = Incident.START_MILLIS + 10L * next();
      steps.add(new Write(next(), pick(clients), commands.onOneKey(key, millis)));
    }
  }

  private Undo anyUndo() {
    int to = random.nextInt(next() - 1);
    int until = random.nextBoolean() ? next() - 1 : random.nextInt(to + 1, next());
    String author = pick("bad", "bad", "bad", "worse", ANYONE, ANYONE);
    return new Undo(next(), pick("*", "*", "*", "k0", "k1"), to, until, author, policy());
  }

  /** Repeats, widens, narrows or shifts an undo, or changes its author or its keys. */
  private Undo vary(Undo old) {
    Undo other = anyUndo();
    int to = random.nextInt(3) == 0 ? old.to() : other.to();
    int until = random.nextInt(3) == 0 && old.until() > to ? old.until() : other.until();
    return new Undo(
        next(),
        (random.nextInt(4) == 0 ? other : old).pattern(),
        to,
        until > to ? until : next() - 1,
        (random.nextInt(3) == 0 ? other : old).author(),
        (random.nextInt(3) == 0 ? other : old).policy());
  }

  /** Either the command that the tool prints, or one that takes back only the last undos. */
  private Undo takeBack(Undo undo) {
    int to = random.nextBoolean() ? undo.until() : undo.number() - 1;
    String policy = undo.policy().equals("RESTORE") ? "KEEP" : undo.policy();
    return new Undo(next(), undo.pattern(), to, next() - 1, REWINDS, policy);
  }

  private String policy() {
    return pick("KEEP", "MERGE", "MERGE", "SUBTRACT", "SUBTRACT", "SUBTRACT", "RESTORE");
  }

  private int next() {
    return steps.size() + 1;
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
