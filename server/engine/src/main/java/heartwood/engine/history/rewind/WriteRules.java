package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;

/** Says what a revision did to one key. Confined to the thread of its keyspace, for one command. */
interface WriteRules {
  /** Whether an event wrote the expiry and all units, even absent ones. */
  boolean writesAll(HistoryEvent newer, HistoryEvent older);

  /** Whether a revision may have built on the value that the key had. */
  boolean amendsKey(long revision, boolean isDeletion);

  /** Whether a revision may have built on a unit that it wrote or deleted. */
  boolean amendsUnit(long revision, boolean isDeletion);

  boolean writesExpiry(HistoryEvent newer, HistoryEvent older);

  boolean amendsExpiry(long revision);
}
