package heartwood.engine.keyspace;

import static heartwood.testsupport.Proxies.proxy;
import static heartwood.testsupport.Texts.remaining;

import heartwood.storage.Applied;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.Store;
import heartwood.storage.Tables;
import heartwood.storage.WriteTxn;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The real store without checkpoints, as strict as the port allows: the next write garbles what was
 * read, and a write under an open cursor fails. Confined to one thread.
 *
 * <p>Tests want one revision for each command, from 1 on. So the keyspace may be initialized in
 * revision 0, and the end of an entry may continue the revision of its command.
 */
public final class StrictStore implements Store {
  /** The tables of a new store, which never change. A copy costs far less than creating them. */
  private static final MemoryTables EMPTY = emptyTables();

  /** The cluster's version. */
  public int rules = VersionedStore.LAST_RULES;

  /** Opened at the first use, because a server over another store never needs it. */
  private @Nullable VersionedStore real;

  private @Nullable ReadTxn view;
  private final List<byte[]> lent = new ArrayList<>();
  private final NavigableSet<byte[]> deadKeys = new TreeSet<>(Arrays::compareUnsigned);
  private @Nullable List<String> recorded;
  private long deadKeysScanned;
  private boolean tracksDeadKeys;
  private int openCursors;
  private long reads;

  /** The one row of revision 0, which the real store cannot hold. */
  private byte[] firstKey = {};

  private byte[] firstValue = {};

  /** Committed by its caller, but still open in the real store. */
  private @Nullable WriteTxn held;

  /** A plain store in memory, of the latest cluster version. Its caller runs the checkpoints. */
  public static VersionedStore stepped(long overlayBytes) {
    return stepped(EMPTY.restart(), overlayBytes, VersionedStore.LAST_RULES);
  }

  public static VersionedStore stepped(long overlayBytes, int clusterVersion) {
    return stepped(EMPTY.restart(), overlayBytes, clusterVersion);
  }

  public static VersionedStore stepped(Tables tables, long overlayBytes, int clusterVersion) {
    VersionedStore store =
        VersionedStore.openStepped(
            tables, KeyspaceLifecycle.rowKinds(), overlayBytes, () -> Long.MAX_VALUE);
    if (clusterVersion > store.rules()) {
      store.takeRules(clusterVersion);
    }
    return store;
  }

  private static MemoryTables emptyTables() {
    MemoryTables tables = new MemoryTables();
    stepped(tables, 1 << 20, 0).close();
    return tables;
  }

  /** All rows, as text, to compare states. */
  public List<String> dump() {
    List<String> dump = new ArrayList<>();
    try (Cursor rows = committed().read().scan(new byte[] {0}, new byte[] {-1})) {
      while (rows.next()) {
        dump.add(
            hex(remaining(rows.key())) + " " + rows.born() + " " + hex(remaining(rows.value())));
      }
    }
    if (firstKey.length > 0 && real().read().get(firstKey) == null) {
      dump.add(hex(firstKey) + " 0 " + hex(firstValue));
      dump.sort(null);
    }
    return dump;
  }

  /** From now on adds every put and delete to a list, discarded ones included. */
  public void recordWrites(List<String> writes) {
    recorded = writes;
  }

  /** A view of the rows as they are now. */
  public ReadTxn copy() {
    return strict(ReadTxn.class, committed().snapshot(), false);
  }

  /** How many current rows were asked for so far, and how many steps cursors have made. */
  public long reads() {
    return reads;
  }

  /** Begins to count {@link #deadKeysScanned}. */
  public void trackDeadKeys() {
    tracksDeadKeys = true;
  }

  /** How many deleted keys lay within the bounds of forward scans. */
  public long deadKeysScanned() {
    return deadKeysScanned;
  }

  /** How many rows begin with a byte. */
  public long rowsOf(byte table) {
    return rowsOf(committed(), table);
  }

  public static long rowsOf(Store store, byte table) {
    long count = 0;
    try (Cursor rows = store.read().scan(new byte[] {table}, new byte[] {++table})) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }

  @Override
  public WriteTxn write(long revision, int operation) {
    WriteTxn txn =
        held != null && held.revision() == revision
            ? held
            : committed().write(Math.max(1, revision));
    held = null;
    txn.operation(operation);
    return proxy(WriteTxn.class, new Writes(txn, revision));
  }

  @Override
  public ReadTxn read() {
    if (view == null) {
      view = strict(ReadTxn.class, real().read(), true);
    }
    return view;
  }

  @Override
  public Past past() {
    return strict(Past.class, real().past(), false);
  }

  @Override
  public void raiseHorizon(long revision) {
    committed().raiseHorizon(revision);
  }

  @Override
  public Applied applied() {
    return real().applied();
  }

  @Override
  public Applied durable() {
    return real().applied();
  }

  @Override
  public int rules() {
    return rules;
  }

  @Override
  public long digest() {
    return committed().digest();
  }

  @Override
  public void applied(Applied applied) {
    committed().applied(applied);
  }

  @Override
  public void close() {}

  private VersionedStore committed() {
    if (held != null) {
      held.commit();
      held = null;
    }
    return real();
  }

  private VersionedStore real() {
    if (real == null) {
      real = stepped(1 << 30, 0); // An upgrade would checkpoint.
    }
    return real;
  }

  private final class Writes implements InvocationHandler {
    private final WriteTxn txn;
    private final long revision;
    private boolean isCommitted;

    Writes(WriteTxn txn, long revision) {
      this.txn = txn;
      this.revision = revision;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] args) throws Throwable {
      String name = method.getName();
      switch (name) {
        case "commit" -> {
          isCommitted = revision > 0;
          held = isCommitted ? txn : null;
          return null;
        }
        case "close" -> {
          beforeWrite();
          if (isCommitted) {
            return null;
          }
        }
        case "put" -> onWrite("put", (byte[]) args[0], (byte[]) args[1]);
        case "delete", "deleteExisting", "forget" -> {
          byte[] key = (byte[]) args[0];
          if (name.equals("deleteExisting") && txn.get(key) == null) {
            throw new IllegalStateException("no row has the key " + hex(key));
          }
          if (tracksDeadKeys && args.length > 1) {
            deadKeys.add(key);
          }
          onWrite("delete", key, new byte[0]);
        }
        default -> {}
      }
      return forward(txn, method, args, true);
    }

    private void onWrite(String action, byte[] key, byte[] value) {
      beforeWrite();
      if (revision == 0) {
        firstKey = key;
        firstValue = value;
      }
      if (recorded != null) {
        recorded.add(revision + " " + action + " " + hex(key) + " " + hex(value));
      }
    }
  }

  private void beforeWrite() {
    if (openCursors > 0) {
      throw new IllegalStateException("a write under an open cursor");
    }
    lent.forEach(each -> Arrays.fill(each, (byte) 0x55));
    lent.clear();
  }

  private <T> T strict(Class<T> type, Object target, boolean isCurrent) {
    return proxy(
        type,
        (self, method, args) -> {
          committed();
          return forward(target, method, args, isCurrent);
        });
  }

  /** Calls the real object. Its buffers are lent, and its views and cursors are strict too. */
  private @Nullable Object forward(Object target, Method method, Object[] args, boolean isCurrent)
      throws Throwable {
    Object result = method.invoke(target, args);
    Class<?> type = method.getReturnType();
    if (isCurrent) {
      String name = method.getName();
      reads += type == Row.class || name.equals("next") ? 1 : 0;
      openCursors += type == Cursor.class ? 1 : 0;
      openCursors -= target instanceof Cursor && name.equals("close") ? 1 : 0;
      if (tracksDeadKeys && name.equals("scan")) {
        deadKeysScanned += deadKeys.subSet((byte[]) args[0], (byte[]) args[1]).size();
      }
    }
    if (result instanceof Row row) {
      return new Row(row.born(), lend(row.value()));
    } else if (type == Row.class && Arrays.equals((byte[]) args[0], firstKey)) {
      return new Row(0, lend(ByteBuffer.wrap(firstValue)));
    } else if (result instanceof ByteBuffer buffer) {
      return lend(buffer);
    }
    return type.isInterface() && type != List.class ? strict(type, result, isCurrent) : result;
  }

  private ByteBuffer lend(ByteBuffer buffer) {
    byte[] copy = remaining(buffer);
    lent.add(copy);
    return ByteBuffer.wrap(copy).asReadOnlyBuffer();
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
