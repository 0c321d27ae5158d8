package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.acl.Users;
import heartwood.server.threads.Daemons;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** RAFT REPORT part: a part of a bug report, also from a node without an admin port. Stateless. */
public final class ReportCommand {
  private ReportCommand() {}

  /**
   * @param parts the parts besides the threads, by their names in lower case. Each is told whether
   *     the user may see clients, and may block
   */
  public static void register(
      CommandTable table, Users users, Map<String, Function<Boolean, String>> parts) {
    Executor worker = Daemons.worker("report", 0);
    table.connection(
        "raft|report",
        (args, connection, reply) -> {
          Function<Boolean, String> part =
              args.is(2, "threads")
                  ? showsClients -> threads()
                  : parts.get(args.text(2).toLowerCase(Locale.ROOT));
          if (part == null) {
            throw Errors.syntax();
          }
          boolean showsClients = users.rightsOf(connection.userNumber(), null).maySeeAddresses();
          String text =
              connection
                  .heldWork()
                  .await(
                      () -> CompletableFuture.supplyAsync(() -> part.apply(showsClients), worker));
          reply.bulk(text);
        });
  }

  /** The stacks of all threads, up to 200 frames each. {@link ThreadInfo#toString} shows only 8. */
  private static String threads() {
    StringBuilder text = new StringBuilder();
    for (ThreadInfo thread :
        ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 200)) {
      text.append(thread.toString().lines().findFirst().orElse("")).append('\n');
      for (StackTraceElement frame : thread.getStackTrace()) {
        text.append("\tat ").append(frame).append('\n');
      }
    }
    return text.toString();
  }
}
