package heartwood.tests.history;

/**
 * What an operation does, and to which kind of object. "Returns" means the result in the history.
 */
public enum OperationKind {
  /** Writes a value. Returns "1" if there was none before, "0" if there was one, or nothing. */
  SET(Model.REGISTER, false),
  /** Returns the value, or nothing if there is none. */
  GET(Model.REGISTER, true),
  /** Says that there is a value, as a SET NX does that fails. */
  EXISTS(Model.REGISTER, true),
  /** Removes the value. Returns "1" if there was one, otherwise "0". */
  DEL(Model.REGISTER, false),
  /** Adds one and returns the sum. */
  INCR(Model.COUNTER, false),
  /** Returns the sum, or nothing if there is none yet. */
  COUNT(Model.COUNTER, true),
  /** Appends to a text and returns the new length. */
  APPEND(Model.TEXT, false),
  /** Returns the text, or nothing if there is none. */
  READ(Model.TEXT, true),
  /** Returns the value that the key had at a revision, which is the argument. */
  PAST(Model.PAST, true),
  /** Adds elements at the end of a queue. The argument lists them, separated by spaces. */
  PUSH(Model.QUEUE, false),
  /** Takes elements from the beginning of a queue. Returns them, or nothing if there are none. */
  POP(Model.QUEUE, false),
  /**
   * Like {@link #POP}, but also adds the elements to another queue, whose history records a {@link
   * #PUSH}.
   */
  MOVE(Model.QUEUE, false),
  /** Returns all elements of a queue, or nothing if there are none. */
  LIST(Model.QUEUE, true);

  private final Model model;
  private final boolean isRead;

  OperationKind(Model model, boolean isRead) {
    this.model = model;
    this.isRead = isRead;
  }

  Model model() {
    return model;
  }

  public boolean isOfQueue() {
    return model == Model.QUEUE;
  }

  /** Whether it changes nothing. */
  public boolean isRead() {
    return isRead;
  }
}
