package heartwood.server.admin.http;

import heartwood.server.admin.http.MetricFamilies.Samples;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.util.concurrent.TimeUnit;

/** The process and its JVM, under the names that Prometheus' own libraries use. Stateless. */
final class ProcessMetrics {
  private ProcessMetrics() {}

  static void write(MetricFamilies families) {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    families.gauge(
        "process_start_time_seconds",
        "Start time in seconds since 1970",
        runtime.getStartTime() / 1000.0);
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      families.counter(
          "process_cpu_seconds_total",
          "CPU time of the process",
          system.getProcessCpuTime() / (double) TimeUnit.SECONDS.toNanos(1));
      families.gauge(
          "process_open_fds", "Open file descriptors", system.getOpenFileDescriptorCount());
      families.gauge(
          "process_max_fds",
          "The limit for open file descriptors",
          system.getMaxFileDescriptorCount());
    }
    memory(families);
    families.gauge(
        "jvm_threads_current",
        "Threads of the JVM",
        ManagementFactory.getThreadMXBean().getThreadCount());
    SummarySnapshot.Builder collections =
        families.add(
            SummarySnapshot.builder(), "jvm_gc_collection_seconds", "Time in garbage collections");
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      collections.dataPoint(
          SummaryDataPointSnapshot.builder()
              .labels(Labels.of("gc", collector.getName()))
              .count(collector.getCollectionCount())
              .sum(collector.getCollectionTime() / 1000.0)
              .build());
    }
  }

  private static void memory(MetricFamilies families) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    MemoryUsage heap = memory.getHeapMemoryUsage();
    MemoryUsage other = memory.getNonHeapMemoryUsage();
    Samples used = families.gauges("jvm_memory_used_bytes", "Memory in use");
    used.add(heap.getUsed(), "area", "heap");
    used.add(other.getUsed(), "area", "nonheap");
    Samples max =
        families.gauges("jvm_memory_max_bytes", "The limit for memory; -1 if there is none");
    max.add(heap.getMax(), "area", "heap");
    max.add(other.getMax(), "area", "nonheap");
  }
}
