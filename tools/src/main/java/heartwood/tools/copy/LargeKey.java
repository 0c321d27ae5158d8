package heartwood.tools.copy;

import heartwood.rdb.FileVisitor;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.importing.ValueCommands;
import heartwood.tools.importing.ValuePages;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one key in pages into a {@link PartialKey}, and renames that if the pages were of one
 * value. Confined to one thread.
 */
final class LargeKey implements FileVisitor {
  private static final int MAX_ATTEMPTS = 3;

  private final Source source;
  private final int shard;
  private final RetryingClient server;
  private final byte[] key;
  private final Target target;
  private final PartialKey partial;
  private final RememberedIds rememberedIds;
  private @Nullable String unsupported;

  LargeKey(
      Source source,
      int shard,
      byte[] key,
      Target target,
      PartialKey partial,
      RememberedIds rememberedIds) {
    this.rememberedIds = rememberedIds;
    this.target = target;
    this.source = source;
    this.shard = shard;
    this.key = key;
    this.partial = partial;
    server = source.server(shard);
  }

  void copy(boolean replaces, Outcome outcome) {
    try {
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        if (tryCopy(replaces, outcome)) {
          return;
        }
        partial.delete();
      }
      outcome.failed.add(
          key,
          "it changes while it is read: "
              + (source.isHeartwood() ? "add --at now" : "stop its writers"));
    } catch (PartialKey.Broken e) {
      partial.delete();
      outcome.failed.add(key, String.valueOf(e.getMessage()));
    } catch (Failure e) {
      try {
        partial.delete();
      } catch (Failure ofTarget) {
        e.addSuppressed(ofTarget); // The journal has the name, for a repeated run.
      }
      throw e;
    }
  }

  /** False if the key has changed meanwhile. */
  private boolean tryCopy(boolean replaces, Outcome outcome) {
    RespConnection watching = source.isFrozen() ? null : watch();
    long expiry = source.values(shard).expiryOf(source.database(), key);
    boolean isRead =
        expiry >= 0 && new ValuePages(server, source.database(), key).read(expiry, this);
    if (partial.exists()
        && Words.textOrEmpty(server.callIn(source.database(), "TYPE", key)).equals("stream")) {
      rememberedIds.addTo(shard, key, partial);
    }
    source.requireSameCluster();
    if (watching != null && !isUnchanged(watching)) {
      return false;
    } else if (unsupported != null) {
      partial.delete();
      outcome.failed.add(key, unsupported);
    } else if (!isRead || !partial.exists() || !target.isLiveUntil(expiry)) {
      partial.delete();
      outcome.vanished.add(key);
    } else if (partial.tryRename(key, expiry, replaces)) {
      outcome.writtenCount++;
      if (partial.lacksPendingEntries()) {
        outcome.incomplete.add(key);
      }
    } else {
      partial.delete();
      outcome.appeared.add(key);
    }
    return true;
  }

  private @Nullable RespConnection watch() {
    requireAllowed(server.callIn(source.database(), "WATCH", key));
    return server.lastConnection();
  }

  /** A new connection has no WATCH, and so proves nothing. */
  private boolean isUnchanged(RespConnection watching) {
    List<Reply> replies =
        server.callTogether(source.database(), List.of(Words.of("MULTI"), Words.of("EXEC")));
    replies.forEach(this::requireAllowed);
    return replies.get(1) instanceof Reply.Array && watching.equals(server.lastConnection());
  }

  private void requireAllowed(Reply reply) {
    String error = Words.error(reply);
    if (error != null) {
      throw new PartialKey.Broken(
          "the source's user needs +watch +multi +exec to read a large key: " + error);
    }
  }

  @Override
  public ValueVisitor key(int database, byte[] name, long expiry) {
    return new ValueCommands(name, ValueVisitor.NO_EXPIRY, partial);
  }

  @Override
  public void unsupported(String what, byte @Nullable [] name, long offset) {
    unsupported = what;
  }
}
