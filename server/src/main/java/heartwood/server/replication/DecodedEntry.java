package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.raft.message.MalformedException;

/**
 * The payload of a log entry, checked and split into its parts: a header, an action, and commands.
 * Confined to one thread.
 */
public final class DecodedEntry {
  private final byte[] payload;
  private final EntryHeader header;
  private final EntryAction action;

  /**
   * @throws MalformedException if the payload is damaged, or only a later release can apply it
   */
  public DecodedEntry(byte[] payload) {
    EntryFormat.requireIntact(payload);
    this.payload = payload;
    this.header = EntryFormat.header(payload);
    this.action = EntryFormat.action(payload);
  }

  public EntryHeader header() {
    return header;
  }

  public EntryAction action() {
    return action;
  }

  /** A cursor over the commands, which decodes the arguments of each into {@code arguments}. */
  public EntryCommands commands(Arguments arguments) {
    return new EntryCommands(payload, EntryFormat.actionEnd(payload, action), arguments);
  }

  /** Whether the entry's step budget is for the backfill of an index, and not for commands. */
  public boolean backfills() {
    return header.isSweep()
        && EntryFormat.commandCount(payload) == 0
        && header.budgetSteps() != Long.MAX_VALUE;
  }
}
