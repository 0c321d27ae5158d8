package heartwood.simulator;

import org.jspecify.annotations.Nullable;

/**
 * An event to show to the user. The page turns it into a sentence. Immutable.
 *
 * @param what the kind of event, as a keyword that the page recognizes
 * @param node the affected node, or 0 for the network
 * @param detail the leader, the number of entries, or a write as {@code key = value}
 * @param who a bit mask of the nodes involved, such as those that voted or stored the entry
 */
record Fact(long atMillis, String what, int node, long term, @Nullable String detail, int who) {
  void write(Json json) {
    json.open(null, '{').put("at", atMillis).put("what", what).put("node", node);
    json.put("term", term).put("detail", detail).put("who", who).close('}');
  }
}
