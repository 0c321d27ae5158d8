package heartwood.engine.search.aggregate;

/** A parsed expression of APPLY or FILTER. A value of the wrong type gives null, not an error. */
interface Expression {
  Datum evaluate(Row row);
}
