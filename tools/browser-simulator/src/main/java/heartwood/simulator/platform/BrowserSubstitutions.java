package heartwood.simulator.platform;

import org.teavm.extension.spi.substitution.SimpleSubstitutionPolicy;
import org.teavm.extension.spi.substitution.SubstitutionSink;

/** Tells TeaVM which JDK and slf4j classes to replace with classes from this package. */
public final class BrowserSubstitutions extends SimpleSubstitutionPolicy {
  private static final String HERE = "heartwood.simulator.platform";

  @Override
  public void contribute(SubstitutionSink sink) {
    sink.selectClasses("java.util.concurrent.atomic.LongAdder"::equals)
        .replacePackage("java.util.concurrent.atomic", HERE);
    sink.selectClasses("org.slf4j.LoggerFactory"::equals).replacePackage("org.slf4j", HERE);
  }
}
