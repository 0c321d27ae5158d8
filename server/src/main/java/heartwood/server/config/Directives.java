package heartwood.server.config;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All directives. Each is defined in the interface of its topic, and used through this class, as in
 * {@code Directives.PORT}. Only {@link TlsDirectives} and {@link FirstValues} stand apart.
 * Immutable.
 */
public final class Directives
    implements ClientDirectives,
        AdminDirectives,
        ClusterDirectives,
        AccessDirectives,
        ResourceDirectives,
        StorageDirectives,
        ProcessDirectives,
        LimitDirectives,
        CompressionDirectives,
        FixedDirectives {
  private static final Map<String, Directive<?>> ALL = new LinkedHashMap<>();

  static {
    Stream.of(
            CLIENT_GROUP,
            ADMIN_GROUP,
            CLUSTER_GROUP,
            ACCESS_GROUP,
            RESOURCE_GROUP,
            STORAGE_GROUP,
            PROCESS_GROUP,
            LIMIT_GROUP,
            COMPRESSION_GROUP,
            FirstValues.GROUP,
            TlsDirectives.GROUP,
            FIXED_GROUP)
        .flatMap(DirectiveGroup::stream)
        .forEach(directive -> ALL.put(directive.name(), directive));
  }

  private Directives() {}

  /** All directives in the order of the documentation. */
  public static Collection<Directive<?>> all() {
    return Collections.unmodifiableCollection(ALL.values());
  }

  /** Finds a directive by name, ignoring case. */
  public static @Nullable Directive<?> named(String name) {
    return ALL.get(name.toLowerCase(Locale.ROOT));
  }
}
