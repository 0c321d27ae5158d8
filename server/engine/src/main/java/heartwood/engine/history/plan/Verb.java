package heartwood.engine.history.plan;

import heartwood.engine.keyspace.author.WriteMark;

/** What a command does, as far as the mark of its write does not say it. */
public enum Verb {
  /** It sends a whole new value, as SET and JSON.SET do. */
  SET_VALUE,

  /** It sets and removes members of a document, and keeps the others, as JSON.MERGE does. */
  MERGE,
  /** It adds to an integer, and fails for any other value, as INCRBY does. */
  ADD_INTEGER,
  /** It adds to any number, as ZINCRBY does. */
  ADD_NUMBER,
  /** INCRBYFLOAT and HINCRBYFLOAT, which history does not mark as increments. */
  ADD_FLOAT,
  /** It changes only the expiry of the key. */
  EXPIRE,
  /** It changes only the expiries of fields. */
  EXPIRE_FIELDS,
  PUSH_LEFT,
  PUSH_RIGHT,
  /** It pushes only if the list exists, as LPUSHX does. */
  EXTEND_LEFT,
  EXTEND_RIGHT,
  POP_LEFT,
  POP_RIGHT,
  /** It pops at an end that its arguments choose, as LMPOP does. */
  POP,
  /** It removes a range of elements, as LTRIM, XTRIM and ZREMRANGEBYRANK do. */
  TRIM,
  /** It exchanges two databases. */
  SWAP,
  REWIND,
  /** It removes what has expired. No client has asked for that. */
  SWEEP,
  OTHER;

  /** What the planner must know about the commands, which history has as ids. */
  public interface Table {
    Verb verbOf(int command);

    /** Whether this command alone can have left the mark. */
    boolean mayLeave(int command, WriteMark mark);

    /**
     * The mark in an operation. A write from before history had marks counts as having read the
     * whole key, and a move among those as being on both of its sides.
     */
    WriteMark markIn(int operation);
  }

  boolean adds() {
    return this == ADD_INTEGER || this == ADD_NUMBER || this == ADD_FLOAT;
  }
}
