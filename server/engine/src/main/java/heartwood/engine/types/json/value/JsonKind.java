package heartwood.engine.types.json.value;

/** The kinds of JSON values. An integer that does not fit a signed long is a {@link #NUMBER}. */
public enum JsonKind {
  NULL,
  BOOLEAN,
  INTEGER,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT;

  public boolean isContainer() {
    return this == ARRAY || this == OBJECT;
  }

  public boolean isNumber() {
    return this == INTEGER || this == NUMBER;
  }
}
