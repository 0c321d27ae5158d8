package heartwood.engine.pubsub;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes of this node's subscriptions into reports. It lists a limited number of names,
 * which bounds the reports and the {@link SubscriberTable}. Confined to the raft loop, but event
 * loops add the changes.
 */
public final class SubscriberReporter {
  private static final int MAX_CHANNELS_BYTES = 512 << 10;

  /** Each PUBLISH in a script is matched with all listed patterns. */
  private static final int MAX_PATTERNS_BYTES = 16 << 10;

  /** What a name costs in addition to its length. */
  private static final int NAME_BYTES = 32;

  /** After more changes than this, the next report compares all listed names. */
  private static final int MAX_CHANGES = 4096;

  private final int node;
  private final SubscriberRegistry registry;
  private final Map<ChannelKind, Listing> listings = new EnumMap<>(ChannelKind.class);
  private final AtomicBoolean hasChanged = new AtomicBoolean();

  /**
   * @param onChange runs on an event loop, at the first change since the last report
   */
  public SubscriberReporter(int node, SubscriberRegistry registry, Runnable onChange) {
    this.node = node;
    this.registry = registry;
    for (ChannelKind kind : ChannelKind.values()) {
      listings.put(kind, new Listing(kind));
    }
    registry.onChange(
        (kind, name) -> {
          requireNonNull(listings.get(kind)).onChanged(name);
          if (!hasChanged.getAndSet(true)) {
            onChange.run();
          }
        });
  }

  /** Whether the reports so far say that this node has no subscribers. */
  public boolean isEmpty() {
    for (Listing each : listings.values()) {
      if (!each.listed.isEmpty() || each.hasUnlisted) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reports what has changed since the last call; null if nothing has.
   *
   * @param wantsWhole whether to report all counts
   * @param refills whether to look for unlisted names that fit now, which visits all listed ones
   */
  public @Nullable SubscriberReport next(boolean wantsWhole, boolean refills) {
    hasChanged.set(false);
    boolean isWhole = wantsWhole || isEmpty();
    int unlistedBefore = unlistedKinds();
    List<SubscriberReport.Count> counts = new ArrayList<>();
    listings.values().forEach(each -> each.report(isWhole, refills, counts));
    return wantsWhole || !counts.isEmpty() || unlistedKinds() != unlistedBefore
        ? new SubscriberReport(node, isWhole, unlistedKinds(), counts)
        : null;
  }

  private int unlistedKinds() {
    return listings.values().stream().mapToInt(each -> each.hasUnlisted ? each.kind.bit : 0).sum();
  }

  /** The reported names of one kind. */
  private final class Listing {
    final ChannelKind kind;
    final BlockingQueue<ByteBuffer> changed = new ArrayBlockingQueue<>(MAX_CHANGES);
    final AtomicLong changedBytes = new AtomicLong();
    final AtomicBoolean hasLostChanges = new AtomicBoolean();

    /** The count that was last reported for each name. */
    final Map<ByteBuffer, Integer> listed = new LinkedHashMap<>();

    long listedBytes;
    boolean hasUnlisted;

    Listing(ChannelKind kind) {
      this.kind = kind;
    }

    /** Any thread. */
    void onChanged(ByteBuffer name) {
      // The queue keeps names whose subscribers have left, and nothing else counts those.
      if (changedBytes.addAndGet(name.remaining()) > MAX_CHANNELS_BYTES || !changed.offer(name)) {
        hasLostChanges.set(true);
      }
    }

    void report(boolean isWhole, boolean refills, List<SubscriberReport.Count> counts) {
      boolean mustCompare = hasLostChanges.getAndSet(false);
      changedBytes.set(0);
      if (isWhole) {
        changed.clear();
        listed.clear();
        listedBytes = 0;
      }
      Set<ByteBuffer> names = new LinkedHashSet<>();
      if (mustCompare) {
        listed.forEach(
            (name, count) -> {
              if (count != registry.subscribers(kind, name)) {
                names.add(name);
              }
            });
      }
      changed.drainTo(names);
      names.forEach(name -> hasUnlisted |= !tryReport(name, counts));
      if (isWhole || mustCompare || (refills && hasUnlisted)) {
        hasUnlisted =
            !registry.names(kind).stream()
                .allMatch(name -> listed.containsKey(name) || tryReport(name, counts));
      }
    }

    /** Returns false if the name has subscribers, and does not fit. */
    private boolean tryReport(ByteBuffer name, List<SubscriberReport.Count> counts) {
      int subscribers = (int) registry.subscribers(kind, name);
      long bytes = (long) NAME_BYTES + name.remaining();
      if (!listed.containsKey(name)) {
        int maxBytes = kind == ChannelKind.PATTERN ? MAX_PATTERNS_BYTES : MAX_CHANNELS_BYTES;
        if (subscribers == 0 || listedBytes + bytes > maxBytes) {
          return subscribers == 0;
        }
        listed.put(name, subscribers);
        listedBytes += bytes;
      } else if (subscribers == 0) {
        listed.remove(name);
        listedBytes -= bytes;
      } else {
        listed.put(name, subscribers);
      }
      counts.add(new SubscriberReport.Count(kind.bit, subscribers, KeyLayout.bytes(name)));
      return true;
    }
  }
}
