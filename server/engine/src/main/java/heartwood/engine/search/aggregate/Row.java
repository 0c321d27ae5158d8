package heartwood.engine.search.aggregate;

import static heartwood.engine.search.aggregate.Datum.Null.NULL;

import heartwood.engine.search.find.SearchMeter;
import java.util.LinkedHashMap;
import java.util.Map;

/** The properties of one document or group, in the order in which it got them. */
final class Row {
  private static final int EMPTY_BYTES = 176;

  private final Map<String, Datum> properties = new LinkedHashMap<>();
  private final SearchMeter meter;
  private final PeakMemory inFlight;

  /** Includes the intermediate results of its expressions. */
  private long bytes = EMPTY_BYTES;

  /**
   * @param inFlight shared by rows that pass one after another. A stage counts those that it keeps.
   */
  Row(SearchMeter meter, PeakMemory inFlight) {
    this.meter = meter;
    this.inFlight = inFlight;
  }

  /** Counts the work of using the value. */
  Datum read(String name) {
    Datum value = properties.getOrDefault(name, NULL);
    meter.steps(name.length() + value.bytes());
    return value;
  }

  void put(String name, Datum value) {
    allocate(name.length() + value.bytes());
    properties.put(name, value);
  }

  /** Must be applied to a value before its text is used. */
  Datum formatted(Datum value) {
    return value.in(meter.numberText());
  }

  void steps(long steps) {
    meter.steps(steps);
  }

  /** Counts memory, and the work of filling it. */
  void allocate(long more) {
    bytes += more;
    inFlight.holds(bytes);
    meter.steps(more);
  }

  long bytes() {
    return bytes;
  }

  /** The properties for a reply. They refer to nothing else of the command. */
  Map<String, Datum> finish() {
    properties.replaceAll((name, value) -> formatted(value));
    return properties;
  }
}
