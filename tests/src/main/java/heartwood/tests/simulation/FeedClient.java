package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;
import static heartwood.testsupport.Texts.bulkOf;
import static heartwood.testsupport.Texts.lengthOf;

import heartwood.engine.command.feed.FeedName;
import heartwood.engine.history.ChangeId;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A client that follows the change feed, and sends each read to another node. It must get every
 * change of its pattern once, in order. Confined to the simulation.
 */
final class FeedClient extends VisitingClient {
  private static final List<String> PREFIXES = List.of("", "", "r", "e", "{p}", "c1");

  private final FeedChecker checker;
  private final String prefix;
  private ChangeId cursor = ChangeId.endOf(0);
  private List<String> sent = List.of();

  /** What was committed when the read was sent. An empty reply must not hide any of it. */
  private ChangeId endWhenSent = cursor;

  FeedClient(Simulation simulation, KeyspaceWorkload workload, FeedChecker checker) {
    super(simulation, workload, 60_000);
    this.checker = checker;
    this.prefix = PREFIXES.get(random.below(PREFIXES.size()));
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    KeyspaceProcess process = workload.server(simulation.someNode()).process();
    if (process == null || !process.state().applied().isAtFloor()) {
      next();
      return;
    }
    SimConnection mine = visit(process);
    sent = draw();
    endWhenSent = checker.end();
    mine.send(sent.toArray(new String[0]));
    events.schedule(20_000 + random.skewedUpTo(2_000_000), () -> leave(mine));
  }

  private List<String> draw() {
    String name = FeedName.PREFIX + prefix + "*";
    String count = Integer.toString(random.chance(0.3) ? 1 + random.below(3) : 100);
    if (random.chance(0.15)) {
      return List.of("XRANGE", name, "(" + cursor, "+", "COUNT", count);
    }
    List<String> words = new ArrayList<>(List.of("XREAD", "COUNT", count));
    if (random.chance(0.8)) {
      words.addAll(List.of("BLOCK", Integer.toString(1 + random.below(300))));
    }
    words.addAll(List.of("STREAMS", name, cursor.toString()));
    return words;
  }

  @Override
  void onReply(SimConnection from, String text) {
    simulation.trace().add(from.nodeNumber(), "answers", oldest() + ": " + text, text.hashCode());
    if (text.startsWith("-COMPACTED")) {
      cursor = checker.end();
    } else if (text.startsWith("-")) {
      require(
          text.startsWith("-CLUSTERDOWN") || text.startsWith("-LOADING"),
          () -> oldest() + " is refused: " + text);
      simulation.coverage().hit("feed: node without a leader");
    } else if (text.equals("*-1") || text.equals("*0")) {
      checker.requireNoGap(prefix, cursor, endWhenSent);
    } else {
      List<String> words = List.of(text.split(" ", -1));
      onEntries(words.subList(sent.get(0).equals("XREAD") ? 4 : 0, words.size()).iterator());
    }
    leave(from);
  }

  /** No key or value of the workload has a space. */
  private void onEntries(Iterator<String> words) {
    for (int count = lengthOf(words); count > 0; count--) {
      words.next();
      String[] parts = bulkOf(words).split("-", 2);
      ChangeId id = new ChangeId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
      Map<String, String> fields = new HashMap<>();
      for (int left = lengthOf(words); left > 0; left -= 2) {
        fields.put(bulkOf(words), bulkOf(words));
      }
      simulation.coverage().hit("feed: " + fields.get("event"));
      checker.requireNext(prefix, cursor, id, fields);
      if (id.isAfter(endWhenSent)) {
        simulation.coverage().hit("feed: change during the read");
      }
      cursor = id;
    }
  }

  /** The command whose reply it waits for, as text. */
  private String oldest() {
    return sent.toString();
  }
}
