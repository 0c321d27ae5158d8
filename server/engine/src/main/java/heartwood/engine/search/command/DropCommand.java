package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.search.index.CatalogWriter;
import heartwood.engine.search.index.DocumentRemoval;
import heartwood.engine.search.index.Index;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;

/**
 * FT.DROPINDEX index [DD]. With DD, the leader logs it in slices: see {@link SlicedDrop}. Inside a
 * transaction or a script it deletes all documents at once, within the budget.
 *
 * <p>Its bytes in the head of the {@link Job}: {@code index id 8 │ position …}.
 */
final class DropCommand {
  private static final String UNKNOWN = "Unknown Index name";
  private static final byte[] START = {};

  private DropCommand() {}

  static void register(CommandTable table) {
    table.write("ft.dropindex", DropCommand::drop);
    table.register(InternalCommand.DROP_BEGIN, new CommandAction.Write(DropCommand::begin));
    table.register(InternalCommand.DROP_SLICE, new CommandAction.Write(DropCommand::slice));
  }

  private static void drop(Arguments args, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.writable(args, 1, keyspace, UNKNOWN);
    if (SlicedDrop.deletesDocuments(args)) {
      DocumentRemoval.run(keyspace, index, START, Long.MAX_VALUE);
    } else if (args.count() > 3 || (args.count() == 3 && args.length(2) > 0)) {
      throw new CommandException("Unknown argument"); // redis-py sends an empty one for "no DD".
    }
    new CatalogWriter(keyspace).drop(index);
    reply.ok();
  }

  private static void begin(Arguments step, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.writable(step, 1, keyspace, UNKNOWN);
    Errors.require(
        Jobs.hasRoom(keyspace), "BUSY too many jobs are running, the command was not executed");
    Job job = Job.begin(keyspace, Long.MAX_VALUE, SlicedDrop.limitsOf(step)); // It pins nothing.
    advance(job, index, START, keyspace, reply);
  }

  private static void slice(Arguments step, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.writable(step, 1, keyspace, SlicedDrop.INTERRUPTED);
    Job job = Job.find(keyspace, SlicedDrop.jobOf(step));
    if (job == null || job.storedBytes().getLong() != index.id()) {
      throw new CommandException(SlicedDrop.INTERRUPTED);
    }
    advance(job, index, KeyLayout.bytes(job.storedBytes().position(Long.BYTES)), keyspace, reply);
  }

  private static void advance(
      Job job, Index index, byte[] from, Keyspace keyspace, ReplySink reply) {
    keyspace.writer().recorder().beginWrite(SlicedDrop.DROPINDEX, WriteKind.READS_KEY);
    // Deleted rows are short, so a slice can take more of them than of copied ones.
    byte[] next = DocumentRemoval.run(keyspace, index, from, job.sliceBytes(2));
    if (next == null) {
      new CatalogWriter(keyspace).drop(index);
      job.end(0);
    } else {
      job.save(
          ByteBuffer.allocate(Long.BYTES + next.length).putLong(index.id()).put(next).flip(), true);
    }
    reply.ok(); // Only the reply of the last slice reaches the client.
  }
}
