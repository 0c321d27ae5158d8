package heartwood.server.admin;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process and its JVM, under the names that Prometheus' own libraries use. Stateless. */
final class ProcessMetrics {
  private ProcessMetrics() {}

  static void write(MetricsText text) {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    text.begin("process_start_time_seconds", "gauge", "Start time in seconds since 1970");
    text.sample(runtime.getStartTime() / 1000.0);
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      text.begin("process_cpu_seconds_total", "counter", "CPU time of the process");
      text.sample(system.getProcessCpuTime() / (double) TimeUnit.SECONDS.toNanos(1));
      text.begin("process_open_fds", "gauge", "Open file descriptors");
      text.sample(system.getOpenFileDescriptorCount());
      text.begin("process_max_fds", "gauge", "The limit for open file descriptors");
      text.sample(system.getMaxFileDescriptorCount());
    }
    memory(text);
    text.begin("jvm_threads_current", "gauge", "Threads of the JVM");
    text.sample(ManagementFactory.getThreadMXBean().getThreadCount());
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    text.begin("jvm_gc_collection_seconds", "summary", "Time in garbage collections");
    for (GarbageCollectorMXBean collector : collectors) {
      String[] labels = {"gc", collector.getName()};
      text.part("_count", collector.getCollectionCount(), labels);
      text.part("_sum", collector.getCollectionTime() / 1000.0, labels);
    }
  }

  private static void memory(MetricsText text) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    MemoryUsage heap = memory.getHeapMemoryUsage();
    MemoryUsage other = memory.getNonHeapMemoryUsage();
    text.begin("jvm_memory_used_bytes", "gauge", "Memory in use");
    text.sample(heap.getUsed(), "area", "heap");
    text.sample(other.getUsed(), "area", "nonheap");
    text.begin("jvm_memory_max_bytes", "gauge", "The limit for memory; -1 if there is none");
    text.sample(heap.getMax(), "area", "heap");
    text.sample(other.getMax(), "area", "nonheap");
  }
}
