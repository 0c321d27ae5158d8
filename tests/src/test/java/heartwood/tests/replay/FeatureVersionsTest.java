package heartwood.tests.replay;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the version of each feature, also of those that no recording shows. */
class FeatureVersionsTest {
  /** The features of each released cluster version, from version 1 on. None ever moves. */
  private static final List<String> RELEASED =
      List.of(
          """
          HEXADECIMAL_FLOATS REVISION_LIMIT
          """,
          """
          DISCARDED_LARGE_RESULTS
          """,
          """
          COMMAND_BUDGET USERS SHARED_LIMITS PACKED_COLLECTIONS
          BULK_REMOVAL LIST_FILTERS SET_ORDER SETS_STAY_IN_PLACE CHEAP_SET_ALGEBRA
          BULK_SORTED_SETS MIXED_SCORE_RANGES PENDING_INDEX CAPPED_DELIVERY_COUNT
          REDIS_8_OPTIONS IDLE_SETBIT BOUNDED_FIELD_SWEEP PAGES_INSIDE_REVISIONS
          PURGED_FORMER_NAMES RESERVED_FEED_NAME REDIS_SCRIPT_LIBRARIES
          """,
          """
          PROPORTIONAL_SWEEP SHORT_SCORE_MOVES PIN_OWNERS AUTHORS
          ADMIN_ONLY_COMMANDS ONLY_CLIENTS_WRITE PURGE_FOLLOWS_EVERY_VALUE MISSING_KEYS
          MERGING_REWIND MOMENT_HINTS PATH_HISTORY REWIND_AS RDB_15
          JSON_PAYLOADS LENIENT_STREAM_IMPORT
          """,
          """
          CORRECTED_JSON_FILTERS SEARCH WRITE_MARKS UNAMBIGUOUS_DB ORDERED_RESTORES
          COMPLETE_WATCH JSON_EDITED_PAGES UNSIGNED_JSON_ARITHMETIC DIFFS
          IMPORTED_EMPTY_ROOTS
          """,
          """
          SKIPPED_HIDDEN_VERSIONS SEARCH_OPTIONS CORRECTED_QUERIES SEARCH_PAGES INCREMENTAL_INDEXES
          DANGEROUS_DROP RECORDED_UNDOS EXACT_SUBNORMALS SCRIPTS_SEE_SUBSCRIBERS LARGE_INTEGERS
          PURGED_COPIES NO_GROUPS_ON_FEEDS WAITING_CONSUMERS
          """,
          """
          BOUNDED_CLAIMS CHARGED_DECIMALS CHARGED_COMPUTING UNLINKED_RANGES GROUP_TOTALS
          EARLY_REFUSALS MEASURED_HISTORY SMALL_SCANS UNDO_SEQUENCES PURGED_REMAINS
          """,
          """
          SCRIPT_STEP_SETTING SCRIPT_LRU HOTKEYS_HINT CJSON_ARRAYS DISK_LIMIT
          CONTINUED_CLAIMS WAIT_IN_SCRIPTS UNKNOWN_SCRIPT_ERRORS
          REDIS_8_EVENT_CLASSES PURGED_ORPHANS
          """,
          """
          FINISHED_UNDOS RISING_SCRIPT_TIME INDEPENDENT_RANDOM
          EVEN_SCORE_SPLITS
          """,
          """
          EXPIRED_UNDOS CACHE STRING_DIFFERENCES EARLY_FLUSH_SWEEPS LIGHT_EXCLUDED_WRITES QUOTA_LIMIT
          """,
          """
          SENDERS UNDO_SELECTORS UNDO_HOLDS COUNTED_REMAINS PATTERN_LISTS
          DIRECT_EVICTION ROLLBACK_ON_ERROR
          """,
          """
          CONDITIONAL_DELUSER USER_TOTALS UNDO_PARTS HISTORY_CUTS RESTORED_HISTORY
          """);

  /** The features of the next version. A new feature goes here. */
  private static final String UNRELEASED =
      """
      YIELDING_RETENTION
      RUNNING_TIME
      METERED_HISTORY
      GUARDED_HISTORY ZERO_FOR_LOST_MESSAGES OWNED_COPY_KEYS COPIED_IDEMPOTENT_IDS
      PATCHES
      """;

  @Test
  void everyFeatureHasItsPinnedVersion() {
    List<String> pinned = new ArrayList<>();
    for (int version = 1; version <= RELEASED.size(); version++) {
      pinned.addAll(withVersion(RELEASED.get(version - 1), version));
    }
    pinned.addAll(withVersion(UNRELEASED, RELEASED.size() + 1));

    assertThat(Stream.of(Feature.values()).map(feature -> feature + " " + feature.since()))
        .as("a new feature belongs in UNRELEASED, with version %d", RELEASED.size() + 1)
        .containsExactlyInAnyOrderElementsOf(pinned);
  }

  private static List<String> withVersion(String names, int version) {
    return Stream.of(names.split("\\s+", -1))
        .filter(name -> !name.isEmpty())
        .map(name -> name + " " + version)
        .toList();
  }
}
