package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.command.script.ScriptFlags;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ScriptLookup;
import heartwood.server.dispatch.client.ScriptLookup.Call;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Decides whether a script's flags let it run while writes are refused or paused. Called on the
 * client's event loop.
 *
 * <p>Scripts and functions are part of the state, so the apply thread looks their flags up while
 * the client is held. That happens only during such a refusal or pause.
 */
record ScriptExemptions(ReplicatedKeyspace state, FreeSpace space, Executor apply) {
  /** Whether a command may run. */
  enum Verdict {
    EXEMPT,
    NOT_EXEMPT,
    /** The client is resumed when the flags are known. */
    PENDING
  }

  Verdict fromPause(DispatchedClient client, List<Call> calls) {
    return calls.isEmpty() ? Verdict.EXEMPT : verdict(client, calls, ScriptFlags::isReadOnly);
  }

  /**
   * Whether a script may run although writes are refused for lack of space. Above {@code
   * max-data-bytes}, it may store nothing: not even its text or its reply.
   */
  Verdict fromLackOfSpace(DispatchedClient client, CommandSpec spec, Request request) {
    if (space.ofQuota().get() == null) {
      return verdict(client, spec, request, flags -> flags.isReadOnly() || flags.allowsOom());
    }
    return OnceRequest.tokenOf(request) != null
        ? Verdict.NOT_EXEMPT
        : verdict(client, spec, request, flags -> flags.isReadOnly() && flags.isStored());
  }

  /** Whether the flags of the client's held script are still unknown. */
  static boolean isPending(DispatchedClient client) {
    return client.scriptLookup != null && !client.scriptLookup.flags().isDone();
  }

  private Verdict verdict(
      DispatchedClient client, CommandSpec spec, Request request, Predicate<ScriptFlags> exempts) {
    if (!spec.has(CommandTrait.RUNS_SCRIPT)) {
      return Verdict.NOT_EXEMPT;
    }
    return verdict(client, List.of(Call.of(spec, request)), exempts);
  }

  private Verdict verdict(
      DispatchedClient client, List<Call> calls, Predicate<ScriptFlags> exempts) {
    ScriptLookup lookup = client.scriptLookup;
    if (lookup == null || !lookup.calls().equals(calls)) {
      lookup = new ScriptLookup(calls, new CompletableFuture<>());
      client.scriptLookup = lookup;
      begin(client, lookup);
    }
    List<ScriptFlags> flags = lookup.flags().getNow(null);
    if (flags == null) {
      return Verdict.PENDING;
    }
    return flags.stream().allMatch(exempts) ? Verdict.EXEMPT : Verdict.NOT_EXEMPT;
  }

  private void begin(DispatchedClient client, ScriptLookup lookup) {
    apply.execute(
        () -> {
          List<ScriptFlags> found =
              lookup.calls().stream()
                  .map(call -> state.scriptFlags(call.spec(), KeyLayout.bytes(call.subject())))
                  .distinct()
                  .toList();
          client.loop().execute(() -> lookup.flags().complete(found));
        });
  }
}
