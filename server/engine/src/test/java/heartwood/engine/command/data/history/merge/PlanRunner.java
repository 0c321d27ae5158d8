package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the replies of TIMELINE PLAN, and runs the same undo as a planned REWIND. Not thread-safe.
 */
@NullMarked
final class PlanRunner {
  /** A part's content in a reply. */
  record Value(List<String> data, long expiry, long revision) {}

  record Row(
      String kind, String name, @Nullable Value now, @Nullable Value planned, String reason) {}

  /** All pages of a plan. An absent reason is {@code nil}. */
  record Reply(String outcome, String reason, String type, List<Row> rows) {}

  /** So small that a copy takes several patches. */
  private static final int SLICE_BYTES = 4000;

  private final IncidentServer server;

  PlanRunner(IncidentServer server) {
    this.server = server;
  }

  /**
   * Undoes the writes of some keys. Returns the reason of each key to check, which must be that of
   * its plan.
   *
   * @param options as in REWIND, from TO on
   */
  Map<String, String> undo(Collection<String> keys, String options) {
    Map<String, Reply> plans = new TreeMap<>();
    keys.forEach(key -> plans.put(key, plan(key, options)));
    Map<String, String> reasons = server.plannedUndo("*", options, SLICE_BYTES, () -> true);
    plans.forEach(
        (key, plan) -> {
          assertThat(server.call("TYPE " + key)).as("type after %s", plan).hasToString(plan.type);
          assertThat(reasons.getOrDefault(key, "nil"))
              .as("reason of %s", key)
              .isEqualTo(plan.reason);
        });
    return reasons;
  }

  Reply plan(String key, String options) {
    String ask = "TIMELINE PLAN " + key + " " + options.replaceFirst("^TO (\\S+) UNTIL", "$1");
    List<Row> rows = new ArrayList<>();
    for (String cursor = "0"; ; ) {
      Object reply = server.call(ask + " CURSOR " + cursor);
      assertThat(reply).isInstanceOf(List.class);
      List<?> page = list(reply);
      list(page.get(4)).forEach(row -> rows.add(rowOf(list(row))));
      cursor = text(page.get(0));
      if (cursor.equals("0")) {
        return new Reply(text(page.get(1)), text(page.get(2)), text(page.get(3)), rows);
      }
    }
  }

  private static Row rowOf(List<?> row) {
    return new Row(
        text(row.get(0)),
        text(row.get(1)),
        valueOf(row.get(2)),
        valueOf(row.get(3)),
        text(row.get(4)));
  }

  private static @Nullable Value valueOf(Object reply) {
    return reply instanceof List<?> value
        ? new Value(
            list(value.get(0)).stream().map(PlanRunner::text).toList(),
            number(value.get(1)),
            number(value.get(2)))
        : null;
  }

  private static String text(Object reply) {
    return reply.toString().replaceAll("^\"|\"$", "").replaceAll("\\\\([\"\\\\])", "$1");
  }
}
