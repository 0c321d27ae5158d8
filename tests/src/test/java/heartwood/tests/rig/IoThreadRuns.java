package heartwood.tests.rig;

import heartwood.tests.process.ClusterLayout;
import heartwood.testsupport.Sizes;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/** The runs of a class that has {@link AlsoWithIoThreads}. Stateless. */
public final class IoThreadRuns implements ClassTemplateInvocationContextProvider {
  private static final Namespace NAMESPACE = Namespace.create(IoThreadRuns.class);

  /**
   * The io-threads of each run; 0: not set. The second run is for {@code -Plong}, unless a property
   * sets io-threads for all nodes.
   */
  public static Stream<Integer> counts() {
    return System.getProperty(ClusterLayout.IO_THREADS_PROPERTY) == null
        ? Stream.of(0, 2).limit(Sizes.of("io-threads.runs", 1, 2))
        : Stream.of(0);
  }

  /** The io-threads of the run that a test belongs to; 0: not set. */
  static int countOf(ExtensionContext test) {
    return test.getStore(NAMESPACE).getOrDefault(Run.class, Integer.class, 0);
  }

  @Override
  public boolean supportsClassTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<Run> provideClassTemplateInvocationContexts(ExtensionContext context) {
    return counts().map(Run::new);
  }

  /** One run of a class. */
  public record Run(int count) implements ClassTemplateInvocationContext {
    @Override
    public String getDisplayName(int invocationIndex) {
      return count == 0 ? "default event loops" : "io-threads " + count;
    }

    @Override
    public void prepareInvocation(ExtensionContext context) {
      context.getStore(NAMESPACE).put(Run.class, count);
    }
  }
}
