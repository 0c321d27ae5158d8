package heartwood.tools.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import heartwood.tools.bench.Comparison.Row;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * Writes what was measured into a directory: the latencies of every round as a histogram log, which
 * the tools of HdrHistogram read, a chart of latencies for each line of the table, and a chart of
 * throughput for each load with several lines. Stateless.
 */
final class ResultFiles {
  /** The percentiles on the horizontal axis. Each step to the right is ten times rarer. */
  private static final List<String> PERCENTILES =
      List.of("0 %", "90 %", "99 %", "99.9 %", "99.99 %", "99.999 %");

  private static final int POINTS_PER_STEP = 40;

  private ResultFiles() {}

  static void write(Path directory, List<Target> targets, List<Row> rows) throws IOException {
    Files.createDirectories(directory);
    List<String> names = targets.stream().map(Target::name).toList();
    List<ComparedSetting> shown = ComparedSetting.shownFor(rows);
    for (Row row : rows) {
      String file = row.load().name() + "-" + place(row, shown, "-");
      for (int i = 0; i < names.size(); i++) {
        writeLog(directory.resolve(names.get(i) + "-" + file + ".hlog"), row.rounds().get(i));
      }
      List<double[]> curves = row.rounds().stream().map(ResultFiles::millisByPercentile).toList();
      Files.writeString(
          directory.resolve(file + ".svg"),
          LogChart.draw(file + ": latency in ms", PERCENTILES, names, curves));
    }
    for (List<Row> ofLoad : rows.stream().collect(groupingBy(Row::load)).values()) {
      if (ofLoad.size() > 1) {
        Files.writeString(
            directory.resolve(ofLoad.get(0).load().name() + ".svg"), throughput(ofLoad, names));
      }
    }
  }

  private static String place(Row row, List<ComparedSetting> shown, String separator) {
    return shown.stream().map(each -> each.of(row)).collect(joining(separator));
  }

  private static String throughput(List<Row> rows, List<String> names) {
    List<ComparedSetting> shown = ComparedSetting.shownFor(rows);
    String axis = shown.stream().map(ComparedSetting::label).collect(joining(" / "));
    return LogChart.draw(
        rows.get(0).load().name() + ": replies a second, by " + axis,
        rows.stream().map(row -> place(row, shown, " / ")).toList(),
        names,
        IntStream.range(0, names.size())
            .mapToObj(server -> rows.stream().mapToDouble(row -> row.perSecond(server)).toArray())
            .toList());
  }

  private static double[] millisByPercentile(List<Measurement> rounds) {
    Histogram sum = new Histogram(rounds.get(0).latencies());
    rounds.forEach(round -> sum.add(round.latencies()));
    return IntStream.rangeClosed(0, POINTS_PER_STEP * (PERCENTILES.size() - 1))
        .mapToDouble(point -> 100 * (1 - Math.pow(10, (double) -point / POINTS_PER_STEP)))
        .map(percentile -> sum.getValueAtPercentile(percentile) / 1e6)
        .toArray();
  }

  private static void writeLog(Path file, List<Measurement> rounds) throws IOException {
    try (PrintStream out =
        new PrintStream(Files.newOutputStream(file), false, StandardCharsets.UTF_8)) {
      HistogramLogWriter log = new HistogramLogWriter(out);
      log.outputLogFormatVersion();
      log.outputLegend();
      for (int i = 0; i < rounds.size(); i++) {
        Histogram latencies = rounds.get(i).latencies();
        latencies.setTag("round" + (i + 1));
        log.outputIntervalHistogram(i, i + 1, latencies);
      }
    }
  }
}
