package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns.Pattern;

/** The writes of one command to the keys of one pattern and database. Confined to one thread. */
final class Group {
  final int database;
  final int command;
  final Pattern pattern;

  /** Its writes in the baseline and the interval, as far as an undo could take them back. */
  final WriteSeries writes;

  final RoughKeys keys = new RoughKeys();

  /** The number of those writes in each of the {@link Slices}. */
  final int[] sliceCounts = new int[Slices.MAX_COUNT];

  /** Whether it began only after the baseline. Valid once the {@link Survey} is complete. */
  boolean isNew;

  Group(int database, int command, Pattern pattern, WriteSeries writes) {
    this.database = database;
    this.command = command;
    this.pattern = pattern;
    this.writes = writes;
  }
}
