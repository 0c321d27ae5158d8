package heartwood.embedded;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives JUnit 5 tests a cluster, as a parameter of the type {@link Heartwood}. Thread-safe.
 *
 * <pre>
 * &#64;RegisterExtension
 * static HeartwoodExtension cluster = new HeartwoodExtension(Heartwood.builder().nodes(3));
 *
 * &#64;Test
 * void survivesAFailover(Heartwood heartwood) { … }
 * </pre>
 *
 * <p>In a static field, or with {@code ExtendWith} on a class, the tests of the class share one
 * cluster and its data. In an instance field, or on a method, each test gets a new cluster.
 */
public final class HeartwoodExtension
    implements BeforeAllCallback, AfterAllCallback, AfterEachCallback, ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(HeartwoodExtension.class);

  private final Heartwood.Builder builder;

  /** For a single node. */
  public HeartwoodExtension() {
    this(Heartwood.builder());
  }

  public HeartwoodExtension(Heartwood.Builder builder) {
    this.builder = builder;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    clusterOf(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Heartwood.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return clusterOf(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    closeOwn(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    closeOwn(context);
  }

  /** A store also finds the values of its parents, so a test finds the cluster of its class. */
  private Heartwood clusterOf(ExtensionContext context) {
    return context
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(this, key -> builder.start(), Heartwood.class);
  }

  /** A store removes only its own values, so a test leaves the cluster of its class running. */
  private void closeOwn(ExtensionContext context) {
    Heartwood cluster = context.getStore(NAMESPACE).remove(this, Heartwood.class);
    if (cluster != null) {
      cluster.close();
    }
  }
}
