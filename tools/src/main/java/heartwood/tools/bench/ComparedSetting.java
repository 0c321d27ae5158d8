package heartwood.tools.bench;

import heartwood.tools.bench.Comparison.Row;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A setting, other than the load, that can differ between the result rows of one run. */
enum ComparedSetting {
  CLIENTS,
  BYTES,
  KEYS;

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  String of(Row row) {
    return switch (this) {
      case CLIENTS -> row.shape().toString();
      case BYTES -> Integer.toString(row.settings().valueBytes());
      case KEYS -> Long.toString(row.settings().keys());
    };
  }

  /** The dimensions that differ between the rows. The clients dimension is always included. */
  static List<ComparedSetting> shownFor(List<Row> rows) {
    return Stream.of(values())
        .filter(each -> each == CLIENTS || rows.stream().map(each::of).distinct().count() > 1)
        .toList();
  }
}
