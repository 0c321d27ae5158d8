package heartwood.engine.pubsub;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The subscribers of all nodes, as scripts and transactions see them. Their results must be the
 * same on all nodes, so the counts are rows of the state, without history. Valid within one
 * command.
 *
 * <pre>
 *   4C │ 00                              → { node 4 │ unlisted kinds 1 }; no row without subscribers
 *   4C │ 01 │ node 4 │ kind 1 │ name …   → subscribers 4 │ name
 * </pre>
 *
 * In doubt a count is at least 1, because programs stop publishing when they see 0.
 */
public final class SubscriberTable implements Subscribers {
  /** A command that has done the work of this many rows matches no more patterns. */
  private static final int MAX_MATCHING_ROWS = 50_000;

  private static final byte[] HEAD = {KeyLayout.SUBSCRIBER, 0};

  private final ReadTxn txn;
  private final ReadBudget budget;
  private final Map<Integer, Integer> unlistedByNode;

  public SubscriberTable(ReadTxn txn, ReadBudget budget) {
    this.txn = txn;
    this.budget = budget;
    this.unlistedByNode = readHead(txn);
  }

  public SubscriberCounts answer(PubSubRequest request) {
    return request.answer(this);
  }

  public boolean isComplete(ChannelKind kind) {
    for (int unlistedKinds : unlistedByNode.values()) {
      if ((unlistedKinds & kind.bit) != 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public long receivers(Message message) {
    byte[] channel = message.channel();
    if (message.isSharded()) {
      return subscribers(ChannelKind.SHARD, ByteBuffer.wrap(channel));
    }
    long count = subscribers(ChannelKind.CHANNEL, ByteBuffer.wrap(channel));
    for (int node : unlistedByNode.keySet()) {
      try (Cursor rows = scan(txn, prefix(node, ChannelKind.PATTERN.bit))) {
        while (rows.next()) {
          byte[] pattern = nameIn(rows.value());
          long worstRows = (long) pattern.length * channel.length / ReadBudget.STEPS_A_ROW;
          if (budget.visitedRows() + worstRows > MAX_MATCHING_ROWS) {
            return Math.max(1, count);
          }
          budget.onRow();
          count += new GlobPattern(pattern).matches(channel, budget) ? countIn(rows.value()) : 0;
        }
      }
    }
    return isComplete(ChannelKind.PATTERN) ? count : Math.max(1, count);
  }

  @Override
  public long subscribers(ChannelKind kind, ByteBuffer name) {
    long count = 0;
    for (int node : unlistedByNode.keySet()) {
      budget.onRow();
      Row row = txn.get(KeyLayout.namedKey(prefix(node, kind.bit), KeyLayout.bytes(name)));
      count += row == null ? 0 : countIn(row.value());
    }
    return isComplete(kind) ? count : Math.max(1, count);
  }

  @Override
  public List<ByteBuffer> names(ChannelKind kind, GlobPattern pattern) {
    List<ByteBuffer> names = new ArrayList<>();
    for (int node : unlistedByNode.keySet()) {
      try (Cursor rows = scan(txn, prefix(node, kind.bit))) {
        while (rows.next()) {
          budget.onRow();
          byte[] name = nameIn(rows.value());
          if (pattern.matches(name, budget)) {
            names.add(ByteBuffer.wrap(name));
          }
        }
      }
    }
    return names;
  }

  /** The nodes that have subscribers, in ascending order. */
  public static List<Integer> nodes(ReadTxn txn) {
    return List.copyOf(readHead(txn).keySet());
  }

  public static void apply(WriteTxn txn, SubscriberReport report) {
    int node = report.node();
    if (report.isWhole()) {
      keysOf(txn, node).forEach(txn::delete);
    }
    for (SubscriberReport.Count each : report.counts()) {
      byte[] key = KeyLayout.namedKey(prefix(node, each.kindBit()), each.name());
      if (each.subscribers() == 0) {
        txn.delete(key);
      } else {
        ByteBuffer value = ByteBuffer.allocate(Integer.BYTES + each.name().length);
        txn.put(key, value.putInt(each.subscribers()).put(each.name()).array());
      }
    }
    Map<Integer, Integer> head = readHead(txn);
    if (report.equals(SubscriberReport.none(node))) {
      head.remove(node);
    } else {
      head.put(node, report.unlistedKinds());
    }
    writeHead(txn, head);
  }

  private static List<byte[]> keysOf(ReadTxn txn, int node) {
    List<byte[]> keys = new ArrayList<>();
    try (Cursor rows = scan(txn, Arrays.copyOf(prefix(node, 0), 6))) {
      while (rows.next()) {
        keys.add(KeyLayout.bytes(rows.key()));
      }
    }
    return keys;
  }

  private static Map<Integer, Integer> readHead(ReadTxn txn) {
    Map<Integer, Integer> head = new TreeMap<>();
    Row row = txn.get(HEAD);
    if (row != null) {
      for (ByteBuffer value = row.value().slice(); value.hasRemaining(); ) {
        head.put(value.getInt(), (int) value.get());
      }
    }
    return head;
  }

  private static void writeHead(WriteTxn txn, Map<Integer, Integer> head) {
    if (head.isEmpty()) {
      txn.delete(HEAD);
    } else {
      ByteBuffer value = ByteBuffer.allocate(5 * head.size());
      head.forEach((node, unlistedKinds) -> value.putInt(node).put(unlistedKinds.byteValue()));
      txn.put(HEAD, value.array());
    }
  }

  private static byte[] prefix(int node, int kindBit) {
    return ByteBuffer.allocate(7)
        .put(KeyLayout.SUBSCRIBER)
        .put((byte) 1)
        .putInt(node)
        .put((byte) kindBit)
        .array();
  }

  private static Cursor scan(ReadTxn txn, byte[] prefix) {
    return txn.scan(prefix, KeyLayout.after(prefix));
  }

  private static int countIn(ByteBuffer value) {
    return value.slice().getInt();
  }

  private static byte[] nameIn(ByteBuffer value) {
    return KeyLayout.bytes(value.slice().position(Integer.BYTES));
  }
}
