package heartwood.simulator.platform;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Provides no-op loggers, because the page itself shows what happens. */
public final class LoggerFactory {
  private LoggerFactory() {}

  public static Logger getLogger(Class<?> type) {
    return NOPLogger.NOP_LOGGER;
  }
}
