package heartwood.engine.types.mixed;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.LeastSize;
import heartwood.engine.keyspace.collection.MemberJoin;
import heartwood.engine.keyspace.collection.SetDifference;
import heartwood.engine.types.zset.FoundMembers;
import heartwood.engine.types.zset.ScoredMember;
import heartwood.engine.types.zset.Scores;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources and options of ZUNION, ZINTER, ZDIFF and related commands. Confined to one command.
 */
final class ScoreCombination {
  /** Which members are in the result. */
  enum Kind {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  /** How a member's scores from several sources are combined. */
  private enum Aggregate {
    SUM,
    MIN,
    MAX,
    /** The sum of the weights. The scores do not count. */
    COUNT;

    double of(double left, double right) {
      return switch (this) {
        case SUM, COUNT -> zeroIfNaN(left + right);
        case MIN -> right < left ? right : left; // the left one if the right one is NaN
        case MAX -> right > left ? right : left;
      };
    }
  }

  /** In Redis, the sum of positive and negative infinity is 0. */
  private static double zeroIfNaN(double score) {
    return Double.isNaN(score) ? 0 : score;
  }

  private record Weighted(ScoredSource source, double weight, boolean ignoresScores) {
    double times(double score) {
      return ignoresScores ? weight : weight * score;
    }

    double weigh(double score) {
      return zeroIfNaN(times(score));
    }
  }

  private final Keyspace keyspace;
  private final Kind kind;
  private final List<Weighted> sources = new ArrayList<>();
  private Aggregate aggregate = Aggregate.SUM;
  private boolean withScores;

  private ScoreCombination(Keyspace keyspace, Kind kind) {
    this.keyspace = keyspace;
    this.kind = kind;
  }

  /**
   * Reads {@code numkeys key [key ...] [WEIGHTS weight ...] [AGGREGATE SUM | MIN | MAX | COUNT]
   * [WITHSCORES]}.
   *
   * @param isStored whether the result goes to a key, so that WITHSCORES makes no sense
   */
  static ScoreCombination parse(
      Arguments args, int from, Kind kind, boolean isStored, Keyspace keyspace, String command) {
    int end = endOfKeys(args, from, command);
    ScoreCombination combination = new ScoreCombination(keyspace, kind);
    List<ScoredSource> sources = sources(args, from + 1, end, keyspace);
    double[] weights = null;
    boolean isWeighted = kind != Kind.DIFFERENCE;
    for (OptionCursor words = new OptionCursor(args, end); words.hasNext(); ) {
      if (isWeighted && words.tryTake("weights", sources.size())) {
        weights = weights(args, words.take(sources.size()), sources.size());
      } else if (isWeighted && words.tryTake("aggregate", 1)) {
        combination.aggregate = aggregate(args, words.take(), keyspace);
      } else if (!isStored && words.tryTake("withscores")) {
        combination.withScores = true;
      } else {
        throw Errors.syntax();
      }
    }
    boolean isCount = combination.aggregate == Aggregate.COUNT;
    for (int i = 0; i < sources.size(); i++) {
      combination.sources.add(
          new Weighted(sources.get(i), weights == null ? 1 : weights[i], isCount));
    }
    return combination;
  }

  /** The position of the first argument after the keys. */
  static int endOfKeys(Arguments args, int countAt, String command) {
    long keys = Numbers.requireLong(args, countAt);
    if (keys < 1) {
      throw new CommandException(
          "ERR at least 1 input key is needed for '" + command + "' command");
    }
    if (keys > args.count() - countAt - 1) {
      throw Errors.syntax();
    }
    return countAt + 1 + (int) keys;
  }

  static List<ScoredSource> sources(Arguments args, int from, int to, Keyspace keyspace) {
    List<ScoredSource> sources = new ArrayList<>();
    for (int i = from; i < to; i++) {
      ScoredSource source = ScoredSource.open(keyspace, args.bytes(i));
      keyspace.meter().collectOpenKey(source.entry());
      sources.add(source);
    }
    return sources;
  }

  private static double[] weights(Arguments args, int from, int count) {
    double[] weights = new double[count];
    for (int i = 0; i < count; i++) {
      weights[i] = Scores.require(args, from + i, "ERR weight value is not a float");
    }
    return weights;
  }

  private static Aggregate aggregate(Arguments args, int argument, Keyspace keyspace) {
    for (Aggregate each : Aggregate.values()) {
      boolean isKnown = each != Aggregate.COUNT || keyspace.has(Feature.REDIS_8_OPTIONS);
      if (isKnown && args.text(argument).equalsIgnoreCase(each.name())) {
        return each;
      }
    }
    throw Errors.syntax();
  }

  boolean withScores() {
    return withScores;
  }

  /** About how many rows the combination reads. */
  long rows() {
    return switch (kind) {
      case UNION -> sources.stream().mapToLong(each -> each.source.size()).sum();
      case INTERSECTION -> bySize().get(0).source.size() * sources.size();
      case DIFFERENCE -> subtraction().rows();
    };
  }

  /** Throws if the result is certain to be too large to collect and store. */
  void requireRoomToStore() {
    long[] sizes = sources.stream().mapToLong(each -> each.source.size()).toArray();
    long least =
        switch (kind) {
          case UNION -> LeastSize.ofUnion(sizes);
          case INTERSECTION -> LeastSize.ofIntersection(sizes);
          case DIFFERENCE -> LeastSize.ofDifference(sizes);
        };
    long copies = kind == Kind.UNION ? 2 : 1; // A union also holds its members in a map.
    EarlyRefusal.requireRoomToStore(
        keyspace, least, least * (copies * FoundMembers.MEMBER_BYTES + FoundMembers.ROW_BYTES));
  }

  /** Adds the result in the order of a sorted set. */
  void addTo(FoundMembers found) {
    switch (kind) {
      case UNION -> union(found);
      case INTERSECTION -> intersection(found);
      case DIFFERENCE -> difference(found);
    }
    found.sort();
  }

  private void union(FoundMembers found) {
    Map<ByteBuffer, ScoredMember> scored = new HashMap<>();
    for (Weighted each : bySize()) {
      each.source.forEach(
          next -> {
            byte[] member = next.member();
            double score = each.weigh(next.score());
            ScoredMember former = scored.get(ByteBuffer.wrap(member));
            if (former == null) {
              found.count(member);
            }
            double combined = former == null ? score : aggregate.of(former.score(), score);
            scored.put(ByteBuffer.wrap(member), new ScoredMember(member, combined));
          });
    }
    scored.values().forEach(found::add);
  }

  private void intersection(FoundMembers found) {
    List<Weighted> bySize = bySize();
    Weighted smallest = bySize.get(0);
    List<Weighted> others = bySize.subList(1, bySize.size());
    MemberJoin join =
        others.isEmpty() ? null : smallest.source.set().tryJoin(others.get(0).source.entry(), true);
    smallest.source.forEach(
        member -> {
          Double score = smallest.weigh(member.score());
          for (int i = 0; score != null && i < others.size(); i++) {
            Weighted other = others.get(i);
            score =
                i == 0 && join != null
                    ? (Double)
                        aggregate.of(score, other.times(other.source.scoreOf(join.otherRow())))
                    : aggregated(score, other, member.member());
          }
          if (score != null) {
            found.add(new ScoredMember(member.member(), score));
          }
        });
  }

  private @Nullable Double aggregated(double score, Weighted other, byte[] member) {
    Double also = other.source.score(member);
    return also == null ? null : (Double) aggregate.of(score, other.times(also));
  }

  private void difference(FoundMembers found) {
    SetDifference subtraction = subtraction();
    subtraction.joinWith(sources.get(0).source.set());
    sources
        .get(0)
        .source
        .forEach(
            member -> {
              if (!subtraction.removes(member.member())) {
                found.add(member);
              }
            });
  }

  private SetDifference subtraction() {
    return new SetDifference(keyspace, sources.stream().map(each -> each.source.entry()).toList());
  }

  /** As in Redis, smaller sources first: the order matters to sums of floating point numbers. */
  private List<Weighted> bySize() {
    return sources.stream().sorted(Comparator.comparingLong(each -> each.source.size())).toList();
  }
}
