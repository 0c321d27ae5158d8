package heartwood.engine.search.aggregate;

/** What one REDUCE has gathered from the rows of one group. */
interface Reducer {
  void add(Row row);

  Datum result();
}
