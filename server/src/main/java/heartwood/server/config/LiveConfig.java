package heartwood.server.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The current configuration of a running node. Thread-safe: reading is one volatile read, and
 * changes are serialized.
 */
public final class LiveConfig {
  private final @Nullable Path file;
  private final List<Consumer<ServerConfig>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ServerConfig>> rewriteListeners = new CopyOnWriteArrayList<>();

  /** Held while the file is written. Event loops need the monitor of this, so it cannot serve. */
  private final Object rewriting = new Object();

  private volatile ServerConfig current;

  /**
   * @param file the file that the node was started from, for {@link #rewrite}; null if there is
   *     none
   */
  public LiveConfig(ServerConfig initial, @Nullable Path file) {
    this.current = initial;
    this.file = file;
  }

  public ServerConfig current() {
    return current;
  }

  public <T> T get(Directive<T> directive) {
    return current.get(directive);
  }

  /** Calls the listener after each change, on the thread that makes it. */
  public void onChange(Consumer<ServerConfig> listener) {
    listeners.add(listener);
  }

  /** Calls the listener with the written values after each {@link #rewrite}, on its thread. */
  public void onRewrite(Consumer<ServerConfig> listener) {
    rewriteListeners.add(listener);
  }

  /**
   * Changes all of the named directives, or none.
   *
   * @param values the new values, keyed by the names of known directives
   */
  public synchronized void set(Map<String, String> values) throws ConfigChangeException {
    ServerConfig changed = current;
    for (Map.Entry<String, String> entry : values.entrySet()) {
      Directive<?> directive = Directives.named(entry.getKey());
      if (directive == null) {
        throw new ConfigChangeException(entry.getKey(), "unknown directive");
      }
      if (directive.change() != Directive.Change.LIVE) {
        throw new ConfigChangeException(directive.name(), "can't set immutable config");
      }
      try {
        changed = changed.replaced(directive, entry.getValue());
      } catch (ConfigException e) {
        throw new ConfigChangeException(directive.name(), e.redisReason());
      }
    }
    current = changed;
    for (Consumer<ServerConfig> listener : listeners) {
      listener.accept(changed);
    }
  }

  /** The file that the node was started from, or null. */
  public @Nullable Path file() {
    return file;
  }

  /** Writes the current values into the file. Comments and the order of lines stay. Blocks. */
  public void rewrite() throws IOException {
    if (file == null) {
      throw new IllegalStateException("no configuration file");
    }
    synchronized (rewriting) {
      ServerConfig written = current;
      ConfigRewriter.rewrite(file, written);
      synchronized (this) {
        rewriteListeners.forEach(listener -> listener.accept(written));
      }
    }
  }
}
