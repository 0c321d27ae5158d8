package heartwood.tools.backup;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The files that an archive has of one history. Thread-safe. */
final class Catalog {
  /**
   * A base backup and the segments that continue it without a gap.
   *
   * @param segments without those that have no entries
   * @param end the file that reaches furthest
   */
  record Chain(ArchiveFile base, List<ArchiveFile> segments, ArchiveFile end) {
    @Override
    public String toString() {
      return point(base) + " to " + point(end);
    }

    private static String point(ArchiveFile file) {
      return "@" + file.revision() + " (" + Timeline.iso(file.completeMillis()) + ")";
    }
  }

  /** A pause between two files counts in full up to this length, as it does for history. */
  private static final long SHORT_PAUSE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** One run of {@code archive --once} saves at most two segments and a base. */
  private static final int FILES_OF_A_RUN = 3;

  private final NavigableSet<ArchiveFile> bases = new TreeSet<>(ArchiveFile.ORDER);
  private final NavigableSet<ArchiveFile> segments = new TreeSet<>(ArchiveFile.ORDER);

  /** Segments that a replay has found not to continue the log before them. */
  private final Set<ArchiveFile> seams = new HashSet<>();

  /** Lists an archive. Returns a catalog for each folder; other files are ignored. */
  static SortedMap<String, Catalog> of(Storage storage) throws IOException {
    SortedMap<String, Catalog> catalogs = new TreeMap<>();
    for (Map.Entry<String, Long> each : storage.list().entrySet()) {
      ArchiveFile file = ArchiveFile.parse(each.getKey(), each.getValue());
      if (file != null) {
        catalogs.computeIfAbsent(file.folder(), folder -> new Catalog()).add(file);
      }
    }
    return catalogs;
  }

  synchronized void add(ArchiveFile file) {
    (file.isBase() ? bases : segments).add(file);
  }

  synchronized void remove(ArchiveFile file) {
    (file.isBase() ? bases : segments).remove(file);
  }

  synchronized void addSeam(ArchiveFile segment) {
    seams.add(segment);
  }

  synchronized List<ArchiveFile> files() {
    List<ArchiveFile> all = new ArrayList<>(bases);
    all.addAll(segments);
    return all;
  }

  synchronized @Nullable ArchiveFile lastSegment() {
    return segments.isEmpty() ? null : segments.last();
  }

  /** The file that reaches furthest. The catalog must not be empty. */
  ArchiveFile last() {
    return Collections.max(files(), ArchiveFile.ORDER);
  }

  List<ArchiveFile> newestFirst() {
    return files().stream().sorted(ArchiveFile.ORDER.reversed()).toList();
  }

  /** The chain of the newest base; null if there is no base. */
  synchronized @Nullable Chain lastChain() {
    return bases.isEmpty() ? null : chainOf(bases.last(), new Moment.Now());
  }

  /** The chains of all bases but the newest, each as far as the next base. */
  synchronized List<Chain> earlierChains() {
    List<Chain> chains = new ArrayList<>();
    for (ArchiveFile base : bases) {
      ArchiveFile next = bases.higher(base);
      if (next != null) {
        chains.add(chainUntil(base, file -> file.index() >= next.index()));
      }
    }
    return chains;
  }

  /** The chain of a base, up to the first file that has the moment. */
  private Chain chainOf(ArchiveFile base, Moment moment) {
    return chainUntil(base, file -> reaches(file, moment));
  }

  private Chain chainUntil(ArchiveFile base, Predicate<ArchiveFile> isLast) {
    List<ArchiveFile> needed = new ArrayList<>();
    ArchiveFile end = base;
    for (ArchiveFile segment : segments.tailSet(base, false)) {
      if (isLast.test(end) || (seams.contains(segment) && segment.afterIndex() >= base.index())) {
        break;
      }
      if (segment.afterIndex() <= end.index()) {
        if (segment.index() > end.index()) {
          needed.add(segment);
        }
        end = segment;
      }
    }
    return new Chain(base, needed, end);
  }

  /** The ranges that can be restored, oldest first. */
  synchronized List<Chain> ranges() {
    List<Chain> ranges = new ArrayList<>();
    for (ArchiveFile base : bases) {
      if (ranges.isEmpty() || ranges.get(ranges.size() - 1).end().index() < base.index()) {
        ranges.add(chainOf(base, new Moment.Now()));
      }
    }
    return ranges;
  }

  /** Describes where entries are missing after a base, oldest first. */
  synchronized List<String> holes() {
    List<String> holes = new ArrayList<>();
    List<Chain> ranges = ranges();
    for (int i = 0; i < ranges.size(); i++) {
      ArchiveFile from = ranges.get(i).end();
      ArchiveFile to = i + 1 < ranges.size() ? ranges.get(i + 1).base() : last();
      if (from.index() < to.index()) {
        holes.add("from " + Chain.point(from) + " to " + Chain.point(to));
      }
    }
    return holes;
  }

  /** Whether the history goes on until a moment. Every history has an end. */
  boolean mayHave(Moment moment) {
    return moment instanceof Moment.Now || reaches(last(), moment);
  }

  /** The first segment with entries after those of a file; null if there is none. */
  synchronized @Nullable ArchiveFile segmentAfter(ArchiveFile file) {
    return segments.stream().filter(each -> each.index() > file.index()).findFirst().orElse(null);
  }

  /** Whether a gap follows a chain, or a file before it has a revision that is in the chain. */
  synchronized boolean mayRepeat(Chain chain, Moment.Revision revision) {
    return chainOf(chain.base(), new Moment.Now()).end().index() < last().index()
        || (!reaches(chain.base(), revision)
            && segments.headSet(chain.base()).stream().anyMatch(each -> reaches(each, revision)));
  }

  /**
   * The files that restore a moment: the last base before it, and the log from there. If that chain
   * ends too early, or there is none, it is the next base, which may begin before the moment.
   *
   * @param moment a revision, a time, or now for the end
   * @throws Failure if the archive ends before the moment
   */
  synchronized Chain plan(Moment moment) {
    ArchiveFile earlier = null;
    ArchiveFile later = null;
    for (ArchiveFile base : bases) {
      if (reaches(base, moment)) {
        later = base;
        break;
      }
      earlier = base;
    }
    if (earlier != null) {
      Chain chain = chainOf(earlier, moment);
      if (moment instanceof Moment.Now) {
        return requireLast(chain);
      }
      if (reaches(chain.end(), moment)) {
        return chain;
      }
    }
    if (later != null) {
      return chainOf(later, moment);
    }
    throw Failure.failed(
        bases.isEmpty()
            ? "the archive has no base backup yet."
            : "the archive does not reach that moment. It has "
                + ranges()
                + ". Without --at, all of it is restored.");
  }

  /** Refuses to pass off the data before a gap as the newest. */
  private Chain requireLast(Chain chain) {
    ArchiveFile last = lastSegment();
    if (last != null && last.index() > chain.end().index()) {
      throw Failure.failed(
          "the archive goes on to @"
              + last.revision()
              + ", but entry "
              + (chain.end().index() + 1)
              + " is missing, and no base backup follows the gap. To restore what is before the gap, use --at @"
              + chain.end().revision()
              + ".");
    }
    return chain;
  }

  private static boolean reaches(ArchiveFile file, Moment moment) {
    return reaches(file.revision(), file.completeMillis(), moment);
  }

  /** Whether data that ends at a revision and a time includes a moment. It never includes now. */
  static boolean reaches(long revision, long completeMillis, Moment moment) {
    return moment instanceof Moment.Revision asked
        ? revision >= asked.revision()
        : moment instanceof Moment.Time time && completeMillis >= time.millis();
  }

  /**
   * The time since which the archive has aged by a duration. A long pause between two files may be
   * a stop or a jump of the clocks. So it counts only as far as the pauses just before it were as
   * long, as they are if a schedule runs the archiver.
   */
  long before(long nowMillis, long ageMillis) {
    long[] times =
        LongStream.concat(
                LongStream.of(nowMillis),
                newestFirst().stream().mapToLong(ArchiveFile::completeMillis))
            .toArray();
    long leftMillis = ageMillis;
    for (int i = 1; i < times.length; i++) {
      long usualMillis = SHORT_PAUSE_MILLIS;
      for (int j = i + 1; j <= i + FILES_OF_A_RUN && j < times.length; j++) {
        usualMillis = Math.max(usualMillis, times[j - 1] - times[j]);
      }
      long countedMillis = Math.max(0, Math.min(times[i - 1] - times[i], usualMillis));
      if (leftMillis <= countedMillis) {
        return Math.min(nowMillis, times[i] + countedMillis - leftMillis);
      }
      leftMillis -= countedMillis;
    }
    return Long.MIN_VALUE;
  }

  /**
   * The files that no moment from a time on needs, in the order in which to delete them. The bases
   * come first, so that an interruption leaves no base with a hole in its log.
   *
   * @param isUsable whether a base can replace the files before it
   */
  synchronized List<ArchiveFile> neededOnlyBefore(long millis, Predicate<ArchiveFile> isUsable) {
    ArchiveFile kept = null;
    for (ArchiveFile base : bases) {
      kept = base.completeMillis() <= millis && isUsable.test(base) ? base : kept;
    }
    List<ArchiveFile> unneeded = new ArrayList<>();
    if (kept != null) {
      unneeded.addAll(bases.headSet(kept, false));
      unneeded.addAll(segments.headSet(kept, true));
    }
    return unneeded;
  }
}
