package heartwood.server.disk.export;

import static heartwood.server.report.NodeReport.Warning.Severity.NOTICE;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.CommandException;
import heartwood.server.command.Exports.Request;
import heartwood.server.report.StandingWarnings;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves the cache out of a drop-in's automatic export if that would not fit otherwise. A user who
 * has set cache-max-bytes has accepted the loss of those keys. Confined to the export's thread.
 */
final class CacheOmission {
  private static final Logger logger = LoggerFactory.getLogger(CacheOmission.class);
  private static final String WITHOUT_CACHE = "DumpWithoutCache";

  record Written(long keyCount, long revision) {}

  /** Writes the file from its start. */
  interface Attempt {
    Written write(Request request) throws IOException, InterruptedException;
  }

  private final Supplier<CacheStatus> status;
  private final StandingWarnings warnings;

  CacheOmission(Supplier<CacheStatus> status, StandingWarnings warnings) {
    this.status = status;
    this.warnings = warnings;
  }

  /**
   * Writes an export, and tries again without the cache if it does not fit.
   *
   * @param isAutomatic whether no command has asked for it. Only then may the cache be left out
   * @param freeBytes a larger cache is left out without a first attempt
   */
  Written write(Request request, boolean isAutomatic, long freeBytes, Attempt attempt)
      throws IOException, InterruptedException {
    CacheStatus cache = status.get();
    boolean hasLimit = cache.settings().allowsEviction();
    boolean mayOmit = isAutomatic && hasLimit;
    if (!mayOmit || cache.evictableBytes() <= Math.max(0, freeBytes)) {
      try {
        Written whole = attempt.write(request);
        warnings.remove(WITHOUT_CACHE);
        return whole;
      } catch (CommandException e) {
        if (!Staging.FULL.equals(e.getMessage()) || cache.keys() == 0) {
          throw e;
        } else if (!mayOmit) {
          throw new CommandException(
              Staging.FULL
                  + " with its cache. "
                  + (hasLimit
                      ? "Save points and a stop leave the cache out"
                      : "With cache-max-bytes, save points and a stop can leave the cache out"));
        }
      }
    }
    Written partial = attempt.write(request.withoutCache());
    logger.info(
        "export leaves the cache out, because the disk has no space for it cacheBytes={}",
        cache.bytes());
    warnings.put(
        WITHOUT_CACHE,
        NOTICE,
        "The files for Redis lack the cache, because the disk has no space for a copy of it.",
        "Redis would start with an empty cache. To include it, enlarge the disk or lower cache-max-bytes.");
    return partial;
  }
}
