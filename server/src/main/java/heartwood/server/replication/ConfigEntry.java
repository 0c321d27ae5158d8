package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.raft.node.Proposal;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Builds an entry whose commands come from a node's configuration. Not thread-safe. */
public final class ConfigEntry {
  private static final String CLIENT_NAME = "configuration";

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final int user;
  private final int flags;
  private int count;

  /**
   * @param user the number of the user whose rights the commands have
   */
  public ConfigEntry(int user) {
    this(user, 0, new byte[EntryFormat.HEADER_BYTES]);
  }

  /** An entry that first sets the command budget. */
  public static ConfigEntry withBudget(int user, long budgetBytes) {
    return founding(user, budgetBytes, DataTraits.NONE);
  }

  /** The first entry of a cluster. */
  public static ConfigEntry founding(int user, long budgetBytes, DataTraits traits) {
    byte[] head = EntryFormat.withBudget(budgetBytes);
    head[EntryFormat.HEADER_BYTES] = traits.bits();
    return new ConfigEntry(user, EntryFormat.BUDGET, head);
  }

  private ConfigEntry(int user, int flags, byte[] head) {
    this.user = user;
    this.flags = flags;
    bytes.writeBytes(head);
  }

  public void add(CommandSpec spec, Arguments request) {
    byte[] command = new byte[CommandHeader.bytes(user) + (int) Arguments.encodedBytes(request)];
    Arguments.encode(request, command, CommandHeader.put(command, 0, spec.id(), 0, user));
    bytes.writeBytes(command);
    count++;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /**
   * Finishes the payload, and returns its proposal.
   *
   * @param onEnd called on the raft loop: with true if the entry is committed, and with false if it
   *     was not executed or its outcome is unknown
   */
  public Proposal seal(int version, long stampMillis, long seed, Consumer<Boolean> onEnd) {
    if (!isEmpty()) {
      bytes.writeBytes(EntryNames.encode(Collections.nCopies(count, CLIENT_NAME), List.of(), 0));
    }
    byte[] payload = bytes.toByteArray();
    EntryFormat.seal(
        payload, flags | (isEmpty() ? 0 : EntryFormat.NAMES), version, stampMillis, seed, count);
    return new Proposal() {
      @Override
      public byte[] payload() {
        return payload;
      }

      @Override
      public void committed() {
        onEnd.accept(true);
      }

      @Override
      public void notExecuted() {
        onEnd.accept(false);
      }

      @Override
      public void unknown() {
        onEnd.accept(false);
      }
    };
  }
}
