package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.text.CaseFolding;
import java.util.Map;
import java.util.TreeMap;

/** Parses {@code =>{$name: value; ...}} after a part of a query. Stateless. */
final class Attributes {
  private Attributes() {}

  /** The values by their folded names. The caller removes those that it uses. */
  static Map<String, String> read(QueryScanner in) {
    Map<String, String> attributes = new TreeMap<>();
    if (in.take("=>", "{")) {
      while (!in.take("}")) {
        in.expect("$");
        String name = CaseFolding.fold(in.name());
        in.expect(":");
        attributes.put(name, in.argument());
        in.take(";");
      }
    }
    return attributes;
  }

  static void refuseRest(Map<String, String> attributes) {
    if (!attributes.isEmpty()) {
      String name = attributes.keySet().iterator().next();
      throw new CommandException("Attribute " + QueryContext.shown(name) + " is not supported");
    }
  }
}
