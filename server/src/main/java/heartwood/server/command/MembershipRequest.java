package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.ChangeMembers;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.server.config.MemberAddress;
import org.jspecify.annotations.Nullable;

/** A request to the leader to change the members. All are immutable. */
public sealed interface MembershipRequest {
  /**
   * @param joins whether the member becomes a voter after it has caught up
   */
  record Add(MemberAddress member, boolean joins) implements MembershipRequest {}

  record Promote(int node) implements MembershipRequest {}

  record Remove(int node) implements MembershipRequest {}

  /** Changes the address of a member. */
  record Move(MemberAddress member) implements MembershipRequest {}

  /**
   * @param node the new leader, or null for a voter that is ready
   */
  record Transfer(@Nullable Integer node) implements MembershipRequest {}

  /**
   * A {@link Transfer} that FAILOVER requests, with Redis' errors.
   *
   * @param isAbort whether the request is to end the current transfer
   * @param timeoutMillis how long to wait for the successor; 0 for as long as a {@link Transfer}
   * @param isForced whether to transfer after that time anyway
   */
  record Failover(@Nullable Integer node, boolean isAbort, long timeoutMillis, boolean isForced)
      implements MembershipRequest {}

  /** Reads the arguments of a command that changes the members. */
  @FunctionalInterface
  interface Reader extends ChangeMembers {
    /** Throws {@link CommandException}. */
    MembershipRequest read(Arguments args);
  }

  /** Registers a command that changes the members. */
  static void register(CommandTable table, String name, Reader reader) {
    table.register(name, reader);
  }
}
