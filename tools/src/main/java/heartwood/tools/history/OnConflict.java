package heartwood.tools.history;

import java.util.Locale;

/** What a rewind does with a key that was written again after the damage. */
enum OnConflict {
  KEEP("leave these keys as they are now"),
  MERGE("restore their fields, members, entries and groups that were not written again"),
  SUBTRACT("merge, and take the selected writes out of integers to which clients have only added"),
  RESTORE("give these keys their old values, and drop their later writes");

  final String meaning;

  OnConflict(String meaning) {
    this.meaning = meaning;
  }

  /** The word after {@code --on-conflict}. picocli parses it by this text. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean merges() {
    return this == MERGE || this == SUBTRACT;
  }
}
