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
 * Proposes a row for each connection that wrote many keys in addition to the usual traffic, such as
 * a script on the application's own host. Confined to one thread.
 *
 * <p>Of all rows, only those of such connections reach back into the baseline.
 */
final class BusyConnections {
  /*
   * The connections of a pool write many keys too, and an undo of one would take good writes. What
   * tells a script from them:
   *
   *  - It adds to its groups' rates. A reopened connection only takes over the writes of another.
   *  - It has no predecessor, and is not one of many of its kind, as the runs of a cron job are.
   *  - It does little else. Of a pooled connection that ran a burst of one command between its
   *    usual writes, only that burst is proposed.
   */
  static final int MIN_KEYS = 100;

  /** Fewer writes do not show a rate. */
  private static final int MIN_MEASURED_WRITES = 20;

  /** So many connections of one kind are routine. If they run side by side, they get one row. */
  private static final int MIN_OF_A_KIND = 3;

  private final Survey survey;
  private final List<Proposal> newWriters;
  private final List<Activity> peers;

  private BusyConnections(Survey survey, List<Proposal> newWriters) {
    this.survey = survey;
    this.newWriters = newWriters;
    peers =
        survey.connections.all().stream()
            .filter(each -> each.run.count >= MIN_MEASURED_WRITES)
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
            .filter(each -> each.run.lastRevision > survey.window.from())
            .filter(each -> chains.stream().noneMatch(chain -> includes(chain, each)))
            .toList();
    for (List<Activity> cluster :
        Clusters.of(
            busy, (one, other) -> one.run.isTogetherWith(other.run, 0) && areAlike(one, other))) {
      Proposal together = cluster.size() >= MIN_OF_A_KIND ? whole(cluster) : null;
      if (together != null) {
        proposals.add(together);
        continue;
      }
      for (Activity each : cluster) {
        Proposal proposal = cluster.size() < MIN_OF_A_KIND ? whole(List.of(each)) : null;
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

  /** An application that opens a connection for each request also has chains. */
  private boolean standsOut(Chain chain) {
    Activity sum = chain.sum;
    long raisedCount =
        sum.shares.stream()
            .filter(
                each -> 2 * each.run().count > each.run().countWithOthers() && isRaised(each, sum))
            .mapToLong(each -> each.run().count)
            .sum();
    long sameCount =
        survey.chains.stream()
            .filter(each -> each != chain && each.work.equals(chain.work))
            .filter(
                each ->
                    each.sum.run.firstRevision <= survey.window.from()
                        && haveSimilarSize(each.sum.run, sum.run))
            .count();
    return sum.run.lastRevision > survey.window.from()
        && sum.guessKeyCount() >= MIN_KEYS
        && 2 * raisedCount >= sum.run.count
        && sameCount < MIN_OF_A_KIND
        && survey.log.operations.isSelectable(chain.work.source().command())
        && newWriters.stream().noneMatch(each -> includes(each.selector(), sum))
        && !isFirstLoad(sum, sum.run);
  }

  private Proposal propose(Chain chain) {
    Activity sum = chain.sum;
    int command = chain.work.source().command();
    RowSelector selector =
        new RowSelector(WriterRow.Kind.CONNECTION, sum.database, sum.guessKeyCount(), survey);
    selector.lowestRevision = sum.run.firstRevision;
    selector.highestRevision = sum.run.lastRevision;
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
        sum.run,
        sum,
        true,
        () -> narrowing.toPatterns(own, survey.patterns).completeCommands());
  }

  /** A proposal of all writes of these connections, or null. */
  private @Nullable Proposal whole(List<Activity> connections) {
    Activity first = connections.get(0);
    Activity sum = Activity.sumOf(connections);
    long raisedCount = 0;
    long usualCount = 0;
    boolean raisesKnownGroup = false;
    boolean dominates = false;
    for (Share each : sum.shares) {
      if (isRaised(each, sum)) {
        raisedCount += each.run().count;
        raisesKnownGroup |= !each.group().isNew && each.run().count >= MIN_MEASURED_WRITES;
        dominates |= each.run().dominates() && each.run().count >= MIN_MEASURED_WRITES;
      } else if (!each.group().isNew) {
        usualCount += each.run().count;
      }
    }
    boolean isRaising =
        raisedCount >= MIN_KEYS
            && 3 * raisedCount >= sum.run.count
            && (raisesKnownGroup || usualCount == 0);
    if ((!isRaising && (connections.size() > 1 || !isExtra(first)))
        || hasBurstAmidItsWork(first, usualCount)
        || isPartOfNewWriter(sum, dominates)
        || isRoutine(connections, dominates)
        || isFirstLoad(sum, sum.run)) {
      return null;
    }
    RowSelector selector = selectorOf(connections, sum.guessKeyCount());
    selector.lowestRevision =
        survey.connections.hasForgotten() ? survey.window.baseline() + 1 : sum.run.firstRevision;
    return new Proposal(selector, sum, isRaising && usualCount == 0);
  }

  /** The usual work may have the burst's own command and pattern. It then began long before. */
  private boolean hasBurstAmidItsWork(Activity connection, long usualCount) {
    Burst burst = burstOf(connection);
    return burst != null
        && (usualCount > 0
            || (burst.run.firstMillis() - connection.run.firstMillis() > burst.run.durationMillis()
                && (mayHaveAlwaysRun(connection)
                    || connection.run.firstRevision <= survey.window.from()
                    || connection.run.count - burst.run.count < MIN_KEYS)));
  }

  /** Whether at least half of the share came on top of the group's usual rate. */
  private boolean isRaised(Share share, Activity writer) {
    Run run = share.run();
    if (share.group().isNew) {
      return run.dominates();
    }
    OptionalDouble usualRate = survey.slices.usualRate(share.group(), writer.run);
    if (usualRate.isEmpty()) {
      return !mayHaveAlwaysRun(writer);
    }
    double usualCount = usualRate.getAsDouble() * run.durationMillis();
    double extraCount = run.countWithOthers() - usualCount;
    // Traffic swells and ebbs during the life of an old connection, so that must add more.
    boolean isOld = writer.run.firstRevision <= survey.window.from();
    return 2 * extraCount >= run.count && (isOld ? 1 : 5) * extraCount >= usualCount;
  }

  /** Whether the window does not show a long time without this writer. */
  private boolean mayHaveAlwaysRun(Activity writer) {
    Run run = writer.run;
    if (run.firstRevision <= survey.window.from()) {
      return survey.slices.partBefore(run) < survey.slices.partOf(run);
    }
    // After a silence, the only writer is worth a row.
    long silentMillis = run.firstMillis() - survey.window.baselineMillis();
    boolean isOnly = run.count == survey.all.count && 4 * silentMillis > run.durationMillis();
    return survey.mayBeOlder(run) && !isOnly;
  }

  /**
   * Whether a connection came in addition to the others, although the rates do not show it. A slow
   * script hides in a busy group, and a saturated server gives a script what it takes from others.
   */
  private boolean isExtra(Activity connection) {
    Run run = connection.run;
    if (run.firstRevision <= survey.window.from()
        || survey.mayBeOlder(run, survey.withConnection)
        || connection.knownWriteCount() < MIN_KEYS) {
      return false;
    } else if (run.dominates()) {
      return true;
    }
    boolean hasEnded = survey.all.lastMillis() - run.lastMillis() > run.durationMillis() / 4;
    return peers.stream()
        .filter(peer -> peer != connection && 10 * peer.run.count >= run.count)
        .filter(peer -> doSameWork(peer, connection))
        .allMatch(
            peer -> hasEnded && !endsAtStartOf(peer.run, run) && !peer.run.isTogetherWith(run, 0));
  }

  /** Whether the row of a new name or address shows about the same writes. */
  private boolean isPartOfNewWriter(Activity connections, boolean dominates) {
    return newWriters.stream()
        .filter(each -> includes(each.selector(), connections))
        .anyMatch(each -> !dominates || isTypicalOf(requireNonNull(each.activity()), connections));
  }

  /** Whether a part lasts about as long as the whole, is nearly all of it, or is like the rest. */
  private static boolean isTypicalOf(Activity whole, Activity part) {
    return 2 * part.run.durationMillis() >= whole.run.durationMillis()
        || 10 * part.run.count >= 9 * whole.run.count
        || (2 * part.run.count <= whole.run.count && doSameWork(part, whole));
  }

  private boolean includes(RowSelector newWriter, Activity connections) {
    if (newWriter.database != connections.database) {
      return false;
    } else if (newWriter.author != null) {
      return newWriter.author.equals(connections.author);
    } else if (connections.address != null) {
      return newWriter.addresses.contains(connections.address);
    }
    // A sum has the first of its connections, but may have no single address.
    return peers.stream()
        .anyMatch(
            each ->
                each.connection == connections.connection
                    && each.address != null
                    && newWriter.addresses.contains(each.address));
  }

  /**
   * Whether it is one side of a reopened connection, or has many of its kind. If it wrote its group
   * nearly alone, only the baseline's count, because a bad job may repeat too.
   */
  private boolean isRoutine(List<Activity> connections, boolean dominates) {
    Activity own = connections.get(0);
    int sameCount = 0;
    for (Activity peer : peers) {
      if (!areAlike(peer, own) || connections.contains(peer)) {
        continue;
      }
      boolean mayBeOld =
          peer.run.firstRevision <= survey.window.from() || !survey.window.hasBaseline();
      if (isReplacement(peer.run, own.run) || isReplacement(own.run, peer.run)) {
        return true;
      } else if ((mayBeOld || !dominates) && haveSimilarSize(peer.run, own.run)) {
        sameCount++;
      }
    }
    return sameCount >= MIN_OF_A_KIND;
  }

  /** Whether a connection began when an old and long-lived one ended. */
  private boolean isReplacement(Run earlier, Run later) {
    boolean mayBeOld =
        earlier.firstRevision <= survey.window.from()
            || (!survey.window.hasBaseline() && !earlier.dominates());
    return mayBeOld && endsAtStartOf(earlier, later) && survey.slices.partOf(earlier) >= 0.25;
  }

  /** The undo of the writes that have first filled a database would only empty it. */
  private boolean isFirstLoad(Activity connections, Run run) {
    return run.lastRevision < survey.all.lastRevision
        && survey.log.wasEmptyBefore(connections.run.firstRevision, connections.database)
        && run.firstMillis() - connections.run.firstMillis() <= run.durationMillis();
  }

  /** A proposal of the connection's burst, or null. */
  private @Nullable Proposal burst(Activity connection) {
    Burst burst = burstOf(connection);
    if (burst == null
        || isFirstLoad(connection, burst.run)
        || !survey.log.operations.isSelectable(burst.command)) {
      return null;
    }
    long sameCount =
        peers.stream()
            .filter(peer -> peer != connection)
            .flatMap(peer -> peer.bursts.stream())
            .filter(each -> each.command == burst.command && haveSimilarSize(each.run, burst.run))
            .count();
    long newCount =
        connection.shares.stream()
            .filter(each -> each.group().command == burst.command && each.group().isNew)
            .mapToLong(each -> each.run().count)
            .sum();
    // A burst in a new group is in that group's row.
    if (sameCount >= MIN_OF_A_KIND || 2 * newCount > burst.run.count) {
      return null;
    }
    RowSelector selector = selectorOf(List.of(connection), burst.run.count);
    selector.commands.add(burst.command);
    selector.lowestRevision = burst.run.firstRevision;
    selector.highestRevision = burst.run.lastRevision;
    return new Proposal(
        selector,
        burst.run,
        connection,
        false,
        new PooledBurst(survey.log, selector, survey.patterns)::narrow);
  }

  /** The largest burst that has most writes of its command, in a fifth of the connection's life. */
  private @Nullable Burst burstOf(Activity connection) {
    return connection.bursts.stream()
        .filter(each -> each.run.count >= MIN_KEYS && 2 * each.run.count >= each.writeCount)
        .filter(each -> each.run.lastRevision > survey.window.from())
        .filter(each -> 5 * each.run.durationMillis() <= connection.run.durationMillis())
        .max(Comparator.comparingLong(each -> each.run.count))
        .orElse(null);
  }

  private RowSelector selectorOf(List<Activity> connections, long keyCount) {
    RowSelector selector =
        new RowSelector(WriterRow.Kind.CONNECTION, connections.get(0).database, keyCount, survey);
    selector.addConnections(
        connections.stream().map(each -> new Sender(each.connection, each.address)).toList());
    return selector;
  }

  private static boolean endsAtStartOf(Run earlier, Run later) {
    return earlier.firstRevision < later.firstRevision
        && Math.abs(earlier.lastMillis() - later.firstMillis()) <= later.durationMillis() / 4 + 1;
  }

  /** Whether both write the same known groups at about the same rate. */
  private static boolean areAlike(Activity one, Activity other) {
    double ratio = knownRate(one) / knownRate(other);
    return one.database == other.database && ratio >= 0.4 && ratio <= 2.5 && doSameWork(one, other);
  }

  private static double knownRate(Activity writer) {
    return writer.knownWriteCount() / (double) writer.run.durationMillis();
  }

  /**
   * Whether their writes are divided alike among the known groups. A new release may add others.
   */
  private static boolean doSameWork(Activity one, Activity other) {
    double oneCount = Math.max(1, one.knownWriteCount());
    double otherCount = Math.max(1, other.knownWriteCount());
    double overlap = 0;
    for (Share each : one.shares) {
      if (!each.group().isNew) {
        overlap += Math.min(each.run().count / oneCount, other.writesTo(each.group()) / otherCount);
      }
    }
    return overlap >= 0.7;
  }

  private static boolean haveSimilarSize(Run one, Run other) {
    return one.count <= 2 * other.count && other.count <= 2 * one.count;
  }
}
