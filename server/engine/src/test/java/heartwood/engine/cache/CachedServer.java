package heartwood.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;

/** Commands over a stepped store, with a cache that follows them as on a node. */
final class CachedServer {
  final VersionedStore store =
      StrictStore.stepped(new MemoryTables(), 256 << 20, VersionedStore.LAST_RULES);
  final DataServer server = new DataServer(store);
  final Cache cache;

  CachedServer(Cache cache, CacheSettings settings) {
    this.cache = cache;
    cache.attachTo(server.keyspace);
    change(settings);
    count();
  }

  void change(CacheSettings settings) {
    server.lifecycle.begin(store.write(++server.revision), server.context());
    new RuleChanges(server.keyspace).change(settings);
    server.lifecycle.commit();
    endEntry();
  }

  CacheSettings settings() {
    return server.keyspace.history().rules().cache();
  }

  /** Runs a command, and leaves its entry open. */
  String call(String line) {
    return String.valueOf(server.call(CommandLine.parse(line)));
  }

  /** Runs commands that must succeed, an entry each. */
  void run(String... lines) {
    for (String line : lines) {
      assertThat(call(line)).as(line).doesNotStartWith("-");
      endEntry();
    }
  }

  /** Runs a command for each {@code i} from 1 to a count, in one script. */
  void repeat(int count, String arguments) {
    run(loop(count, arguments));
  }

  static String loop(int count, String arguments) {
    return "EVAL \"for i = 1, " + count + " do redis.call(" + arguments + ") end\" 0";
  }

  void endEntry() {
    server.endEntry();
    cache.endEntry(server.revision);
  }

  /** Forgets what is in memory. */
  void restart() {
    server.reload();
    cache.attachTo(server.keyspace);
    cache.endEntry(server.revision);
  }

  CacheStatus count() {
    while (cache.isCounting()) {
      cache.countPage(store.read());
    }
    return cache.status();
  }
}
