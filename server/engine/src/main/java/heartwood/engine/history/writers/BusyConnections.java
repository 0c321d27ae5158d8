package heartwood.engine.history.writers;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.history.writers.Activity.Share;
import heartwood.engine.history.writers.ShortConnections.Chain;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a row of TIMELINE WRITERS for each connection that wrote many keys in addition to the
 * usual traffic, such as a script on the application's own host. Confined to one thread.
 *
 * <p>The baseline is the time before the requested interval, and such a row may begin there. A
 * group is the writes of one command to one key pattern. It is known if the baseline has it too,
 * and otherwise new. A chain is a series of short connections that do the same, as in a shell's
 * loop.
 */
final class BusyConnections {
  /*
   * The connections of a pool write many keys too, and an undo of one would take back good writes.
   * Three things tell a script from them:
   *
   * 1. It raises the write rate of its groups. A reopened connection only takes over the writes of
   * another.
   *
   * 2. It replaces no earlier connection, and is not one of many similar ones, as the runs of a
   * cron job are.
   *
   * 3. It does little else. If a pooled connection ran a burst of one command between its usual
   * writes, only that burst is proposed.
   */
  static final int MIN_KEYS = 100;

  /** A connection with fewer writes has no meaningful rate, and is not compared with others. */
  private static final int MIN_MEASURED_WRITES = 20;

  /** This many similar connections are routine. If they run side by side, they share one row. */
  private static final int MIN_OF_A_KIND = 3;

  private final Survey survey;
  private final List<Proposal> newWriters;
  private final List<Activity> peers;

  private BusyConnections(Survey survey, List<Proposal> newWriters) {
    this.survey = survey;
    this.newWriters = newWriters;
    peers =
        survey.connections.all().stream()
            .filter(each -> each.writes.count >= MIN_MEASURED_WRITES)
            .toList();
  }

  static List<Proposal> find(Survey survey, List<Proposal> newWriters) {
    return new BusyConnections(survey, newWriters).find();
  }

  private List<Proposal> find() {
    List<Chain> chains = survey.chains.stream().filter(this::standsOut).toList();
    List<Proposal> proposals = new ArrayList<>(chains.stream().map(this::propose).toList());
    List<Activity> busy =
        peers.stream()
            .filter(each -> each.guessKeyCount() >= MIN_KEYS)
            .filter(each -> each.writes.lastRevision > survey.window.from())
            .filter(each -> chains.stream().noneMatch(chain -> includes(chain, each)))
            .toList();
    for (List<Activity> cohort :
        Cohorts.of(
            busy,
            (one, other) -> one.writes.isTogetherWith(other.writes, 0) && areAlike(one, other))) {
      Proposal together = cohort.size() >= MIN_OF_A_KIND ? whole(cohort) : null;
      if (together != null) {
        proposals.add(together);
        continue;
      }
      for (Activity each : cohort) {
        Proposal proposal = cohort.size() < MIN_OF_A_KIND ? whole(List.of(each)) : null;
        proposal = proposal == null ? burst(each) : proposal;
        if (proposal != null) {
          proposals.add(proposal);
        }
      }
    }
    return proposals;
  }

  private static boolean includes(Chain chain, Activity connection) {
    return chain.sum.database == connection.database
        && chain.connections.includes(connection.connection);
  }

  /**
   * Whether a chain gets a row: at least half of its writes came on top of the usual rate, and the
   * baseline has few chains like it. An application that opens a connection for each request also
   * has chains.
   */
  private boolean standsOut(Chain chain) {
    Activity sum = chain.sum;
    long raisedCount =
        sum.shares.stream()
            .filter(
                each ->
                    2 * each.writes().count > each.writes().countWithOthers()
                        && isRaised(each, sum))
            .mapToLong(each -> each.writes().count)
            .sum();
    long sameCount =
        survey.chains.stream()
            .filter(each -> each != chain && each.work.equals(chain.work))
            .filter(
                each ->
                    each.sum.writes.firstRevision <= survey.window.from()
                        && haveSimilarSize(each.sum.writes, sum.writes))
            .count();
    return sum.writes.lastRevision > survey.window.from()
        && sum.guessKeyCount() >= MIN_KEYS
        && 2 * raisedCount >= sum.writes.count
        && sameCount < MIN_OF_A_KIND
        && survey.log.operations.isSelectable(chain.work.source().command())
        && newWriters.stream().noneMatch(each -> includes(each.selector(), sum))
        && !isFirstLoad(sum, sum.writes);
  }

  private Proposal propose(Chain chain) {
    Activity sum = chain.sum;
    int command = chain.work.source().command();
    RowSelector selector =
        new RowSelector(WriterRow.Kind.CONNECTION, sum.database, sum.guessKeyCount(), survey);
    selector.lowestRevision = sum.writes.firstRevision;
    selector.highestRevision = sum.writes.lastRevision;
    selector.commands.add(command);
    selector.addConnections(chain.connections, survey.log);
    if (sum.address != null) {
      selector.addresses.add(sum.address);
    }
    List<Pattern> own = sum.shares.stream().map(each -> each.group().pattern).toList();
    Narrowing narrowing =
        new Narrowing(
            survey.log,
            selector,
            write ->
                write.command() == command
                    && chain.connections.includes(write.sender().connection()));
    return new Proposal(
        selector,
        sum.writes,
        sum,
        true,
        () -> narrowing.toPatterns(own, survey.patterns).completeCommands());
  }

  /**
   * Proposes one row for all writes of these connections. Returns null if they look usual, if
   * another row shows them, or if only a burst of them is unusual.
   */
  private @Nullable Proposal whole(List<Activity> connections) {
    Activity first = connections.get(0);
    Activity sum = Activity.sumOf(connections);
    long raisedCount = 0;
    long usualCount = 0;
    boolean raisesKnownGroup = false;
    boolean dominates = false;
    for (Share each : sum.shares) {
      if (isRaised(each, sum)) {
        raisedCount += each.writes().count;
        raisesKnownGroup |= !each.group().isNew && each.writes().count >= MIN_MEASURED_WRITES;
        dominates |= each.writes().dominates() && each.writes().count >= MIN_MEASURED_WRITES;
      } else if (!each.group().isNew) {
        usualCount += each.writes().count;
      }
    }
    boolean isRaising =
        raisedCount >= MIN_KEYS
            && 3 * raisedCount >= sum.writes.count
            && (raisesKnownGroup || usualCount == 0);
    if ((!isRaising && (connections.size() > 1 || !isExtra(first)))
        || hasBurstAmidItsWork(first, usualCount)
        || isPartOfNewWriter(sum, dominates)
        || isRoutine(connections, dominates)
        || isFirstLoad(sum, sum.writes)) {
      return null;
    }
    RowSelector selector = selectorOf(connections, sum.guessKeyCount());
    selector.lowestRevision =
        survey.connections.hasForgotten() ? survey.window.baseline() + 1 : sum.writes.firstRevision;
    return new Proposal(selector, sum, isRaising && usualCount == 0);
  }

  /**
   * Whether a connection ran a burst of one command between its usual writes. Those writes may have
   * the burst's own command and pattern. They then show in that the connection began to write long
   * before the burst.
   *
   * @param usualCount its writes to known groups whose rate it did not raise
   */
  private boolean hasBurstAmidItsWork(Activity connection, long usualCount) {
    Burst burst = burstOf(connection);
    return burst != null
        && (usualCount > 0
            || (burst.writes.firstMillis() - connection.writes.firstMillis()
                    > burst.writes.durationMillis()
                && (mayHaveAlwaysRun(connection)
                    || connection.writes.firstRevision <= survey.window.from()
                    || connection.writes.count - burst.writes.count < MIN_KEYS)));
  }

  /**
   * Whether at least half of a writer's writes to one group came on top of the group's usual rate.
   * For a new group: whether few others wrote to it meanwhile.
   */
  private boolean isRaised(Share share, Activity writer) {
    WriteSeries writes = share.writes();
    if (share.group().isNew) {
      return writes.dominates();
    }
    OptionalDouble usualRate = survey.slices.usualRate(share.group(), writer.writes);
    if (usualRate.isEmpty()) {
      return !mayHaveAlwaysRun(writer);
    }
    double usualCount = usualRate.getAsDouble() * writes.durationMillis();
    double extraCount = writes.countWithOthers() - usualCount;
    // Traffic varies during the life of a connection from the baseline, so it must double the rate.
    // A newer connection must add only a fifth.
    boolean isOld = writer.writes.firstRevision <= survey.window.from();
    return 2 * extraCount >= writes.count && (isOld ? 1 : 5) * extraCount >= usualCount;
  }

  /**
   * Whether the writer may have been at work all along, because the history that was read has no
   * long time before its first write.
   */
  private boolean mayHaveAlwaysRun(Activity writer) {
    WriteSeries writes = writer.writes;
    if (writes.firstRevision <= survey.window.from()) {
      return survey.slices.fractionBefore(writes) < survey.slices.fractionOf(writes);
    }
    // A writer that is the only one, and began after a silence, counts as new.
    long silentMillis = writes.firstMillis() - survey.window.baselineMillis();
    boolean isOnly = writes.count == survey.all.count && 4 * silentMillis > writes.durationMillis();
    return survey.mayBeOlder(writes) && !isOnly;
  }

  /**
   * Whether a connection came in addition to the others, although the rates do not show it. A slow
   * script barely raises the rate of a busy group, and on a saturated server a script only takes
   * throughput from the others.
   */
  private boolean isExtra(Activity connection) {
    WriteSeries writes = connection.writes;
    if (writes.firstRevision <= survey.window.from()
        || survey.mayBeOlder(writes, survey.withConnection)
        || connection.knownWriteCount() < MIN_KEYS) {
      return false;
    } else if (writes.dominates()) {
      return true;
    }
    boolean hasEnded = survey.all.lastMillis() - writes.lastMillis() > writes.durationMillis() / 4;
    return peers.stream()
        .filter(peer -> peer != connection && 10 * peer.writes.count >= writes.count)
        .filter(peer -> doSameWork(peer, connection))
        .allMatch(
            peer ->
                hasEnded
                    && !endsAtStartOf(peer.writes, writes)
                    && !peer.writes.isTogetherWith(writes, 0));
  }

  /**
   * Whether the row of a new client name or address already shows about the same writes.
   *
   * @param dominates whether the connections raised a group's rate, and wrote it nearly alone
   */
  private boolean isPartOfNewWriter(Activity connections, boolean dominates) {
    return newWriters.stream()
        .filter(each -> includes(each.selector(), connections))
        .anyMatch(each -> !dominates || isTypicalOf(requireNonNull(each.activity()), connections));
  }

  /**
   * Whether some of a writer's connections are typical of it: they last at least half as long, make
   * 90 % of its writes, or make at most half of them and do the same work as the whole.
   */
  private static boolean isTypicalOf(Activity whole, Activity part) {
    return 2 * part.writes.durationMillis() >= whole.writes.durationMillis()
        || 10 * part.writes.count >= 9 * whole.writes.count
        || (2 * part.writes.count <= whole.writes.count && doSameWork(part, whole));
  }

  private boolean includes(RowSelector newWriter, Activity connections) {
    if (newWriter.database != connections.database) {
      return false;
    } else if (newWriter.author != null) {
      return newWriter.author.equals(connections.author);
    } else if (connections.address != null) {
      return newWriter.addresses.contains(connections.address);
    }
    // A sum of connections may have several addresses. Use that of its first connection.
    return peers.stream()
        .anyMatch(
            each ->
                each.connection == connections.connection
                    && each.address != null
                    && newWriter.addresses.contains(each.address));
  }

  /**
   * Whether the first of the connections replaced another one or was replaced, as when a pool
   * reconnects, or resembles several others.
   *
   * @param dominates whether they wrote a group nearly alone. Then only similar connections from
   *     the baseline count, because a bad job may repeat too
   */
  private boolean isRoutine(List<Activity> connections, boolean dominates) {
    Activity own = connections.get(0);
    int sameCount = 0;
    for (Activity peer : peers) {
      if (!areAlike(peer, own) || connections.contains(peer)) {
        continue;
      }
      boolean mayBeOld =
          peer.writes.firstRevision <= survey.window.from() || !survey.window.hasBaseline();
      if (isReplacement(peer.writes, own.writes) || isReplacement(own.writes, peer.writes)) {
        return true;
      } else if ((mayBeOld || !dominates) && haveSimilarSize(peer.writes, own.writes)) {
        sameCount++;
      }
    }
    return sameCount >= MIN_OF_A_KIND;
  }

  /**
   * Whether {@code later} began when {@code earlier} ended, and that one was long-lived and may be
   * from the baseline.
   */
  private boolean isReplacement(WriteSeries earlier, WriteSeries later) {
    boolean mayBeOld =
        earlier.firstRevision <= survey.window.from()
            || (!survey.window.hasBaseline() && !earlier.dominates());
    return mayBeOld && endsAtStartOf(earlier, later) && survey.slices.fractionOf(earlier) >= 0.25;
  }

  /**
   * Whether these writes were the first to fill an empty database. Their undo would only empty it.
   */
  private boolean isFirstLoad(Activity connections, WriteSeries writes) {
    return writes.lastRevision < survey.all.lastRevision
        && survey.log.wasEmptyBefore(connections.writes.firstRevision, connections.database)
        && writes.firstMillis() - connections.writes.firstMillis() <= writes.durationMillis();
  }

  /** Proposes a row for only the connection's burst. Returns null if it has no unusual burst. */
  private @Nullable Proposal burst(Activity connection) {
    Burst burst = burstOf(connection);
    if (burst == null
        || isFirstLoad(connection, burst.writes)
        || !survey.log.operations.isSelectable(burst.command)) {
      return null;
    }
    long sameCount =
        peers.stream()
            .filter(peer -> peer != connection)
            .flatMap(peer -> peer.bursts.stream())
            .filter(
                each -> each.command == burst.command && haveSimilarSize(each.writes, burst.writes))
            .count();
    long newCount =
        connection.shares.stream()
            .filter(each -> each.group().command == burst.command && each.group().isNew)
            .mapToLong(each -> each.writes().count)
            .sum();
    // Several similar bursts are routine, and a burst in a new group is in that group's row.
    if (sameCount >= MIN_OF_A_KIND || 2 * newCount > burst.writes.count) {
      return null;
    }
    RowSelector selector = selectorOf(List.of(connection), burst.writes.count);
    selector.commands.add(burst.command);
    selector.lowestRevision = burst.writes.firstRevision;
    selector.highestRevision = burst.writes.lastRevision;
    return new Proposal(
        selector,
        burst.writes,
        connection,
        false,
        new PooledBurst(survey.log, selector, survey.patterns)::narrow);
  }

  /**
   * The connection's largest burst that has at least half of its writes with that command, and
   * lasts at most a fifth of the time in which it wrote. Null if there is none.
   */
  private @Nullable Burst burstOf(Activity connection) {
    return connection.bursts.stream()
        .filter(each -> each.writes.count >= MIN_KEYS && 2 * each.writes.count >= each.writeCount)
        .filter(each -> each.writes.lastRevision > survey.window.from())
        .filter(each -> 5 * each.writes.durationMillis() <= connection.writes.durationMillis())
        .max(Comparator.comparingLong(each -> each.writes.count))
        .orElse(null);
  }

  private RowSelector selectorOf(List<Activity> connections, long keyCount) {
    RowSelector selector =
        new RowSelector(WriterRow.Kind.CONNECTION, connections.get(0).database, keyCount, survey);
    selector.addConnections(
        connections.stream().map(each -> new Sender(each.connection, each.address)).toList());
    return selector;
  }

  private static boolean endsAtStartOf(WriteSeries earlier, WriteSeries later) {
    return earlier.firstRevision < later.firstRevision
        && Math.abs(earlier.lastMillis() - later.firstMillis()) <= later.durationMillis() / 4 + 1;
  }

  /** Whether both write the same known groups at about the same rate. */
  private static boolean areAlike(Activity one, Activity other) {
    double ratio = knownRate(one) / knownRate(other);
    return one.database == other.database && ratio >= 0.4 && ratio <= 2.5 && doSameWork(one, other);
  }

  private static double knownRate(Activity writer) {
    return writer.knownWriteCount() / (double) writer.writes.durationMillis();
  }

  /**
   * Whether both divide their writes among the known groups in similar proportions. New groups are
   * ignored, because a new release of the application may add some.
   */
  private static boolean doSameWork(Activity one, Activity other) {
    double oneCount = Math.max(1, one.knownWriteCount());
    double otherCount = Math.max(1, other.knownWriteCount());
    double overlap = 0;
    for (Share each : one.shares) {
      if (!each.group().isNew) {
        overlap +=
            Math.min(each.writes().count / oneCount, other.writesTo(each.group()) / otherCount);
      }
    }
    return overlap >= 0.7;
  }

  private static boolean haveSimilarSize(WriteSeries one, WriteSeries other) {
    return one.count <= 2 * other.count && other.count <= 2 * one.count;
  }
}
