package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.rewind.UndoRules;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.AmendingMark;

/**
 * The rules of cluster version 4, which guess from the name of a command. They are faulty, but old
 * entries must give their old bytes. {@link UndoRules} has the other differences. Confined to one
 * command.
 */
record LegacyRules(Keyspace keyspace, UndoScope.Operations operations, byte[] key)
    implements WriteRules {
  /**
   * If a revision has more changes than this, the key's command is not looked up. A key that the
   * revision removed then counts as removed by DEL.
   */
  private static final int MAX_CHANGES = 256;

  @Override
  public boolean writesAll(HistoryEvent newer, HistoryEvent older) {
    return older.type() != null && isRemoval(newer);
  }

  @Override
  public boolean amendsKey(long revision, boolean isDeletion) {
    return !isDeletion && operations.amendsKeys(AmendingMark.removeFrom(operationOf(revision)));
  }

  @Override
  public boolean amendsUnit(long revision, boolean isDeletion) {
    if (isDeletion) {
      return false;
    }
    int operation = operationOf(revision);
    return AmendingMark.isOn(operation) || operations.amendsUnits(operation);
  }

  @Override
  public boolean writesExpiry(HistoryEvent newer, HistoryEvent older) {
    return newer.expiry() != older.expiry() || isRemoval(newer);
  }

  @Override
  public boolean amendsExpiry(long revision) {
    return false;
  }

  private boolean isRemoval(HistoryEvent event) {
    if (event.type() != null) {
      return false;
    }
    int operation = new KeyHistory(keyspace, key).markedOperationOf(event.revision(), MAX_CHANGES);
    return operation == KeyHistory.TOO_MANY_CHANGES
        || operations.isOfWholeKeys(AmendingMark.removeFrom(operation));
  }

  /**
   * The revision's last command on the key, or its first command on any key if it has too many
   * changes.
   */
  private int operationOf(long revision) {
    int operation = new KeyHistory(keyspace, key).markedOperationOf(revision, MAX_CHANGES);
    return operation == KeyHistory.TOO_MANY_CHANGES
        ? KeyHistory.firstOperationOf(keyspace, revision)
        : operation;
  }
}
