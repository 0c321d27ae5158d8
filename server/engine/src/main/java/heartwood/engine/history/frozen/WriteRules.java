package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;

/**
 * Says what a revision did to one key. A <i>unit</i> is a part that an undo judges separately, such
 * as a field. Confined to the thread of its keyspace, for one command.
 */
interface WriteRules {
  /** Whether the newer event wrote the expiry and all units, even absent ones, as DEL does. */
  boolean writesAll(HistoryEvent newer, HistoryEvent older);

  /** Whether the revision may have built on the key's previous value, as RPUSH does. */
  boolean amendsKey(long revision, boolean isDeletion);

  /** Whether the revision may have used the previous value of a unit that it wrote or deleted. */
  boolean amendsUnit(long revision, boolean isDeletion);

  boolean writesExpiry(HistoryEvent newer, HistoryEvent older);

  boolean amendsExpiry(long revision);
}
