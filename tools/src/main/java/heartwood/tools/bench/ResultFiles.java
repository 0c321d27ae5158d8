package heartwood.tools.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import heartwood.tools.bench.Comparison.Row;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * Writes what was measured into a directory: the latencies of every round as a histogram log, which
 * the tools of HdrHistogram read, a chart of latencies for each line of the table, and charts of
 * throughput, p99, CPU time and file size for each load with several lines. Stateless.
 */
final class ResultFiles {
  /** The percentiles on the horizontal axis. Each step to the right is ten times rarer. */
  private static final List<String> PERCENTILES =
      List.of("0 %", "90 %", "99 %", "99.9 %", "99.99 %", "99.999 %");

  private static final int POINTS_PER_STEP = 40;

  private static final List<Curve> CURVES =
      List.of(
          new Curve("", "replies a second", Row::perSecond),
          new Curve("-p99", "p99 in ms", median(each -> each.millisAt(99))),
          new Curve(
              "-cpu",
              "CPU µs a request",
              (row, server) -> new Rounds(row.rounds().get(server)).usage(Usage::processorMicros)),
          new Curve(
              "-files",
              "files in MB",
              (row, server) -> row.footprints().get(server).fileBytes() / 1e6));

  /**
   * A figure that is drawn over the lines of a load.
   *
   * @param suffix follows the load's name in the name of the file
   * @param figure its value for a line and a server
   */
  private record Curve(String suffix, String title, ToDoubleBiFunction<Row, Integer> figure) {}

  private ResultFiles() {}

  private static ToDoubleBiFunction<Row, Integer> median(ToDoubleFunction<Measurement> figure) {
    return (row, server) -> new Rounds(row.rounds().get(server)).median(figure);
  }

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
        for (Curve curve : CURVES) {
          writeChart(directory, curve, ofLoad, names);
        }
      }
    }
  }

  private static String place(Row row, List<ComparedSetting> shown, String separator) {
    return shown.stream().map(each -> each.of(row)).collect(joining(separator));
  }

  private static void writeChart(Path directory, Curve curve, List<Row> rows, List<String> names)
      throws IOException {
    List<double[]> values =
        IntStream.range(0, names.size())
            .mapToObj(
                server ->
                    rows.stream()
                        .mapToDouble(row -> curve.figure().applyAsDouble(row, server))
                        .toArray())
            .toList();
    if (!values.stream().flatMapToDouble(Arrays::stream).allMatch(Double::isFinite)) {
      return; // The figure is not known for a server that was running already.
    }
    List<ComparedSetting> shown = ComparedSetting.shownFor(rows);
    String axis = shown.stream().map(ComparedSetting::label).collect(joining(" / "));
    String load = rows.get(0).load().name();
    Files.writeString(
        directory.resolve(load + curve.suffix() + ".svg"),
        LogChart.draw(
            load + ": " + curve.title() + ", by " + axis,
            rows.stream().map(row -> place(row, shown, " / ")).toList(),
            names,
            values));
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
