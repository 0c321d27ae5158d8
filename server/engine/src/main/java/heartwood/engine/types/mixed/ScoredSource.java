package heartwood.engine.types.mixed;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.MemberValue;
import heartwood.engine.types.set.SetType;
import heartwood.engine.types.set.SetValue;
import heartwood.engine.types.zset.ScoredMember;
import heartwood.engine.types.zset.SortedSetValue;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A source of ZUNION and similar commands: a sorted set, or a set whose members have score 1. */
sealed interface ScoredSource {
  static ScoredSource open(Keyspace keyspace, byte[] key) {
    KeyEntry entry = keyspace.find(key);
    return entry.type() == SetType.SET
        ? new Plain(SetValue.open(keyspace, entry))
        : new Sorted(SortedSetValue.open(keyspace, entry));
  }

  MemberValue<?> set();

  default KeyEntry entry() {
    return set().entry();
  }

  default long size() {
    return entry().size();
  }

  /** The score of a member, or null. */
  @Nullable Double score(byte[] member);

  /** The score in a member's row. */
  double scoreOf(ByteBuffer row);

  /** Visits all members in the order of their rows. The visitor must not write. */
  void forEach(Consumer<ScoredMember> visitor);

  /** Visits at least {@code count} members, and returns the next cursor or 0. */
  long page(long cursor, long count, Consumer<byte[]> visitor);

  /** A sorted set. */
  record Sorted(SortedSetValue set) implements ScoredSource {
    @Override
    public double scoreOf(ByteBuffer row) {
      return SortedSetValue.scoreOf(row);
    }

    @Override
    public @Nullable Double score(byte[] member) {
      return set.score(member);
    }

    @Override
    public void forEach(Consumer<ScoredMember> visitor) {
      set.forEach(visitor);
    }

    @Override
    public long page(long cursor, long count, Consumer<byte[]> visitor) {
      return set.page(cursor, count, each -> visitor.accept(each.member()));
    }
  }

  /** A set. */
  record Plain(SetValue set) implements ScoredSource {
    @Override
    public double scoreOf(ByteBuffer row) {
      return 1;
    }

    @Override
    public @Nullable Double score(byte[] member) {
      return set.contains(member) ? 1.0 : null;
    }

    @Override
    public void forEach(Consumer<ScoredMember> visitor) {
      set.forEach(member -> visitor.accept(new ScoredMember(member, 1)));
    }

    @Override
    public long page(long cursor, long count, Consumer<byte[]> visitor) {
      return set.page(cursor, count, visitor);
    }
  }
}
