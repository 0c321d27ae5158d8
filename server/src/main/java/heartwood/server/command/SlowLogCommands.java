package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Login;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.acl.Users;
import heartwood.resp.ReplySink;
import heartwood.server.report.SlowLog;
import java.util.List;

/** SLOWLOG: shows slow commands. */
final class SlowLogCommands {
  private static final int DEFAULT_COUNT = 10;
  private static final String BAD_COUNT = "ERR count should be greater than or equal to -1";

  private final SlowLog slowLog;
  private final Users users;

  SlowLogCommands(SlowLog slowLog, Users users) {
    this.users = users;
    this.slowLog = slowLog;
  }

  void register(CommandTable table) {
    table.connection("slowlog|get", this::get);
    table.connection("slowlog|len", (args, connection, reply) -> reply.integer(slowLog.count()));
    table.connection("slowlog|reset", this::reset);
  }

  /**
   * SLOWLOG GET [count]: replies with the newest commands first. A count of -1 means all. A user
   * that may not read every key gets no arguments.
   */
  private void get(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() > 3) {
      throw Errors.wrongSubcommand(args);
    }
    long count = args.count() == 3 ? Numbers.requireLong(args, 2, BAD_COUNT) : DEFAULT_COUNT;
    if (count < -1) {
      reply.error(BAD_COUNT);
      return;
    }
    boolean wantsAll = count == -1 || count > Integer.MAX_VALUE;
    List<SlowLog.Entry> entries = slowLog.latest(wantsAll ? Integer.MAX_VALUE : (int) count);
    boolean mayReadValues = users.numbered(connection.userNumber()).mayReadAnyKey();
    reply.array(entries.size());
    for (SlowLog.Entry entry : entries) {
      reply.array(6);
      reply.integer(entry.id());
      reply.integer(entry.unixSeconds());
      reply.integer(entry.micros());
      List<byte[]> shown = mayReadValues ? entry.arguments() : entry.arguments().subList(0, 1);
      reply.array(shown.size());
      shown.forEach(reply::bulk);
      reply.bulk(entry.address());
      reply.bulk(nameAndUser(entry));
    }
  }

  /** Clients expect six fields, so the user follows the name. A name contains no space. */
  private static String nameAndUser(SlowLog.Entry entry) {
    return entry.user().equals(Login.DEFAULT_NAME)
        ? entry.name()
        : (entry.name() + " user=" + entry.user()).stripLeading();
  }

  private void reset(Arguments args, Connection connection, ReplySink reply) {
    slowLog.clear();
    reply.ok();
  }
}
