package heartwood.engine.keyspace.author;

import heartwood.engine.keyspace.author.WriteMark.Reach;

/** What one command does to the keys that it writes. {@link Reach} explains most names. */
@SuppressWarnings("ImmutableEnumChecker") // A mark is immutable.
public enum WriteKind {
  SETS_UNITS(Reach.SETS_UNITS),
  REMOVES_UNITS(Reach.SETS_UNITS),
  SETS_EXPIRY(new WriteMark(Reach.SETS_UNITS, true, false, false)),
  AMENDS_EXPIRY(Reach.AMENDS_UNITS),
  AMENDS_UNITS(Reach.AMENDS_UNITS),
  INCREMENTS(WriteMark.ofIncrement(false)),
  /** Writes to documents, whose history shows only the values that a whole revision has changed. */
  SETS_PATH(Reach.SETS_UNITS),
  AMENDS_PATH(Reach.AMENDS_UNITS),
  INCREMENTS_PATH(WriteMark.ofIncrement(false)),
  READS_KEY(Reach.READS_KEY),
  REBUILDS_KEY(Reach.REBUILDS_KEY),
  REPLACES_KEY(Reach.REPLACES_KEY),
  MOVES_ELEMENT(Reach.AMENDS_UNITS, Reach.AMENDS_UNITS),
  MOVES_KEY(Reach.REBUILDS_KEY, Reach.REPLACES_KEY),
  MOVES_KEY_IF_FREE(Reach.REBUILDS_KEY, Reach.REBUILDS_KEY);

  /** The marks of the first key that the command looks up, and of all others. */
  final WriteMark first;

  final WriteMark others;

  WriteKind(Reach reach) {
    this(WriteMark.of(reach));
  }

  WriteKind(WriteMark mark) {
    first = mark;
    others = mark;
  }

  WriteKind(Reach source, Reach target) {
    first = new WriteMark(source, false, true, false);
    others = new WriteMark(target, false, false, true);
  }

  public boolean isMove() {
    return first.isSource();
  }

  /** Whether this is the mark of one of the command's keys. */
  public boolean leaves(WriteMark mark) {
    return first.equals(mark) || others.equals(mark);
  }

  boolean isOfPath() {
    return this == SETS_PATH || this == AMENDS_PATH || this == INCREMENTS_PATH;
  }
}
