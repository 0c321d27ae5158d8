package heartwood.engine.types.set;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.LeastSize;
import heartwood.engine.keyspace.collection.SetDifference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The ways to combine sets. Stateless. */
enum SetCombination {
  /** All members; those of several sets are visited several times. */
  UNION {
    @Override
    void visit(List<SetValue> sets, Keyspace keyspace, Predicate<byte[]> visitor) {
      sets.forEach(set -> set.walk(visitor));
    }

    @Override
    long rows(List<SetValue> sets, Keyspace keyspace) {
      return sets.stream().mapToLong(SetValue::size).sum();
    }
  },

  /** The members that all sets have. */
  INTERSECTION {
    @Override
    void visit(List<SetValue> sets, Keyspace keyspace, Predicate<byte[]> visitor) {
      intersect(sets, () -> {}, visitor);
    }

    @Override
    long rows(List<SetValue> sets, Keyspace keyspace) {
      return smallest(sets).size() * sets.size();
    }
  },

  /** The members that only the first set has. */
  DIFFERENCE {
    @Override
    void visit(List<SetValue> sets, Keyspace keyspace, Predicate<byte[]> visitor) {
      SetDifference subtraction = subtraction(sets, keyspace);
      subtraction.joinWith(sets.get(0));
      sets.get(0).walk(member -> subtraction.removes(member) || visitor.test(member));
    }

    @Override
    long rows(List<SetValue> sets, Keyspace keyspace) {
      return subtraction(sets, keyspace).rows();
    }
  };

  /** Visits the result until the visitor returns false. The visitor may write other keys. */
  abstract void visit(List<SetValue> sets, Keyspace keyspace, Predicate<byte[]> visitor);

  /** About how many rows the combination reads. */
  abstract long rows(List<SetValue> sets, Keyspace keyspace);

  /** The result has at least this many members. */
  long leastSize(List<SetValue> sets) {
    long[] sizes = sets.stream().mapToLong(SetValue::size).toArray();
    return switch (this) {
      case UNION -> LeastSize.ofUnion(sizes);
      case INTERSECTION -> LeastSize.ofIntersection(sizes);
      case DIFFERENCE -> LeastSize.ofDifference(sizes);
    };
  }

  /** Visits an intersection, and runs {@code onLookup} before each lookup of a single member. */
  static void intersect(List<SetValue> sets, Runnable onLookup, Predicate<byte[]> visitor) {
    SetValue smallest = smallest(sets);
    List<SetValue> others = new ArrayList<>(sets);
    others.remove(smallest);
    if (!others.isEmpty() && smallest.tryJoin(others.get(0).entry(), true) != null) {
      others.remove(0);
    }
    smallest.walk(
        member -> {
          for (SetValue other : others) {
            onLookup.run();
            if (!other.contains(member)) {
              return true;
            }
          }
          return visitor.test(member);
        });
  }

  private static SetDifference subtraction(List<SetValue> sets, Keyspace keyspace) {
    return new SetDifference(keyspace, sets.stream().map(SetValue::entry).toList());
  }

  private static SetValue smallest(List<SetValue> sets) {
    return sets.stream().min(Comparator.comparingLong(SetValue::size)).orElseThrow();
  }
}
