package heartwood.engine.command;

import org.jspecify.annotations.Nullable;

/**
 * What a command does. Each record is a kind of action that is run in its own way, so the
 * dispatcher's {@code Route} has a branch for each. Immutable.
 */
public sealed interface CommandAction {
  /** A command that works on the keyspace. */
  sealed interface OnKeyspace extends CommandAction {
    KeyspaceCommand command();
  }

  /**
   * A command that changes the keyspace. It goes through the log, and every node runs it.
   *
   * @param blocking reads what a request waits for; null if the command never waits
   */
  record Write(KeyspaceCommand command, BlockingRequest.@Nullable Reader blocking)
      implements OnKeyspace {
    /** A command that never waits. */
    public Write(KeyspaceCommand command) {
      this(command, null);
    }
  }

  /**
   * A command that reads the keyspace. Only one node runs it, and does so as soon as it is allowed
   * to answer.
   *
   * @param blocking reads what a request waits for; null if the command never waits
   */
  record Read(KeyspaceCommand command, BlockingRequest.@Nullable Reader blocking)
      implements OnKeyspace {
    /** A command that never waits. */
    public Read(KeyspaceCommand command) {
      this(command, null);
    }
  }

  /**
   * A command about the connection or its node. It uses neither the log nor the keyspace.
   *
   * @param moment finds the moment that a request names, because that must be resolved before the
   *     command runs; null if requests never name one
   */
  record OnConnection(@Nullable MomentFinder moment, ConnectionCommand command)
      implements CommandAction {}

  /** A command that waits on the leader until enough nodes have the client's writes. */
  record AwaitNodes(WaitCommand command) implements CommandAction {}

  /**
   * A command that makes the leader change the members. It is answered when the change is
   * committed. The node implements it, because the engine knows no members.
   */
  non-sealed interface ChangeMembers extends CommandAction {}

  /** A command that changes the users. An internal command is logged in its place. */
  record ChangeUsers(UserChange change, InternalCommand logged) implements CommandAction {}

  /**
   * A command that runs another command, a {@link Read}, on the past.
   *
   * @param commands the table with the other command
   */
  record ReadPast(CommandTable commands) implements CommandAction {}

  /**
   * ONCE, which gives another command a token. The dispatcher replaces it by that command.
   *
   * @param commands the table with the other command
   */
  record Once(CommandTable commands) implements CommandAction {}

  /**
   * PUBLISH, SPUBLISH or PUBSUB, which the leader answers with the help of all nodes. It is routed
   * to the leader like a read.
   *
   * @param command what it does inside a transaction or a script
   * @param isRepeatable whether it may be retried when its outcome is unknown
   */
  record PubSub(PubSubCommand parser, KeyspaceCommand command, boolean isRepeatable)
      implements OnKeyspace {}

  /** A command that begins, ends or guards a transaction of its client. */
  record InTransaction(Step step) implements CommandAction {
    /** The commands of this kind. */
    public enum Step {
      MULTI("multi"),
      EXEC("exec"),
      DISCARD("discard"),
      WATCH("watch"),
      WATCH_SINCE("timeline|watch"),
      UNWATCH("unwatch");

      public final String command;

      Step(String command) {
        this.command = command;
      }
    }
  }

  /** A command that only contains subcommands. */
  record Family() implements CommandAction {}
}
