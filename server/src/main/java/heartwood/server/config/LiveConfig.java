package heartwood.server.config;

import heartwood.engine.keyspace.settings.DataTraits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The current configuration of a running node. Thread-safe: reading is one volatile read, and
 * changes are serialized.
 */
public final class LiveConfig {
  /** Fixed directives whose other values only ask for less than this server always does. */
  private static final Set<Directive<?>> ALWAYS_MET =
      Set.of(
          Directives.SAVE,
          Directives.APPENDONLY,
          Directives.APPENDFSYNC,
          Directives.LATENCY_TRACKING);

  private final @Nullable Path file;
  private final List<Consumer<ServerConfig>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ServerConfig>> rewriteListeners = new CopyOnWriteArrayList<>();

  /** Held while the file is written. Event loops need the monitor of this, so it cannot serve. */
  private final Object rewriting = new Object();

  /** Held while a change is prepared, for the same reason. */
  private final Object preparing = new Object();

  private volatile Preparation preparation = (wanted, directive) -> {};
  private volatile ServerConfig current;
  private volatile InertSettings inert;

  /**
   * Work that a change needs before it is made, such as reading files. It may refuse the change.
   */
  public interface Preparation {
    /**
     * @param directive the first of the directives that change
     */
    void prepare(ServerConfig wanted, String directive) throws ConfigChangeException;
  }

  /**
   * @param file the file that the node was started from, for {@link #rewrite}; null if there is
   *     none
   */
  public LiveConfig(ServerConfig initial, @Nullable Path file) {
    this.current = initial;
    this.file = file;
    inert = new InertSettings(new DumpSettings(initial).appendOnlyNames());
  }

  public ServerConfig current() {
    return current;
  }

  public <T> T get(Directive<T> directive) {
    return current.get(directive);
  }

  public InertSettings inert() {
    return inert;
  }

  /** Whether {@link #set} knows a name in lower case, even if only to say why it cannot change. */
  public static boolean knows(String name) {
    return Directives.named(name) != null || RedisDirectives.knows(name);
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
   * @param values the new values, keyed by names that this class {@link #knows}
   */
  public synchronized void set(Map<String, String> values) throws ConfigChangeException {
    ServerConfig changed = current;
    InertSettings changedInert = inert;
    for (Map.Entry<String, String> entry : values.entrySet()) {
      if (InertSettings.has(entry.getKey())) {
        changedInert = changedInert.with(entry.getKey(), entry.getValue());
      } else {
        changed = with(changed, entry.getKey(), entry.getValue());
      }
    }
    if (changed.get(Directives.ADMIN_TOKEN).isEmpty()
        && !(current.get(Directives.ADMIN_TOKEN).isEmpty()
            && changed.get(Directives.ADMIN_TOKEN_EXTRA).isEmpty())) {
      throw new ConfigChangeException(
          Directives.ADMIN_TOKEN.name(), "without it, the admin port is open to everyone");
    }
    inert = changedInert;
    current = changed;
    for (Consumer<ServerConfig> listener : listeners) {
      listener.accept(changed);
    }
  }

  /** Takes the defaults that the node's data has. Calls no listener. */
  public synchronized void adopt(DataTraits traits) {
    current = current.withTraits(traits);
  }

  /** Sets the work that {@link #prepareAndSet} does. */
  public void prepareWith(Preparation work) {
    preparation = work;
  }

  /** Like {@link #set}, for changes that include {@link TlsDirectives}. Blocks. */
  public void prepareAndSet(Map<String, String> values) throws ConfigChangeException {
    synchronized (preparing) {
      LiveConfig trial = new LiveConfig(current, null);
      trial.set(values);
      preparation.prepare(trial.current, values.keySet().iterator().next());
      set(values);
    }
  }

  private static ServerConfig with(ServerConfig config, String name, String value)
      throws ConfigChangeException {
    Directive<?> directive = Directives.named(name);
    if (directive != null && directive.change() == Directive.Change.LIVE) {
      try {
        return config.replaced(directive, value);
      } catch (ConfigException e) {
        throw new ConfigChangeException(directive.name(), e.redisReason());
      }
    }
    if (directive != null && config.isDropIn() && DumpSettings.LIVE.contains(directive)) {
      return DumpSettings.set(config, directive.name(), value);
    }
    if (directive != null && (ALWAYS_MET.contains(directive) || has(config, directive, value))) {
      return config;
    }
    String reason = RedisDirectives.whyUnchangeable(name);
    if (reason == null) {
      reason =
          directive == null
              ? "this server does not have that feature"
              : "can't set immutable config";
    }
    throw new ConfigChangeException(directive == null ? name : directive.name(), reason);
  }

  private static boolean has(ServerConfig config, Directive<?> directive, String value) {
    try {
      String current = config.text(directive);
      return value.equals(current)
          || config.replaced(directive, value).text(directive).equals(current);
    } catch (ConfigException e) {
      return false;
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
