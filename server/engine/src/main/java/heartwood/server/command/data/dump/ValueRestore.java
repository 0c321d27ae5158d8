package heartwood.server.command.data.dump;

import heartwood.rdb.DumpPayload;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.ValueVisitor;
import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ListEnd;
import heartwood.server.keyspace.ListValue;
import heartwood.server.keyspace.ScoredMember;
import heartwood.server.keyspace.SetValue;
import heartwood.server.keyspace.SortedSetValue;
import heartwood.server.keyspace.StringValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores a payload that {@link PayloadCheck} has accepted under a key that does not exist. Each
 * type has its visitor. Confined to one command.
 */
final class ValueRestore {
  private ValueRestore() {}

  static void run(DumpPayload payload, Keyspace keyspace, KeyEntry entry) {
    try {
      ValueVisitor visitor =
          switch (payload.type()) {
            case STRING -> into(keyspace.string(entry));
            case LIST -> new ListRestore(keyspace.list(entry));
            case SET -> into(keyspace.set(entry));
            case SORTED_SET -> into(keyspace.sortedSet(entry), keyspace);
            case HASH -> into(keyspace.hash(entry), keyspace);
            case STREAM -> new StreamRestore(keyspace.stream(entry), keyspace);
          };
      payload.read(MemoryLimit.NONE, visitor);
    } catch (RdbException e) {
      throw new IllegalStateException("a checked payload is invalid", e);
    }
  }

  static boolean isLive(long fieldExpiry, Keyspace keyspace) {
    return fieldExpiry == ValueVisitor.NO_EXPIRY
        || fieldExpiry > keyspace.clock().expiredUntilMillis();
  }

  private static ValueVisitor into(StringValue string) {
    return new ValueVisitor() {
      @Override
      public void stringPart(byte[] part) {
        if (string.exists()) {
          string.append(part, 0, part.length);
        } else {
          string.set(part);
        }
      }
    };
  }

  private static ValueVisitor into(SetValue set) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] member) {
        set.add(member);
      }
    };
  }

  private static ValueVisitor into(SortedSetValue sortedSet, Keyspace keyspace) {
    List<ScoredMember> members = new ArrayList<>();
    return new ValueVisitor() {
      @Override
      public void member(byte[] member, double score) {
        keyspace.meter().collect((long) PayloadCheck.NODE_BYTES + member.length);
        members.add(new ScoredMember(member, score));
      }

      @Override
      public void end() {
        sortedSet.create(members);
      }
    };
  }

  private static ValueVisitor into(HashValue hash, Keyspace keyspace) {
    return new ValueVisitor() {
      @Override
      public void field(byte[] field, byte[] value, long expiry) {
        if (expiry == NO_EXPIRY) {
          hash.put(field, value);
        } else if (isLive(expiry, keyspace)) {
          hash.put(field, value, expiry);
        }
      }
    };
  }

  /** Pushes in batches, because each push rewrites the list's last rows. */
  private static final class ListRestore implements ValueVisitor {
    private static final int BATCH_BYTES = 64 << 10;

    private final ListValue list;
    private final List<ByteBuffer> batch = new ArrayList<>();
    private long batchBytes;

    ListRestore(ListValue list) {
      this.list = list;
    }

    @Override
    public void element(byte[] element) {
      if (batchBytes >= BATCH_BYTES) {
        push();
      }
      batch.add(ByteBuffer.wrap(element));
      batchBytes += PayloadCheck.NODE_BYTES + element.length;
    }

    @Override
    public void end() {
      push();
    }

    private void push() {
      list.push(ListEnd.RIGHT, batch);
      batch.clear();
      batchBytes = 0;
    }
  }
}
