package heartwood.engine.command.script;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.resp.ReplySink;

/** The reply of FUNCTION STATS. Stateless. */
public final class FunctionStats {
  private FunctionStats() {}

  /**
   * @param running writes the running function, or a null
   */
  public static void reply(
      Runnable running, long libraryCount, long functionCount, ReplySink reply) {
    reply.map(2);
    reply.bulk("running_script");
    running.run();
    reply.bulk("engines");
    reply.map(1);
    reply.bulk("LUA");
    reply.map(2);
    field(reply, "libraries_count", libraryCount);
    field(reply, "functions_count", functionCount);
  }
}
