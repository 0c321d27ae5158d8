package heartwood.engine.command.spec;

/**
 * How the node treats a command, where Redis has no flag for it. A command file lists the traits in
 * lower case after {@code traits=}. COMMAND does not show them.
 */
public enum CommandTrait {
  /**
   * A write whose cost depends only on the size of the request, so it may run on the raft loop.
   * Redis' "fast" flag does not guarantee that: LPOP has it, yet may remove millions of elements.
   */
  QUICK,
  /** A write whose reply may be as large as a value. */
  RETURNS_DATA,
  /** A write that Redis shows without the flag {@code write}. */
  LOGGED,
  /** A write that a full disk refuses, although Redis shows it without {@code denyoom}. */
  ADDS_DATA,
  /**
   * A write without {@code denyoom} that is no delete. Each repeat can add a version or a row, so
   * {@code max-data-bytes} refuses it.
   */
  REWRITES,
  /** A write that the leader logs as a job, in slices. */
  SLICED,
  /** Left out of the audit log, which it would flood because tools poll or repeat it. */
  NOT_AUDITED,
  /** Affects all users, although Redis shows it without the flag {@code admin}. */
  ADMINISTRATIVE,

  /** A logged command that is no write in Redis, so CLIENT PAUSE WRITE does not hold it. */
  NOT_PAUSED,

  /** A read that moves a cursor, so a follower must not send it again after a lost reply. */
  NOT_REPEATABLE,
  /**
   * A read that compares or surveys a whole interval of history. If a node is lost during it, it
   * may have been the cause, so neither a follower nor a tool sends it to another node.
   */
  HEAVY_READ,
  /** Runs a script, which may read and write each of its keys. */
  RUNS_SCRIPT,
  /**
   * A write whose effect each node reads from its own state, such as a setting, user or pin. A
   * follower holds the leader's reply until it has applied the write itself.
   */
  TAKES_EFFECT_LOCALLY,

  // For access control. These apply to requests that name no key.
  /** Shows the values of any keys, so its user must be allowed to read all keys. */
  READS_ALL_KEYS,
  /** Changes any keys, so its user must be allowed to write all keys. */
  WRITES_ALL_KEYS,

  /** Has the option {@code AT time}. Any time but "now" needs the rights for history. */
  TAKES_MOMENT,

  // For the undo of one author's writes.
  /** Replaces the value of its key, although Redis shows the key without the flag {@code OW}. */
  OVERWRITES,
  /** The new value of a field, member or group builds on its old one. */
  AMENDS_UNITS,

  // For blocked clients. By default, a write adds one element to each "insert" or "OW" key.
  /** Adds one element for each argument after the key. */
  PUSHES,
  /** Adds a member of a sorted set for each score among its arguments, unless the member exists. */
  ADDS_SCORES,
  /** May give a stream new entries for a reader. */
  ADDS_ENTRIES,
  /** Adds only to a value that has elements, on which no client is blocked. */
  EXTENDS_ONLY,

  /** A blocking pop that may take more than one element. */
  TAKES_SEVERAL,

  /** Runs the code of a library, which may be as long as any script. */
  LOADS_LIBRARY,
  /** Its reply names the running function, so it must not wait for that. */
  SHOWS_FUNCTION,
  /** May change the connection's user. */
  LOGS_IN,
  /** Its arguments are ACL rules, which may contain the hashes of passwords. */
  HAS_RULES,
  /** A client with subscriptions can run it in RESP2. */
  WHILE_SUBSCRIBED,
  /** Runs at once after MULTI, and discards the transaction. */
  ENDS_TRANSACTION,
  /** Lines that no request asks for follow its reply. */
  STARTS_PUSHES,

  /**
   * Uses only its connection's state, and changes nothing that an earlier command could still see.
   * So it may run before those are answered.
   */
  RUNS_EARLY,
  /**
   * Changes nothing, and has a short reply that depends only on the clock. It runs when the earlier
   * commands are answered, and later ones do not wait for it.
   */
  RUNS_LATE,
  /** A read that replies with a remaining time, so it needs a recent timestamp. */
  SHOWS_TTL,
  /** Its argument is the database of the following commands. */
  SELECTS_DATABASE,
  /** Client libraries begin a connection with it; redis-cli by default does not. */
  HANDSHAKE
}
