package heartwood.tools.bench;

import heartwood.tools.bench.Comparison.Row;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Something in which the lines of one run can differ, besides their load. */
enum Dimension {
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

  /** Those that tell the lines apart; always the clients. */
  static List<Dimension> shownFor(List<Row> rows) {
    return Stream.of(values())
        .filter(each -> each == CLIENTS || rows.stream().map(each::of).distinct().count() > 1)
        .toList();
  }
}
