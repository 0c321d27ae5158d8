package heartwood.engine.command;

import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.engine.keyspace.WrongTypeException;
import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.engine.keyspace.limit.ImportRunningException;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.storage.StorageException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a command and makes sure that it replies once. Stateless.
 *
 * <p>A command can call others, which then belong to its revision: a transaction and a script do
 * so, with {@link #inner}.
 */
public final class CommandCall {
  private static final Logger logger = LoggerFactory.getLogger(CommandCall.class);

  /** An inner command has failed because of a bug, so the whole revision must be discarded. */
  private static final class InnerFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    InnerFailure(String name) {
      super(name + " has failed inside another command");
    }
  }

  private CommandCall() {}

  /**
   * Runs a command inside the current one, in the same revision. If the command is refused, its
   * reply is an error, and the writes of other commands are kept. HISTORY shows the inner command
   * for the keys that it writes.
   */
  public static void inner(
      CommandSpec spec, Arguments args, int database, Keyspace keyspace, ReplySink reply) {
    inner(spec, args, database, Place.TOPLEVEL, keyspace, reply);
  }

  /** The same, in a transaction or a script. A refusal for the user's rights names the place. */
  public static void inner(
      CommandSpec spec,
      Arguments args,
      int database,
      Place place,
      Keyspace keyspace,
      ReplySink reply) {
    keyspace.writer().beginInner(spec.id());
    keyspace.writer().recorder().beginInner(place == Place.LUA);
    if (spec.has(CommandTrait.AMENDS_UNITS)) {
      keyspace.writer().markAmending(spec.id());
    }
    keyspace.present().participants().calls().onCall(spec.id(), args, database);
    long mark = reply.mark();
    keyspace.meter().countHistory(spec.isRead() && keyspace.has(Feature.METERED_HISTORY));
    try {
      if (!run(spec.keyspaceCommand(), args, database, place, keyspace, reply)) {
        throw new InnerFailure(spec.name());
      }
    } catch (RollbackException e) {
      keyspace.present().participants().calls().onReturn(e.reply());
      throw e;
    } finally {
      keyspace.meter().countHistory(false);
    }
    keyspace.present().participants().calls().onReturn(reply.errorAt(mark));
  }

  /** Runs the client's own command for code that wraps it, and goes on after an error reply. */
  public static void wrapped(
      KeyspaceCommand command, Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!run(command, args, keyspace.databases().selected(), Place.TOPLEVEL, keyspace, reply)) {
      throw new InnerFailure(nameOf(args));
    }
  }

  /**
   * Runs a command, if its user may. Every command on the keyspace passes here. Returns false if
   * its revision must be discarded.
   *
   * @throws LongReadException if it must run on another thread. Then there is no reply
   * @throws DiscardException if its revision must be discarded with another reply
   * @throws RollbackException if it has failed, and {@link RollbackOnError} covers that
   */
  static boolean run(
      KeyspaceCommand command,
      Arguments args,
      int database,
      Place place,
      Keyspace keyspace,
      ReplySink reply) {
    String denial = keyspace.rights().refusal(args, place);
    if (denial != null) {
      refuse(denial, place, keyspace, reply);
      return true;
    }
    long mark = reply.mark();
    long writesBefore = keyspace.writer().rows().writeCount();
    long collectedBefore = keyspace.meter().collectedBytes();
    String refusal;
    try {
      keyspace.databases().select(database);
      command.run(args, keyspace, reply);
      keyspace.writer().flush();
      keyspace.participants().indexes().update();
      return true;
    } catch (CommandException e) {
      if (reply instanceof SilentSink silent) {
        silent.onRefused(e.kind());
      }
      refusal = e.reply();
    } catch (WrongTypeException e) {
      refusal = e.reply();
    } catch (BelowFloorException e) {
      refusal = Timeline.belowFloor(e);
    } catch (LongReadException | StoppedWriteException | DiscardException | RollbackException e) {
      reply.rollback(mark);
      throw e;
    } catch (ForbiddenKeyException e) {
      reply.rollback(mark);
      throw new DiscardException(e.reply());
    } catch (LargeChangeException e) {
      reply.rollback(mark);
      throw new DiscardException(e.reply());
    } catch (ImportRunningException e) {
      reply.rollback(mark);
      throw new DiscardException(e.reply());
    } catch (StorageException | UnknownCommandException | HeapTooSmallException e) {
      throw e;
    } catch (InnerFailure e) {
      refusal = Errors.INTERNAL; // The failure has already been logged.
    } catch (RuntimeException e) {
      logger.error(
          "command failed because of a bug, and changed nothing command={}", nameOf(args), e);
      refusal = Errors.INTERNAL;
    } finally {
      keyspace.meter().dropCollectedSince(collectedBefore);
    }
    boolean isUnchanged = keyspace.writer().rows().writeCount() == writesBefore;
    boolean isSound = isUnchanged && !refusal.equals(Errors.INTERNAL);
    if (!isUnchanged && !refusal.equals(Errors.INTERNAL)) {
      logger.error(
          "command was refused after writing data command={} error=\"{}\"", nameOf(args), refusal);
    }
    reply.rollback(mark);
    if (isSound) {
      refuse(refusal, place, keyspace, reply);
    } else {
      reply.error(Errors.INTERNAL);
    }
    return isSound;
  }

  /** Every refusal passes here. In a script, it is a failure only if the script lets it pass. */
  private static void refuse(String error, Place place, Keyspace keyspace, ReplySink reply) {
    if (place == Place.MULTI && RollbackOnError.of(keyspace) == RollbackOnError.YES) {
      throw new RollbackException(error);
    }
    reply.error(error);
  }

  private static String nameOf(Arguments args) {
    return args.text(0).toLowerCase(Locale.ROOT);
  }
}
