package heartwood.server.admin.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.server.report.Days;
import heartwood.server.report.Days.Event;
import heartwood.server.report.Days.Minute;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Load;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * The events and one sample a minute of the last two days, across restarts. Thread-safe. Only the
 * constructor and the writer use the file, and the writer holds no lock meanwhile.
 *
 * <p>An event is saved at once, and a minute with reads or writes at its end. Other minutes wait
 * for the next save, so an idle node writes nothing. The lines of the {@link RecentFile} are below.
 * Reading a line twice changes nothing, so an unfinished minute may be saved too.
 *
 * <pre>
 *   m atMillis leader term peak...
 *   e atMillis kind firstRevision text
 * </pre>
 */
final class RecentDays {
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
  private static final long KEPT_MILLIS = 48 * HOUR_MILLIS;

  // With these limits, all lines fit into the file.
  private static final int MAX_EVENTS = 1000;
  private static final int MAX_TEXT_BYTES = 400;

  private static final int SLOW_WEIGHT = 50;

  /** In the order of {@link #onSecond} and of the file. */
  private static final List<String> SERIES =
      List.of(
          ("commands writes writeP50Millis writeP99Millis syncP99Millis behind applyQueue"
                  + " memoryBytes diskBytes historyBytes errors readP99Millis cpuPercent"
                  + " cacheBytes cacheHits cacheMisses")
              .split(" ", -1));

  /** Releases before 0.11.0 wrote only so many series. They ignore further ones. */
  private static final int REQUIRED_SERIES = 13;

  private final RecentFile file;
  private final Clock clock;
  private final Executor writer;
  private final TreeMap<Long, Minute> minutes = new TreeMap<>();

  /** The events by kind and hour. The largest group gives way, so a flood erases nothing else. */
  private final Map<String, List<Event>> groups = new HashMap<>();

  /** Invariant: a subset of the groups' events. */
  private final Set<Event> unsaved = new LinkedHashSet<>();

  /** What the file said at the start, including lines that are too old to keep. */
  private long lastLineMillis;

  private long stopMillis;

  private int eventCount;
  private long firstUnsavedMillis = Long.MAX_VALUE;
  private long currentMillis;
  private boolean hasWorked;
  private boolean isOpen;
  private boolean isSaveQueued;

  /**
   * @param writer runs one task at a time, and may block
   */
  RecentDays(Path directory, Clock clock, Executor writer) {
    this.clock = clock;
    this.writer = writer;
    file = new RecentFile(directory);
    file.read().forEach(this::load);
    unsaved.clear();
    dropOld();
  }

  private void load(String line) {
    String[] words = line.split(" ", 5);
    try {
      long atMillis = Long.parseLong(words[1]);
      long number = Long.parseLong(words[3]);
      lastLineMillis = Math.max(lastLineMillis, atMillis);
      if (words[0].equals("e") && List.of("started", "stopped").contains(words[2])) {
        stopMillis = words[2].equals("stopped") ? atMillis : 0;
      }
      if (words[0].equals("e") && isKept(atMillis)) {
        tryKeep(new Event(atMillis, words[2], number, words[4]));
      } else if (words[0].equals("m") && isKept(atMillis)) {
        String[] peaks = words[4].split(" ", -1);
        double[] values = new double[SERIES.size()];
        Arrays.setAll(
            values,
            i -> i < Math.max(REQUIRED_SERIES, peaks.length) ? Double.parseDouble(peaks[i]) : -1);
        keep(atMillis, words[2], number, values);
      }
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      return; // Another release has written this line.
    }
  }

  /** What the file knows about the end of the last process. */
  synchronized Downtime downtime() {
    return stopMillis == 0 ? new Downtime(lastLineMillis, false) : new Downtime(stopMillis, true);
  }

  /** Begins to save. A start that fails before this leaves the directory as it was. */
  synchronized void open() {
    isOpen = true;
    saveSoon();
  }

  /** The writer gets no task after this. */
  synchronized void close(boolean saves) {
    if (saves) {
      saveSoon();
    }
    isOpen = false;
  }

  synchronized void onSecond(Load load, String leader, long term) {
    long atMillis = clock.millis() / MINUTE_MILLIS * MINUTE_MILLIS;
    if (atMillis != currentMillis) {
      currentMillis = atMillis;
      dropOld();
      if (hasWorked) {
        saveSoon();
      }
      hasWorked = false;
    }
    // Commands and errors would not do, because probes and exporters cause both.
    hasWorked |= load.writes() > 0 || load.readP99Millis() >= 0;
    firstUnsavedMillis = Math.min(firstUnsavedMillis, atMillis);
    double[] values = {
      (double) load.commands(),
      (double) load.writes(),
      load.writeMillis().p50(),
      load.writeMillis().p99(),
      load.syncMillis().p99(),
      (double) load.behind(),
      (double) load.applyQueue(),
      (double) load.memoryBytes(),
      (double) load.diskBytes(),
      (double) load.historyBytes(),
      (double) load.errors(),
      load.readP99Millis(),
      load.cpuPercent(),
      (double) load.cacheBytes(),
      (double) load.cacheHits(),
      (double) load.cacheMisses()
    };
    keep(atMillis, leader, term, values);
  }

  private void keep(long atMillis, String leader, long term, double[] values) {
    Minute before = minutes.get(atMillis);
    Double[] peaks = new Double[SERIES.size()];
    Arrays.setAll(peaks, i -> Math.max(values[i], before == null ? -1 : before.peaks().get(i)));
    minutes.put(
        atMillis,
        before != null && leader.isEmpty()
            ? new Minute(atMillis, before.leader(), before.term(), List.of(peaks))
            : new Minute(atMillis, leader, term, List.of(peaks)));
  }

  synchronized void onEvent(NodeReport.Event event) {
    byte[] bytes = event.text().replace('\n', ' ').replace('\r', ' ').getBytes(UTF_8);
    String text = new String(bytes, 0, Math.min(bytes.length, MAX_TEXT_BYTES), UTF_8);
    long revision = event.change() == null ? 0 : event.change().firstRevision();
    // An exporter's INFO may be slow on an idle node.
    if (tryKeep(new Event(event.atMillis(), event.kind(), revision, text))
        && !event.kind().equals("slow")) {
      saveSoon();
    }
  }

  /** Returns false for a known event, as when a start replays the log. */
  private boolean tryKeep(Event event) {
    List<Event> group =
        groups.computeIfAbsent(
            event.kind() + event.atMillis() / HOUR_MILLIS, first -> new ArrayList<>());
    for (Event other : group) {
      if (other.atMillis() == event.atMillis() && other.text().equals(event.text())) {
        return false;
      } else if (event.firstRevision() != 0 && other.firstRevision() == event.firstRevision()) {
        drop(group, other); // The series has grown.
        break;
      }
    }
    group.add(event);
    unsaved.add(event);
    if (++eventCount > MAX_EVENTS) {
      dropOld();
    }
    if (eventCount > MAX_EVENTS) {
      List<Event> largest =
          Collections.max(groups.values(), Comparator.comparingInt(RecentDays::weightOf));
      drop(largest, largest.get(largest.size() / 2)); // A flood keeps its start and its end.
    }
    return true;
  }

  /**
   * A group's weight; the heaviest group loses an event first. Slow commands weigh more, because
   * they may occur in every hour and would take the space of an incident.
   */
  private static int weightOf(List<Event> group) {
    return group.size() * (group.get(0).kind().equals("slow") ? SLOW_WEIGHT : 1);
  }

  private void drop(List<Event> group, Event event) {
    group.remove(event);
    unsaved.remove(event);
    eventCount--;
  }

  /** Also drops what is in the future because the clock was set back. */
  private void dropOld() {
    long now = clock.millis();
    minutes.headMap(now - KEPT_MILLIS).clear();
    minutes.tailMap(now + HOUR_MILLIS).clear();
    for (List<Event> group : groups.values()) {
      while (!group.isEmpty() && Math.abs(now - group.get(0).atMillis()) > KEPT_MILLIS) {
        drop(group, group.get(0));
      }
    }
    groups.values().removeIf(List::isEmpty);
  }

  private boolean isKept(long atMillis) {
    return atMillis >= clock.millis() - KEPT_MILLIS;
  }

  synchronized Days days() {
    return new Days(
        SERIES,
        List.copyOf(minutes.values()),
        groups.values().stream()
            .flatMap(Collection::stream)
            .sorted(Comparator.comparingLong(Event::atMillis))
            .toList());
  }

  private void saveSoon() {
    if (isOpen && !isSaveQueued) {
      isSaveQueued = true;
      writer.execute(() -> file.write(linesOf(takeUnsaved()), () -> linesOf(days())));
    }
  }

  private synchronized Days takeUnsaved() {
    List<Minute> added = List.copyOf(minutes.tailMap(firstUnsavedMillis).values());
    Days taken = new Days(SERIES, added, List.copyOf(unsaved));
    firstUnsavedMillis = Long.MAX_VALUE;
    unsaved.clear();
    isSaveQueued = false;
    return taken;
  }

  private static List<String> linesOf(Days days) {
    List<String> lines = new ArrayList<>();
    for (Minute each : days.minutes()) {
      String peaks = each.peaks().stream().map(String::valueOf).collect(Collectors.joining(" "));
      lines.add("m " + each.atMillis() + " " + each.leader() + " " + each.term() + " " + peaks);
    }
    for (Event each : days.events()) {
      lines.add(
          "e "
              + each.atMillis()
              + " "
              + each.kind()
              + " "
              + each.firstRevision()
              + " "
              + each.text());
    }
    return lines;
  }
}
