package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.resp.Request;
import heartwood.storage.Sender;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the user of the running command may do. The answers depend only on the replicated state, so
 * they are the same on every node. The default methods allow everything.
 */
public interface Rights {
  /** For the node's own work, and for the default user while it has no restrictions. */
  Rights ALL = () -> 0;

  /** The rights of a user without restrictions. */
  static Rights all(int user) {
    return user == ALL.user() ? ALL : () -> user;
  }

  /** Where a command is called. {@code ACL LOG} shows the name in lower case. */
  enum Place {
    TOPLEVEL,
    MULTI,
    LUA
  }

  /** The user's number. No other user ever gets it, not even a later one with the same name. */
  int user();

  /** The error that refuses a request, or null if it may run. A refusal goes into the ACL log. */
  default @Nullable String refusal(Request request, Place place) {
    return null;
  }

  /** Whether a request may run. Nothing is logged. */
  default boolean allows(Request request) {
    return true;
  }

  /** The rights of the same user for a read of history. They may be fewer. */
  default Rights inHistory() {
    return this;
  }

  /** The same for a read of the change feed, whose name is not checked as a key. */
  default Rights inFeed() {
    return this;
  }

  /** Whether a request may read keys that it does not name. */
  default boolean mayReadAnyKey(Request request) {
    return true;
  }

  /** Whether a request may show a key that it does not name. */
  default boolean mayRead(Request request, byte[] key) {
    return true;
  }

  /** Whether a request may read every key with one of these prefixes, or also write it. */
  default boolean mayUsePrefixes(Request request, List<byte[]> prefixes, boolean writes) {
    return true;
  }

  /** Whether the user may see the addresses of clients, which is the right for CLIENT LIST. */
  default boolean maySeeAddresses() {
    return true;
  }

  /** The error for a request that selects by address, or null. A refusal goes into the ACL log. */
  default @Nullable String addressRefusal() {
    return null;
  }

  /** What the user may see of a sender. */
  default Sender shown(Sender sender) {
    return sender.address() == null || maySeeAddresses() ? sender : sender.withoutAddress();
  }

  /** The error for keys that the user may not access. The ACL log shows them under this name. */
  default String refuseKey(byte[] name) {
    throw new IllegalStateException("a user without restrictions was refused");
  }

  /**
   * Called for every key that a command looks up. So a command that finds its keys differently from
   * its key specs still cannot leave the user's patterns.
   *
   * @throws ForbiddenKeyException if no pattern of the user matches the key
   */
  default void requireAccess(byte[] key) {}
}
