package heartwood.engine.command.acl;

import java.util.List;
import java.util.Map;

/** How far the last change of the users has spread through the cluster. Thread-safe. */
public interface UserSpread {
  /** For a node that hears nothing about the users of other nodes. */
  UserSpread ALONE =
      new UserSpread() {
        @Override
        public Standing standing() {
          return Standing.CURRENT;
        }

        @Override
        public boolean isConfirmed(long revision) {
          return true;
        }
      };

  /** What a node knows about its own copy of the users. */
  enum Standing {
    CURRENT,
    /** There is no leader, so the copy may be outdated. */
    UNKNOWN,
    /** Another node has later users, and the leader will send them. */
    BEHIND,
    /** The configuration has users, and the cluster has not taken them yet. */
    UNINITIALIZED
  }

  Standing standing();

  /** Whether this node is empty and has heard no peer, or knows that its users are outdated. */
  default boolean lacksUsers() {
    return false;
  }

  /** Whether this node has no users at all, although its cluster has or may have some. */
  default boolean lacksAllUsers() {
    return false;
  }

  /** The prepared rules of the users in this node's configuration. */
  default Map<String, List<String>> configuredUsers() {
    return Map.of();
  }

  /** Whether {@link RedisRules} apply to the users in this node's files. */
  default boolean guardsHistory() {
    return false;
  }

  /** The rules that the users of a file get. */
  default Map<String, List<String>> granted(Map<String, List<String>> written) {
    return guardsHistory() ? RedisRules.granted(written) : written;
  }

  /** Called before ACL LOAD logs the users of the ACL file. May block. */
  default void onFileRead(Map<String, List<String>> users) {}

  /** Called after ACL SAVE has written these users. May block. */
  default void onFileSaved(Map<String, List<String>> users) {}

  /** Whether this node and all reachable members have a revision in their checkpoints. */
  boolean isConfirmed(long revision);
}
