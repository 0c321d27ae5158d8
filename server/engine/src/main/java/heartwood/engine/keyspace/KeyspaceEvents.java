package heartwood.engine.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.event.KeyspaceEvent;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the events that the commands of a revision emit for subscribers. The listener receives
 * them when the revision is committed, and never if it is discarded. Confined to the thread of its
 * keyspace.
 *
 * <p>Commands call {@link #ofKey} with Redis' name of the event, after they have changed the key.
 * PUBLISH inside a transaction or a script calls {@link #publish}. Nothing is collected while there
 * is no listener, for example while a node applies old entries after its start.
 */
public final class KeyspaceEvents implements RevisionParticipant {
  /**
   * The memory for the keyspace notifications of one revision. Nodes may collect different ones, so
   * these cannot count against the command's budget.
   */
  private static final long MAX_KEY_EVENT_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private static final int EVENT_BYTES = 64;

  private final RunningCommand command;
  private long keyEventBytes;
  private Set<NotificationClass> wanted = EnumSet.noneOf(NotificationClass.class);
  private KeyspaceEvent.@Nullable Listener listener;
  private List<KeyspaceEvent> events = new ArrayList<>();
  private @Nullable NotificationFlags shared;
  private @Nullable NotificationFlags sharedBefore;

  KeyspaceEvents(RunningCommand command) {
    this.command = command;
  }

  /** Sets the listener for the events of committed revisions, or null for none. */
  public void listener(KeyspaceEvent.@Nullable Listener newListener) {
    listener = newListener;
  }

  /** Chooses the classes of key events that are collected. Published messages always are. */
  public void want(Set<NotificationClass> kinds) {
    wanted = kinds;
  }

  /** The value of {@code notify-keyspace-events} that all nodes share; null: none was ever set. */
  public @Nullable NotificationFlags shared() {
    return shared;
  }

  @Override
  public void onLoad(ReadTxn txn) {
    shared = NotificationFlags.read(txn);
    sharedBefore = shared;
  }

  /** Sets {@code notify-keyspace-events} for all nodes. */
  public void share(NotificationFlags flags, RowWriter rows) {
    rows.putRow(SettingRow.KEY_EVENTS.rawKey(), flags.toString().getBytes(UTF_8));
    shared = flags;
  }

  /** Records an event for a key. */
  public void ofKey(NotificationClass kind, String name, KeyEntry entry) {
    if (isWanted(kind)) {
      ofKey(kind, name, command.databaseOf(entry.counts), entry.key);
    }
  }

  /**
   * Records that a command has given a key a whole new value.
   *
   * @param former the type of its last value; null if it had none
   */
  public void ofReplaced(KeyEntry entry, @Nullable KeyType former) {
    if (former != null && entry.exists()) {
      ofKey(NotificationClass.OVERWRITTEN, "overwritten", entry);
      if (former != entry.type()) {
        ofKey(NotificationClass.TYPE_CHANGED, "type_changed", entry);
      }
    }
  }

  private boolean isWanted(NotificationClass kind) {
    if (!wanted.contains(kind)) {
      return false;
    }
    command.beforeChange(); // All nodes must have this setting, and publish only what is logged.
    return listener != null;
  }

  /** Records an event for a key of the selected database. */
  public void ofKey(NotificationClass kind, String name, byte[] key) {
    ofKey(kind, name, command.database(), key);
  }

  /** Records an event for a key of the given database. */
  public void ofKey(NotificationClass kind, String name, int database, byte[] key) {
    if (isWanted(kind) && keyEventBytes <= MAX_KEY_EVENT_BYTES) {
      keyEventBytes += EVENT_BYTES + key.length;
      events.add(new KeyspaceEvent.OfKey(kind, name, database, key));
      if (keyEventBytes > MAX_KEY_EVENT_BYTES) {
        events.add(new KeyspaceEvent.Overflow());
      }
    }
  }

  /** Publishes a message when the revision is committed. The arrays must not change afterwards. */
  public void publish(boolean isSharded, byte[] channel, byte[] message) {
    command.meter.hold((long) EVENT_BYTES + channel.length + message.length);
    if (listener != null) {
      events.add(new KeyspaceEvent.Published(isSharded, channel, message));
    }
  }

  @Override
  public void afterCommit() {
    sharedBefore = shared;
    keyEventBytes = 0;
    KeyspaceEvent.Listener present = listener;
    if (events.isEmpty()) {
      return;
    }
    List<KeyspaceEvent> committed = events;
    events = new ArrayList<>();
    if (present != null) {
      present.onCommitted(committed);
    }
  }

  @Override
  public void onDiscard() {
    shared = sharedBefore;
    keyEventBytes = 0;
    events.clear();
  }
}
