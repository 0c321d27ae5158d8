package heartwood.tools.node;

import java.security.Security;

/**
 * The JVM's cache of host names. By default it keeps addresses for 30 seconds and failures for 10,
 * and a node would not find a peer that has moved for that long. Stateless.
 */
final class DnsCache {
  private static final String TTL = "networkaddress.cache.ttl";
  private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
  private static final String SECONDS = "1";

  private DnsCache() {}

  /**
   * Shortens both times, unless the operator has chosen one for addresses. The JVM reads them once,
   * so this must run before the first look-up.
   */
  static void shorten() {
    if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty(TTL, SECONDS);
      Security.setProperty(NEGATIVE_TTL, SECONDS);
    }
  }
}
