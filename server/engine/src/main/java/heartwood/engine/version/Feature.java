package heartwood.engine.version;

/**
 * The changes of behaviour that depend on the cluster version, each with the first version that has
 * it. Nodes replay entries that older releases wrote, and serve at the version before the latest.
 * So code that applies an entry asks before it uses a change, as in {@code
 * keyspace.has(Feature.PIN_OWNERS)}. A feature that only chooses how to serve is deleted once
 * {@link ClusterVersion#FLOOR} has it.
 *
 * <p>A new command needs no feature: its command file gives its first version. The version of a
 * released feature never changes.
 */
public enum Feature {
  /** Floats may be hexadecimal, as in Redis. */
  HEXADECIMAL_FLOATS(1),

  /** A revision that changes too many bytes is discarded. */
  REVISION_LIMIT(1),

  /** A write that collects too much is discarded, including what it has written. */
  DISCARDED_LARGE_RESULTS(2),

  /** The command budget comes from the log, and replaces the fixed limits. */
  COMMAND_BUDGET(3),

  /** The cluster has ACL users. */
  USERS(3),

  /** CONFIG SET changes the limits that all nodes share. */
  SHARED_LIMITS(3),

  /** Small collections are packed into their metadata row. */
  PACKED_COLLECTIONS(3),

  /** A command chooses by the cost in bytes whether it removes elements or copies the others. */
  BULK_REMOVAL(3),

  /** Each chunk of a list has a Bloom filter. */
  LIST_FILTERS(3),

  /** Small sets, and the results of SUNION and SDIFF, are in Redis' order. */
  SET_ORDER(3),

  /** A set does not count its tombstones, and never moves to a new object because of them. */
  SETS_STAY_IN_PLACE(3),

  /** Operations on several sets stop early, and count only the rows that they read. */
  CHEAP_SET_ALGEBRA(3),

  /** A new sorted set is built in one pass. */
  BULK_SORTED_SETS(3),

  /** A range by name works as in Redis when the members have different scores. */
  MIXED_SCORE_RANGES(3),

  /** Pending stream entries have an index by consumer, and their rows never move. */
  PENDING_INDEX(3),

  /** The delivery count of a stream entry cannot overflow. */
  CAPPED_DELIVERY_COUNT(3),

  /** Older commands take the options of Redis 8 and Valkey 9, such as IFEQ and BYPOLYGON. */
  REDIS_8_OPTIONS(3),

  /** A SETBIT that changes nothing is no write. */
  IDLE_SETBIT(3),

  /** A sweep of expired fields is limited in bytes. */
  BOUNDED_FIELD_SWEEP(3),

  /** A page of a diff may end inside a revision. */
  PAGES_INSIDE_REVISIONS(3),

  /** A purge also covers the former names of a key. */
  PURGED_FORMER_NAMES(3),

  /** A logged command that names the change feed is refused, and does not see a missing key. */
  RESERVED_FEED_NAME(3),

  /** Scripts have the table {@code server}, and {@code cjson} encodes large keys as Redis does. */
  REDIS_SCRIPT_LIBRARIES(3),

  /** An entry that stores many keys or elements also removes more expired and deleted ones. */
  PROPORTIONAL_SWEEP(4),

  /** A change of a score writes no counts above the node where its old and new paths part. */
  SHORT_SCORE_MOVES(4),

  /** A pin has an owner. */
  PIN_OWNERS(4),

  /** The log carries the names of clients, and history has the author of each revision. */
  AUTHORS(4),

  /** Only {@code @admin}, {@code @all} or its name grants a command that can harm other users. */
  ADMIN_ONLY_COMMANDS(4),

  /** Expiry and other housekeeping do not count as a later write of a key. */
  ONLY_CLIENTS_WRITE(4),

  /** A purge covers the former names of every value, not only those of packed hashes. */
  PURGE_FOLLOWS_EVERY_VALUE(4),

  /** REWIND can list the keys whose history is missing. */
  MISSING_KEYS(4),

  /** REWIND can merge, and can undo the writes of one author. */
  MERGING_REWIND(4),

  /** The error for an invalid moment suggests the right form. */
  MOMENT_HINTS(4),

  /** HISTORY can follow a path in a document. */
  PATH_HISTORY(4),

  /** REWIND can copy an old value to another key. */
  REWIND_AS(4),

  /** RESTORE reads the payloads of RDB version 15. */
  RDB_15(4),

  /** RESTORE reads the payloads of RedisJSON. */
  JSON_PAYLOADS(4),

  /** RESTORE and the importer accept streams that Redis accepts, though they are inconsistent. */
  LENIENT_STREAM_IMPORT(4),

  /** A JSON filter tests every match of its paths, and selects only children. */
  CORRECTED_JSON_FILTERS(5),

  /** History records whether a write replaces a value, and an undo takes doubt as a conflict. */
  WRITE_MARKS(5),
  /** REWIND DB without CONFIRM is refused if a key has that very name. */
  UNAMBIGUOUS_DB(5),

  /** Arithmetic on an integer in a JSON array is exact up to 2^64 - 1. */
  UNSIGNED_JSON_ARITHMETIC(5),

  /** A write records its footprint, and the name of the feed with diffs is reserved. */
  DIFFS(5),

  /** The importer's JSON.DEL can keep a root that it empties. */
  IMPORTED_EMPTY_ROOTS(5),

  /** A document lists the pages of its last edit, so a comparison skips the others. */
  JSON_EDITED_PAGES(5),

  /** Conditions see a swap, an expired field, and a key that was created and deleted. */
  COMPLETE_WATCH(5),

  /** The cluster has secondary indexes. */
  SEARCH(5),

  /** After a restore or recovery, revisions continue at a number from the clock. */
  ORDERED_RESTORES(5),

  /** Queries of history ignore hidden versions, which a checkpoint may have dropped. */
  SKIPPED_HIDDEN_VERSIONS(6),

  /** Searches have cursors, INKEYS, INFIELDS, wildcards, a default dialect and a logged TIMEOUT. */
  SEARCH_OPTIONS(6),

  /** Searches follow Redis 8 in escapes, paths and reducers, and weights and exact words rank. */
  CORRECTED_QUERIES(6),

  /** A search reads only the first matches of a sorted page, or of an aggregation with a LIMIT. */
  SEARCH_PAGES(6),

  /** Long texts have postings, an index is rebuilt in place, and it ignores unrelated edits. */
  INCREMENTAL_INDEXES(6),

  /** {@code -@dangerous} denies FT.DROPINDEX with DD. */
  DANGEROUS_DROP(6),

  /**
   * History records increments and undos. An undo can subtract, and splits off a string's expiry.
   */
  RECORDED_UNDOS(6),
  /** The text of a subnormal number comes from its exact value, and not from the JDK's digits. */
  EXACT_SUBNORMALS(6),

  /** The state has the counts of subscribers, and scripts may call PUBSUB and INFO. */
  SCRIPTS_SEE_SUBSCRIBERS(6),

  /** Large scores print as integers, JSON operands may be unsigned, and cursors may be rounded. */
  LARGE_INTEGERS(6),

  /** A purge records its hash slots, so that ONCE withholds older replies. */
  PURGED_COPIES(6),

  /** MKSTREAM refuses the name of a change feed. */
  NO_GROUPS_ON_FEEDS(6),

  /** An XREADGROUP that begins to wait creates or refreshes its consumer. */
  WAITING_CONSUMERS(6),

  /** XREADGROUP with CLAIM stops after a batch of pending entries that were deleted. */
  BOUNDED_CLAIMS(7),

  /** Decimal arithmetic counts steps. */
  CHARGED_DECIMALS(7),

  /** Commands and library functions whose time exceeded their steps count more steps. */
  CHARGED_COMPUTING(7),

  /** The steps of a script are limited by a setting, and overcharged work counts fewer steps. */
  SCRIPT_STEP_SETTING(8),

  /**
   * Destroying a group and trimming many entries unlink a range, which sweeps delete later. MEMORY
   * USAGE counts pending entries.
   */
  UNLINKED_RANGES(7),

  /** The row of a group with many consumers counts them and their pending entries. */
  GROUP_TOTALS(7),

  /** A write whose known size cannot fit into the command budget is refused before its work. */
  EARLY_REFUSALS(7),

  /** The leader logs a factor for the size limit of history, from what history really stores. */
  MEASURED_HISTORY(7),

  /** The leader logs how much history fits on the disks, unless history-max-bytes was set. */
  DISK_LIMIT(8),

  /** HSCAN, SSCAN and ZSCAN return in one page what Redis would keep in a listpack. */
  SMALL_SCANS(7),

  /** An undo names the keys in which an earlier undo may have left no trace. */
  UNDO_SEQUENCES(7),

  /** An undo reads past the writes that earlier undos have removed. */
  FINISHED_UNDOS(9),

  /** A purge also clears what the rows of the current value keep of removed elements. */
  PURGED_REMAINS(7),

  /** A purge reaches rows that no kept version points to, and a revision leaves fewer of them. */
  PURGED_ORPHANS(8),

  /** A blocked XREADGROUP with CLAIM goes on searching after a batch of pending entries. */
  CONTINUED_CLAIMS(8),
  /** Scripts may call WAIT and WAITAOF. */
  WAIT_IN_SCRIPTS(8),
  /** A script that raises a table without {@code err} fails with Redis' text. */
  UNKNOWN_SCRIPT_ERRORS(8),
  /** {@code notify-keyspace-events} takes the letters a, o and c. */
  REDIS_8_EVENT_CLASSES(8),

  /** A use renews a script's place, and scripts of reads are cached and carried by writes. */
  SCRIPT_LRU(8),

  /** The error of OBJECT FREQ, which a script may store, names HOTKEYS. */
  HOTKEYS_HINT(8),

  /** {@code cjson} can mark arrays with a metatable, so that an empty one stays an array. */
  CJSON_ARRAYS(8),

  /** Each logged script gets a later microsecond from TIME than the one before it. */
  RISING_SCRIPT_TIME(9),

  /** The commands of an entry draw random numbers that are independent of each other. */
  INDEPENDENT_RANDOM(9),

  /** A node of a sorted set splits in the middle, unless the whole set has grown at its end. */
  EVEN_SCORE_SPLITS(9),

  /**
   * An undo can delete or renew keys whose old value has expired. Its record says whether it was
   * complete.
   */
  EXPIRED_UNDOS(10),

  /**
   * An undo can select writes by address, connection and command. It finds no damage in a key that
   * a good expiry has removed.
   */
  UNDO_SELECTORS(11),

  /** The state records stops and jumps of the time, and how far it is ahead of the clocks. */
  RUNNING_TIME(13),

  /** The cluster can have a cache, whose keys have no history and may be evicted. */
  CACHE(10),

  /** A replaced string or JSON document keeps its object, so history stores only the difference. */
  STRING_DIFFERENCES(10),

  /** A sweep frees the flushed rows of keys without history, before the horizon reaches them. */
  EARLY_FLUSH_SWEEPS(10),

  /** A write of a key without history counts only its entry in the list of changes. */
  LIGHT_EXCLUDED_WRITES(10),

  /** History gives way to max-data-bytes. */
  QUOTA_LIMIT(10),

  /** Errors and previews know that history of any retention gives way to max-data-bytes. */
  YIELDING_RETENTION(13),

  /** An eviction deletes the chunks of strings itself, and does not queue them for the sweep. */
  DIRECT_EVICTION(11),

  /** The log carries the connection and address of each write, and history records them. */
  SENDERS(11),

  /** An unfinished REWIND holds its moment, and a preview can say whether it fits. */
  UNDO_HOLDS(11),

  /** The rows that a key without history leaves behind are freed, or count as written bytes. */
  COUNTED_REMAINS(11),

  /**
   * A setting's list may have line breaks, quotes and escapes, and no lone star after a pattern.
   */
  PATTERN_LISTS(11),

  /** A failed script or transaction can write nothing. */
  ROLLBACK_ON_ERROR(11),
  /** In data that begins at this version, +@all includes history only with all other rights. */
  GUARDED_HISTORY(13),
  /** In data that begins at this version, {@code publish-uncertain} is zero by default. */
  ZERO_FOR_LOST_MESSAGES(13),
  /** The journal and the partial keys of a copy belong to its user. */
  OWNED_COPY_KEYS(13),
  /** XINFO STREAM can list what XADD IDMP remembers, and XCFGSET can store it. */
  COPIED_IDEMPOTENT_IDS(13),
  /** A deletion of users can depend on the revision of their last change. */
  CONDITIONAL_DELUSER(12),
  /** The state has the number and size of the users, so a change reads only those that it names. */
  USER_TOTALS(12),
  /**
   * History records all commands that a revision ran on a key. An undo can select parts, deletions
   * and listed keys, can requeue, and writes only the members that differ.
   */
  UNDO_PARTS(12),
  /** A leader can move the horizon to a revision, to free a known amount of space. */
  HISTORY_CUTS(12),
  /** The pin of a restore keeps the backup's history, however old that is. */
  RESTORED_HISTORY(12),
  /** A read of history inside a write counts its old values and long names against the budgets. */
  METERED_HISTORY(13),

  /** The leader can plan an undo, and log its result as patches. */
  PATCHES(13);

  private final int since;

  Feature(int since) {
    this.since = since;
  }

  /** The first cluster version that has this feature. */
  public int since() {
    return since;
  }

  public boolean isIn(int clusterVersion) {
    return clusterVersion >= since;
  }
}
