package heartwood.server.admin.status;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Records the connections to the peers, and the time of the last message from each. Written on the
 * raft loop, read by any thread.
 */
public final class PeerContacts {
  private final Map<NodeId, Contact> contacts = new ConcurrentHashMap<>();
  private final NodeId self;

  /**
   * The contact with one peer. Before the first contact, its times count from the moment when this
   * node learned of the peer.
   */
  private static final class Contact {
    volatile boolean isConnected;
    volatile long connectedNanos = System.nanoTime();
    volatile boolean wasHeard;
    volatile long heardNanos = System.nanoTime();
  }

  public PeerContacts(NodeId self, Configuration configuration) {
    this.self = self;
    follow(configuration);
  }

  /** Sets the members. */
  public void follow(Configuration configuration) {
    for (Member member : configuration.members()) {
      if (!member.id().equals(self)) {
        contacts.computeIfAbsent(member.id(), added -> new Contact());
      }
    }
  }

  /** Called when a message from a peer has arrived. */
  public void heard(NodeId from) {
    Contact contact = contacts.get(from);
    if (contact != null) {
      contact.heardNanos = System.nanoTime();
      contact.wasHeard = true;
    }
  }

  /** Updates the connections. Called regularly. */
  public void refresh(Predicate<NodeId> isConnected) {
    long now = System.nanoTime();
    contacts.forEach(
        (peer, contact) -> {
          boolean isNow = isConnected.test(peer);
          if (isNow) {
            contact.connectedNanos = now;
          }
          contact.isConnected = isNow;
        });
  }

  /** Whether there is a connection to a member. True for this node itself. */
  public boolean isConnected(NodeId member) {
    Contact contact = contacts.get(member);
    return contact == null || contact.isConnected;
  }

  /** How long the connection to a member has been broken, or 0 if there is one. */
  long disconnectedNanos(NodeId member) {
    Contact contact = contacts.get(member);
    return contact == null || contact.isConnected ? 0 : System.nanoTime() - contact.connectedNanos;
  }

  boolean wasHeard(NodeId member) {
    Contact contact = contacts.get(member);
    return contact != null && contact.wasHeard;
  }

  /** The time since the last message from a member. 0 for this node itself. */
  public long silentNanos(NodeId member) {
    Contact contact = contacts.get(member);
    return contact == null ? 0 : System.nanoTime() - contact.heardNanos;
  }
}
