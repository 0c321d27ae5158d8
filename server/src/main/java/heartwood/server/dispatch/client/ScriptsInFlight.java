package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.script.Sha1;
import heartwood.resp.Request;
import java.util.BitSet;

/**
 * The scripts that a client's unanswered commands may add to the node's cache. It is a Bloom filter
 * with one hash, and a false positive costs one round trip. Confined to the client's event loop.
 */
public final class ScriptsInFlight {
  private static final int BITS = 1024;

  private final BitSet filter = new BitSet(BITS);

  /**
   * Whether the client has ever called a script by its SHA-1. Until then its texts are not hashed,
   * because many clients only send texts.
   */
  private boolean hasNamedScript;

  public void addTextOf(Request eval) {
    if (hasNamedScript) {
      add(Sha1.of(Arguments.bytesOf(eval, 1), 0, eval.length(1)));
    } else {
      filter.set(0, BITS);
    }
  }

  public void add(byte[] sha1) {
    filter.set(bitOf(sha1));
  }

  public boolean mayContain(byte[] sha1) {
    hasNamedScript = true;
    return filter.get(bitOf(sha1));
  }

  void clear() {
    filter.clear();
  }

  private static int bitOf(byte[] sha1) {
    return ((sha1[0] << Byte.SIZE) | Byte.toUnsignedInt(sha1[1])) & (BITS - 1);
  }
}
