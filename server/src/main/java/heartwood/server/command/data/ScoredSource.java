package heartwood.server.command.data;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ScoredMember;
import heartwood.server.keyspace.SetValue;
import heartwood.server.keyspace.SortedSetValue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A source of ZUNION and similar commands: a sorted set, or a set whose members have score 1. */
sealed interface ScoredSource {
  static ScoredSource open(Keyspace keyspace, byte[] key) {
    KeyEntry entry = keyspace.find(key);
    return entry.type() == KeyType.SET
        ? new Plain(keyspace.set(entry))
        : new Sorted(keyspace.sortedSet(entry));
  }

  long size();

  /** The score of a member, or null. */
  @Nullable Double score(byte[] member);

  /** Visits all members in no particular order. The visitor must not write. */
  void forEach(Consumer<ScoredMember> visitor);

  /** A sorted set. */
  record Sorted(SortedSetValue set) implements ScoredSource {
    @Override
    public long size() {
      return set.size();
    }

    @Override
    public @Nullable Double score(byte[] member) {
      return set.score(member);
    }

    @Override
    public void forEach(Consumer<ScoredMember> visitor) {
      set.forEach(visitor);
    }
  }

  /** A set. */
  record Plain(SetValue set) implements ScoredSource {
    @Override
    public long size() {
      return set.size();
    }

    @Override
    public @Nullable Double score(byte[] member) {
      return set.contains(member) ? 1.0 : null;
    }

    @Override
    public void forEach(Consumer<ScoredMember> visitor) {
      set.forEach(member -> visitor.accept(new ScoredMember(member, 1)));
    }
  }
}
