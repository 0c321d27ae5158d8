package heartwood.tools.bench;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** An SVG chart with a logarithmic vertical axis. Confined to one thread. */
final class LogChart {
  private static final int WIDTH = 800;
  private static final int HEIGHT = 400;
  private static final int LEFT = 90;
  private static final int RIGHT = 720;
  private static final int TOP = 50;
  private static final int BOTTOM = 360;
  private static final int LEGEND_WIDTH = 110;
  private static final List<String> COLOURS = List.of("#2f7d4f", "#b3532d", "#3f66a8", "#7a4fa0");

  private final StringBuilder out = new StringBuilder();
  private final int lowestPower;
  private final int highestPower;

  private LogChart(List<double[]> curves) {
    DoubleSummaryStatistics values =
        curves.stream()
            .flatMapToDouble(Arrays::stream)
            .filter(value -> value > 0)
            .summaryStatistics();
    boolean isEmpty = values.getCount() == 0;
    lowestPower = isEmpty ? 0 : (int) Math.floor(Math.log10(values.getMin()));
    highestPower = isEmpty ? 1 : (int) Math.floor(Math.log10(values.getMax())) + 1;
  }

  /**
   * @param labels two or more, spread evenly from left to right
   * @param names one for each curve
   * @param curves each with two or more values, spread in the same way
   */
  static String draw(String title, List<String> labels, List<String> names, List<double[]> curves) {
    LogChart chart = new LogChart(curves);
    chart.add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='13'>",
        WIDTH, HEIGHT);
    chart.add("<rect width='%d' height='%d' fill='white'/>", WIDTH, HEIGHT);
    chart.add("<text x='%d' y='28' font-size='15'>%s</text>", LEFT, title);
    chart.axes(labels);
    for (int i = 0; i < names.size(); i++) {
      chart.curve(names.get(i), curves.get(i), i);
    }
    chart.add("</svg>");
    return chart.out.toString();
  }

  private void axes(List<String> labels) {
    for (int power = lowestPower; power <= highestPower; power++) {
      String value = BigDecimal.ONE.scaleByPowerOfTen(power).toPlainString();
      add("<path d='M%d %.1fH%d' stroke='#ddd'/>", LEFT, y(power), RIGHT);
      add("<text x='%d' y='%.1f' text-anchor='end'>%s</text>", LEFT - 8, y(power) + 4, value);
    }
    for (int i = 0; i < labels.size(); i++) {
      double at = x(i, labels.size());
      add("<text x='%.1f' y='%d' text-anchor='middle'>%s</text>", at, BOTTOM + 22, labels.get(i));
    }
  }

  private void curve(String name, double[] values, int number) {
    StringJoiner points = new StringJoiner(" ");
    for (int i = 0; i < values.length; i++) {
      points.add(
          String.format(Locale.ROOT, "%.1f,%.1f", x(i, values.length), y(Math.log10(values[i]))));
    }
    String colour = COLOURS.get(number % COLOURS.size());
    add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points, colour);
    add("<text x='%d' y='44' fill='%s'>%s</text>", LEFT + LEGEND_WIDTH * number, colour, name);
  }

  private static double x(int position, int count) {
    return LEFT + (double) position / (count - 1) * (RIGHT - LEFT);
  }

  private double y(double power) {
    return BOTTOM
        - Math.max(0, power - lowestPower) / (highestPower - lowestPower) * (BOTTOM - TOP);
  }

  private void add(String format, Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
