package heartwood.engine.search.query;

import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.search.text.CaseFolding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Parses the conditions on VECTOR fields of one query. Confined to one thread. */
final class VectorClauses {
  private static final String DISTANCE_NAME = "yield_distance_as";

  /** Attributes that are ignored: they tune an approximate search, and ours is exact. */
  private static final Set<String> TUNING =
      Set.of("ef_runtime", "epsilon", "hybrid_policy", "batch_size");

  private final QueryScanner in;
  private final QueryContext context;
  private final Map<String, ParsedQuery.Distance> distances = new TreeMap<>();

  VectorClauses(QueryScanner in, QueryContext context) {
    this.in = in;
    this.context = context;
  }

  List<ParsedQuery.Distance> distances() {
    return List.copyOf(distances.values());
  }

  /** What follows {@code =>[}. */
  ParsedQuery.Nearest nearest() {
    in.require(CaseFolding.fold(in.argument()).equals("knn"), "expected KNN");
    double count = NumberClauses.amount(in.argument());
    in.require(count % 1 == 0, "expected a whole number of neighbours");
    in.expect("@");
    String field = in.name();
    VectorTarget target = target(field);
    Map<String, String> attributes = new TreeMap<>();
    while (!in.take("]")) {
      String option = CaseFolding.fold(in.argument());
      attributes.put(option.equals("as") ? DISTANCE_NAME : option, in.argument());
    }
    attributes.putAll(Attributes.read(in));
    String name = attributes.computeIfAbsent(DISTANCE_NAME, absent -> "__" + field + "_score");
    takeAttributes(target, attributes);
    Attributes.refuseRest(attributes);
    return new ParsedQuery.Nearest((long) count, target, name);
  }

  /** What follows {@code [VECTOR_RANGE}. */
  Query range(String field) {
    double radius = NumberClauses.number(in.argument());
    VectorTarget target = target(field);
    in.expect("]");
    return new Query.VectorRange(target, target.rounded(radius));
  }

  /** Applies and removes the attributes that concern vectors. */
  void takeAttributes(VectorTarget target, Map<String, String> attributes) {
    attributes.keySet().removeAll(TUNING);
    String name = attributes.remove(DISTANCE_NAME);
    if (name != null) {
      String property = "Property " + QueryContext.shown(name);
      Errors.require(context.index().field(name) == null, property + " already exists in schema");
      Errors.require(!distances.containsKey(name), property + " specified more than once");
      distances.put(name, new ParsedQuery.Distance(name, target));
    }
  }

  private VectorTarget target(String field) {
    in.expect("$");
    return new VectorTarget(
        context.requireField(field, FieldType.VECTOR), ByteStrings.bytes(in.parameter()));
  }
}
