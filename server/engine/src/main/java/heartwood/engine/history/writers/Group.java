package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns.Pattern;

/** The writes of one command to the keys of one pattern and database. Confined to one thread. */
final class Group {
  final int database;
  final int command;
  final Pattern pattern;

  /** Its writes in the window that an undo could take back. */
  final Run run;

  final RoughKeys keys = new RoughKeys();

  /** The same writes, for each of the {@link Slices}. */
  final int[] sliceCounts = new int[Slices.MAX_COUNT];

  /** Whether the baseline lacks it. Valid once the survey has ended. */
  boolean isNew;

  Group(int database, int command, Pattern pattern, Run run) {
    this.database = database;
    this.command = command;
    this.pattern = pattern;
    this.run = run;
  }
}
