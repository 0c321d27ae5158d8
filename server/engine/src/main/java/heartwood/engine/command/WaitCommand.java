package heartwood.engine.command;

import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.resp.ReplySink;

/**
 * A command that waits until enough nodes have the writes of its connection. A majority always has
 * every answered write, so these commands serve to wait for more nodes, or to learn how many have
 * the writes. Stateless.
 */
public enum WaitCommand {
  /** WAIT numreplicas timeout: replies with the number of followers. */
  WAIT {
    @Override
    public Acknowledgements wanted(Arguments args) {
      return new Acknowledgements(0, Numbers.requireLong(args, 1));
    }

    @Override
    public long timeoutMillis(Arguments args) {
      return Numbers.requireTimeout(args, 2);
    }

    @Override
    public void reply(Acknowledgements present, ReplySink reply) {
      reply.integer(present.followers());
    }

    @Override
    public String refusalOfFollower() {
      return "ERR WAIT cannot be used with replica instances. Please also note that since Redis"
          + " 4.0 if a replica is configured to be writable (which is not the default) writes to"
          + " replicas are just local and are not propagated.";
    }
  },

  /**
   * WAITAOF numlocal numreplicas timeout: replies with both numbers. The log counts as the
   * append-only file.
   */
  WAITAOF {
    @Override
    public Acknowledgements wanted(Arguments args) {
      long ownDisks = Numbers.requireLong(args, 1);
      Errors.require(
          ownDisks >= 0 && ownDisks <= 1, "ERR value is out of range, value must between 0 and 1");
      long followers = Numbers.requireLong(args, 2);
      Errors.require(followers >= 0, "ERR value is out of range, must be positive");
      return new Acknowledgements(ownDisks, followers);
    }

    @Override
    public long timeoutMillis(Arguments args) {
      return Numbers.requireTimeout(args, 3);
    }

    @Override
    public void reply(Acknowledgements present, ReplySink reply) {
      reply.array(2);
      reply.integer(present.ownDisks());
      reply.integer(present.followers());
    }

    @Override
    public String refusalOfFollower() {
      return "ERR WAITAOF cannot be used with replica instances. Please also note that writes to"
          + " replicas are just local and are not propagated.";
    }
  };

  public static void register(CommandTable table) {
    table.register("wait", new AwaitNodes(WAIT));
    table.register("waitaof", new AwaitNodes(WAITAOF));
  }

  /**
   * Replies inside a transaction or script, where the command cannot wait.
   *
   * @param followerCount how many followers are known to have the client's earlier writes
   */
  public void replyAtOnce(Arguments args, int followerCount, ReplySink reply) {
    try {
      wanted(args);
      timeoutMillis(args);
    } catch (CommandException e) {
      reply.error(e.reply());
      return;
    }
    reply(new Acknowledgements(1, followerCount), reply);
  }

  /** What to wait for; throws {@link CommandException}. */
  public abstract Acknowledgements wanted(Arguments args);

  /** The timeout in milliseconds; 0: none. Throws {@link CommandException}. */
  public abstract long timeoutMillis(Arguments args);

  /** Writes the reply at the end of the wait. */
  public abstract void reply(Acknowledgements present, ReplySink reply);

  /** The error on a follower, where clients cannot write. */
  public abstract String refusalOfFollower();
}
