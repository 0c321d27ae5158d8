package heartwood.engine.command;

import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;

/**
 * A command on data. It runs on the apply thread and depends only on its arguments and the
 * keyspace, so it has the same effect on every node.
 */
@FunctionalInterface
public interface KeyspaceCommand {
  void run(Arguments args, Keyspace keyspace, ReplySink reply);
}
