package heartwood.engine.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which key events are published, and where: the value of {@code notify-keyspace-events}.
 * Immutable.
 *
 * @param toKeyspace whether to publish in {@code __keyspace@0__:key}
 * @param toKeyevent whether to publish in {@code __keyevent@0__:event}
 */
public record NotificationFlags(
    Set<NotificationClass> classes, boolean toKeyspace, boolean toKeyevent) {
  public static final String NAME = "notify-keyspace-events";

  public static final NotificationFlags NONE = new NotificationFlags(Set.of(), false, false);

  /** Redis' error message for an invalid value. */
  public static final String INVALID = "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";

  /** Reads the letters; null if one is unknown. */
  public static @Nullable NotificationFlags parse(String letters) {
    EnumSet<NotificationClass> classes = EnumSet.noneOf(NotificationClass.class);
    boolean toKeyspace = false;
    boolean toKeyevent = false;
    for (int i = 0; i < letters.length(); i++) {
      char letter = letters.charAt(i);
      boolean isKnown = true;
      if (letter == 'K') {
        toKeyspace = true;
      } else if (letter == 'E') {
        toKeyevent = true;
      } else {
        isKnown = false;
        for (NotificationClass each : NotificationClass.values()) {
          if (each.letter() == letter || (letter == 'A' && each.isInAll())) {
            classes.add(each);
            isKnown = true;
          }
        }
      }
      if (!isKnown) {
        return null;
      }
    }
    return new NotificationFlags(classes, toKeyspace, toKeyevent);
  }

  /** The classes of events to publish; none if there is nowhere to publish them. */
  public Set<NotificationClass> published() {
    return toKeyspace || toKeyevent ? classes : Set.of();
  }

  /** The letters in Redis' order. */
  @Override
  public String toString() {
    StringBuilder letters = new StringBuilder();
    EnumSet<NotificationClass> all = EnumSet.allOf(NotificationClass.class);
    all.removeIf(each -> !each.isInAll());
    boolean isAll = classes.containsAll(all);
    letters.append(isAll ? "A" : "");
    for (NotificationClass each : NotificationClass.values()) {
      if (classes.contains(each)
          && each != NotificationClass.KEY_MISS
          && !(isAll && each.isInAll())) {
        letters.append(each.letter());
      }
    }
    letters.append(toKeyspace ? "K" : "").append(toKeyevent ? "E" : "");
    return letters.append(classes.contains(NotificationClass.KEY_MISS) ? "m" : "").toString();
  }

  /** The value that all nodes share; null if CONFIG SET has never set one. */
  static @Nullable NotificationFlags read(ReadTxn txn) {
    ByteBuffer row = SettingRow.KEY_EVENTS.read(txn);
    return row == null ? null : parse(UTF_8.decode(row).toString());
  }
}
