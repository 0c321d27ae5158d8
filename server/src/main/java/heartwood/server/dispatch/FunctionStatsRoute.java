package heartwood.server.dispatch;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.script.FunctionStats;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.replication.apply.KeyspaceStatistics;
import heartwood.server.report.LongScript;
import heartwood.server.report.LongScripts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Answers FUNCTION STATS while a long script runs on any node, because that script may block reads.
 * Otherwise the command is an ordinary read. Confined to an event loop.
 */
record FunctionStatsRoute(
    LongScripts scripts,
    KeyspaceStatistics statistics,
    Users users,
    LocalReplies localReplies,
    CommandSender sender) {
  /** How many words of a running FCALL every user sees: the command and the function's name. */
  private static final int PUBLIC_WORDS = 2;

  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    CompletableFuture<List<LongScript>> running = client.heldWork().beginOnce(scripts::list);
    if (!running.isDone()) {
      running.thenRun(() -> client.loop().execute(client::wake));
      return Outcome.AWAITS_TICK;
    }
    if (running.join().isEmpty()) {
      return sender.send(client, spec, request);
    }
    Optional<LongScript> oldest =
        running.join().stream().filter(each -> !each.function().isEmpty()).findFirst();
    ReplySink reply = localReplies.begin(client);
    FunctionLibraries.Counts counts = statistics.functions();
    FunctionStats.reply(
        () -> oldest.ifPresentOrElse(each -> describe(each, client, reply), reply::nullBulk),
        counts.libraries(),
        counts.functions(),
        reply);
    localReplies.ran(client, spec, Arguments.from(request), 0);
    if (!client.isSilent()) {
      localReplies.sendBegun(client);
    }
    return Outcome.TAKEN;
  }

  /**
   * Writes the running function. It hides another user's arguments, which may hold keys and values
   * that the viewer must not read.
   */
  private void describe(LongScript function, Caller viewer, ReplySink reply) {
    int user = viewer.userNumber();
    boolean seesAll = function.user() == user || users.numbered(user).mayReadAnyKey();
    List<byte[]> words = seesAll ? function.fcall() : function.fcall().subList(0, PUBLIC_WORDS);
    reply.map(3);
    field(reply, "name", function.function());
    reply.bulk("command");
    reply.array(words.size());
    words.forEach(reply::bulk);
    field(reply, "duration_ms", function.ageMillis());
  }
}
