package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.search.find.SearchMeter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** GROUPBY. Groups leave in the order in which their first rows came. */
final class Grouping implements Stage {
  private static final int OBJECT_BYTES = 160;
  private static final int REDUCER_STEPS = 20;

  private record Group(List<Datum> values, List<Reducer> reducers) {}

  private final List<String> properties;
  private final Map<String, Supplier<Reducer>> reducers;
  private final SearchMeter meter;
  private final PeakMemory inFlight;
  private final Map<String, Group> groups = new LinkedHashMap<>();

  /**
   * @param reducers by the names of their results, in order
   */
  Grouping(List<String> properties, Map<String, Supplier<Reducer>> reducers, SearchMeter meter) {
    this.properties = properties;
    this.reducers = reducers;
    this.meter = meter;
    inFlight = new PeakMemory(meter);
  }

  @Override
  public void accept(Row row, Consumer<Row> next) {
    addToGroups(row, new ArrayList<>());
  }

  /** A row with lists belongs to the group of each combination of their elements. */
  private void addToGroups(Row row, List<Datum> chosen) {
    if (chosen.size() == properties.size()) {
      groupOf(chosen).reducers().forEach(reducer -> reducer.add(row));
      return;
    }
    List<Datum> items = row.read(properties.get(chosen.size())).items();
    for (Datum item : items.isEmpty() ? List.of(NULL) : items) {
      chosen.add(item);
      addToGroups(row, chosen);
      chosen.remove(chosen.size() - 1);
    }
  }

  private Group groupOf(List<Datum> values) {
    long bytes = 0;
    StringBuilder identity = new StringBuilder();
    for (Datum value : values) {
      bytes += value.bytes();
      inFlight.holds(bytes);
      identity.append(value.identity());
    }
    meter.steps(bytes + (long) REDUCER_STEPS * reducers.size());
    String key = identity.toString();
    Group group = groups.get(key);
    if (group == null) {
      meter.collect(bytes + key.length() + OBJECT_BYTES * (1L + reducers.size()));
      group =
          new Group(List.copyOf(values), reducers.values().stream().map(Supplier::get).toList());
      groups.put(key, group);
    }
    return group;
  }

  @Override
  public void finish(Consumer<Row> next) {
    for (Group group : groups.values()) {
      Row row = new Row(meter, inFlight);
      Iterator<Datum> values = group.values().iterator();
      properties.forEach(name -> row.put(name, values.next()));
      Iterator<Reducer> results = group.reducers().iterator();
      reducers.keySet().forEach(name -> row.put(name, results.next().result()));
      next.accept(row);
    }
  }
}
