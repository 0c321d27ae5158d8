package heartwood.server.dispatch.client;

import heartwood.engine.keyspace.name.SipHash;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hashes keys for tables in memory. Its secret differs in each process, so that a client cannot
 * choose keys that collide. No result may depend on the order of such a table. Thread-safe.
 */
final class NameHash {
  private static final SipHash HASH = withRandomSecret();

  private NameHash() {}

  static long of(int database, byte[] name) {
    return HASH.hash(name) + database * 0x9e3779b9L;
  }

  private static SipHash withRandomSecret() {
    byte[] secret = new byte[SipHash.SECRET_BYTES];
    ThreadLocalRandom.current().nextBytes(secret);
    return new SipHash(secret);
  }
}
