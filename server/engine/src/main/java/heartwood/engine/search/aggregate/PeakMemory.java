package heartwood.engine.search.aggregate;

import heartwood.engine.search.find.SearchMeter;

/** Memory that is used again and again, so that only its peak counts. */
final class PeakMemory {
  private final SearchMeter meter;
  private long peakBytes;

  PeakMemory(SearchMeter meter) {
    this.meter = meter;
  }

  void holds(long bytes) {
    if (bytes > peakBytes) {
      meter.collect(bytes - peakBytes);
      peakBytes = bytes;
    }
  }
}
