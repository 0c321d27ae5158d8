package heartwood.server.admin.status;

import heartwood.engine.history.rewind.PastFlushes;
import heartwood.engine.keyspace.event.DestructiveWrites.Total;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import heartwood.raft.message.NodeId;
import heartwood.server.report.Days;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.NodeReport.Event;
import heartwood.server.report.PageRequests;
import heartwood.server.report.SlowLog;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recent events of this node and its cluster, each in one sentence. Frequent kinds and changes of
 * data have limits of their own, so that they cannot push out an election. {@link RecentDays} keeps
 * them for longer. Thread-safe.
 */
final class RecentEvents {
  private static final int MAX_EVENTS = 50;
  private static final int MAX_SLOW = 5;
  private static final int SEARCHED_SLOW = 128;
  private static final int MAX_INCIDENTS = 20;
  private static final int MAX_MISSING = 10;

  private final Clock clock;
  private final SlowLog slowLog;
  private final String self;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private final ArrayDeque<Event> slowEvents = new ArrayDeque<>();
  private final ArrayDeque<Event> incidents = new ArrayDeque<>();
  private final ArrayDeque<Event> missingCommands = new ArrayDeque<>();
  private final ArrayDeque<Event> lastCrash = new ArrayDeque<>();
  private final DataEvents dataEvents = new DataEvents();
  private final DeletionEvents deletions = new DeletionEvents();
  private final Consumer<Event> listener;
  private long lastPassedId;
  private long lastId;
  private @Nullable String leader;
  private long leaderlessMillis;
  private boolean hasHadLeader;
  private long lastSlowId;

  /**
   * The nodes that answer. The set starts empty, so a node that has never answered causes no event.
   */
  private final Set<NodeId> answering = new TreeSet<>();

  /** The nodes that have stopped answering. */
  private final Set<NodeId> missed = new TreeSet<>();

  private Set<NodeId> voters = Set.of();
  private boolean isStalled;

  /**
   * @param earlier the events of earlier processes, the oldest first. Their last crash is kept
   */
  RecentEvents(
      NodeId self,
      SlowLog slowLog,
      Clock clock,
      List<Days.Event> earlier,
      Consumer<Event> listener) {
    this.listener = listener;
    this.self = self.toString();
    this.slowLog = slowLog;
    this.clock = clock;
    this.leaderlessMillis = clock.millis();
    earlier.stream()
        .filter(event -> event.kind().equals("crash"))
        .reduce((older, newer) -> newer)
        .ifPresent(
            last ->
                lastCrash.add(new Event(++lastId, last.atMillis(), "crash", last.text(), null)));
    add("started", self + " started");
  }

  synchronized void add(String kind, String text) {
    switch (kind) {
      case "stall", "admin", "refused" -> add(incidents, MAX_INCIDENTS, kind, text);
      case "missing" -> add(missingCommands, MAX_MISSING, kind, text);
      case "slow" -> add(slowEvents, MAX_SLOW, kind, text);
      case "crash" -> add(lastCrash, 1, kind, text);
      default -> add(events, MAX_EVENTS, kind, text);
    }
  }

  private void add(ArrayDeque<Event> queue, int limit, String kind, String text) {
    if (queue.size() == limit) {
      queue.removeFirst();
    }
    queue.addLast(new Event(++lastId, clock.millis(), kind, text, null));
    listener.accept(queue.getLast());
  }

  /** Adds an event of an earlier process, which only {@link RecentDays} keeps. */
  void addEarlier(long atMillis, String kind, String text) {
    listener.accept(new Event(0, atMillis, kind, text, null));
  }

  synchronized void onDestructiveWrite(Total total, String user, long revision, long stampMillis) {
    dataEvents.add(++lastId, total, user, revision, stampMillis);
  }

  synchronized void onMassDeletion(
      MassDeletion deletion, List<MassDeletion> replaced, String user, boolean isUndone) {
    deletions.put(++lastId, deletion, replaced, user, isUndone);
  }

  synchronized void onPastFlushes(List<PastFlushes.Flush> flushes) {
    flushes.forEach(flush -> dataEvents.addPast(++lastId, flush));
  }

  synchronized void onUndo(Undo undo) {
    dataEvents.onUndo(undo);
  }

  /**
   * Called when there is another leader, or none.
   *
   * @param silentMillis the time since the last message from the previous leader
   */
  synchronized void onLeader(@Nullable String newLeader, long term, long silentMillis) {
    if (newLeader == null && leader != null) {
      leaderlessMillis = clock.millis() - silentMillis;
      add(
          "leaderless",
          leader.equals(self) ? self + " no longer leads" : self + " lost its leader " + leader);
    } else if (newLeader != null && !newLeader.equals(leader)) {
      double seconds = Math.max(0, clock.millis() - leaderlessMillis) / 1000.0;
      // This process does not know for how long the cluster had no leader before its start.
      String since = hasHadLeader ? ", after %.2f s without a leader" : ", %.2f s after %s started";
      String after = leader == null ? String.format(Locale.ROOT, since, seconds, self) : "";
      hasHadLeader = true;
      add("elected", newLeader + " leads in term " + term + after);
    }
    leader = newLeader;
  }

  /** Must be called once a second. */
  synchronized void refresh(
      Set<NodeId> members, Set<NodeId> silentNow, Set<NodeId> votersNow, long stalled) {
    for (NodeId node : new TreeSet<>(silentNow)) {
      if (answering.remove(node)) {
        missed.add(node);
        add("silent", node + " stopped answering " + self);
      }
    }
    missed.retainAll(members); // A removed node does not come back.
    for (NodeId node : new TreeSet<>(missed)) {
      if (!silentNow.contains(node)) {
        missed.remove(node);
        add("back", node + " answers " + self + " again");
      }
    }
    answering.clear();
    answering.addAll(members);
    answering.removeAll(silentNow);
    if (!votersNow.equals(voters) && !voters.isEmpty()) {
      add("voters", "The voters are now " + new TreeSet<>(votersNow));
    }
    voters = Set.copyOf(votersNow);
    if (stalled > 0 != isStalled) {
      isStalled = stalled > 0;
      add("disk", "The disk of " + self + (isStalled ? " has stalled" : " works again"));
    }
    lookAtSlowCommands();
    passDataEvents();
  }

  /** The listener gets a growing series only now and then, and not for each of its commands. */
  synchronized void passDataEvents() {
    if (lastPassedId != lastId) {
      Stream.concat(dataEvents.events().stream(), deletions.events().stream())
          .filter(event -> event.id() > lastPassedId)
          .forEach(listener);
      lastPassedId = lastId;
    }
  }

  /**
   * Adds an event for each new slow command. Only the command's name is shown, because not everyone
   * who sees events may read the data.
   */
  private void lookAtSlowCommands() {
    List<SlowLog.Entry> latest =
        slowLog.latest(SEARCHED_SLOW).stream()
            .filter(slow -> !PageRequests.mayInclude(slow))
            .limit(MAX_SLOW)
            .toList();
    for (int i = latest.size() - 1; i >= 0; i--) {
      SlowLog.Entry slow = latest.get(i);
      if (slow.id() >= lastSlowId) {
        lastSlowId = slow.id() + 1;
        String name = new String(slow.arguments().get(0), StandardCharsets.ISO_8859_1);
        String command = name.toUpperCase(Locale.ROOT);
        add(
            "slow",
            "Slow command: " + command + " took " + slow.micros() / 1000 + " ms on " + self);
      }
    }
  }

  void onFault(String text) {
    add("fault", text + ", on request");
  }

  /** Only the flushes, rewinds and purges. */
  synchronized List<Event> dataEvents() {
    return dataEvents.events();
  }

  synchronized List<Event> events() {
    return Stream.of(
            events,
            lastCrash,
            incidents,
            missingCommands,
            slowEvents,
            dataEvents.events(),
            deletions.events())
        .flatMap(Collection::stream)
        .sorted(Comparator.comparingLong(Event::id))
        .toList();
  }
}
