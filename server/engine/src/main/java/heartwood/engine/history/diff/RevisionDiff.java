package heartwood.engine.history.diff;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of what a revision changed, in all databases.
 *
 * <p>A flush or a swap gives a database another namespace, which is the prefix of its keys' rows.
 * Such a change is shown as the difference between the old namespace and the new one, as both were
 * before the revision. The keys that the revision wrote follow.
 */
public final class RevisionDiff {
  /**
   * A key with its changes on this page.
   *
   * @param key null for a flush or a swap
   */
  public record Item(
      int database,
      byte @Nullable [] key,
      String event,
      @Nullable KeyType type,
      int operation,
      @Nullable FloorReason unknown,
      List<Change> changes) {}

  /** Chooses the keys that the reader gets. */
  @FunctionalInterface
  public interface Filter {
    boolean shows(int database, byte[] key);
  }

  /**
   * A cursor has only this much of a row's id: the key's slot and hash. It must not reveal a name
   * that its user may not read.
   */
  private static final int KEY_POSITION_BYTES = 10;

  private final Keyspace present;
  private final long revision;
  private final Filter filter;
  private final DiffPage page;
  private final Keyspace before;
  private final Keyspace after;
  private final List<Item> items = new ArrayList<>();
  private @Nullable Author author;
  private Sender sender = Sender.UNKNOWN;

  /**
   * @param revision must be above the horizon, so that the state before it can be read
   */
  public RevisionDiff(Keyspace present, long revision, Filter filter, DiffPage page) {
    this.present = present;
    this.revision = revision;
    this.filter = filter;
    this.page = page;
    before = KeyChange.viewAt(present, revision - 1);
    after = KeyChange.viewAt(present, revision);
  }

  public List<Item> items() {
    return items;
  }

  /**
   * The revision's author. Null if it has none, or if the page has no key whose author may be
   * shown.
   */
  public @Nullable Author author() {
    return author;
  }

  /**
   * The revision's connection and address. Unknown if it has none, or if the page has no key whose
   * author may be shown.
   */
  public Sender sender() {
    return sender;
  }

  /**
   * Fills the page, and returns the next cursor, or null after the last page.
   *
   * @param onlyKey the one name that the filter accepts, or null. It saves a scan after a flush
   */
  public @Nullable DiffCursor collect(DiffCursor cursor, byte @Nullable [] onlyKey) {
    try (ChangeScan change =
        new ChangeScan(present, new ChangeId(revision, cursor.number() - 1), revision)) {
      while (change.next()) {
        int itemCount = items.size();
        boolean isComplete =
            !page.isFull() && (change.isReset() ? addReset(change, onlyKey) : addKey(change));
        if (author == null && items.size() > itemCount) {
          author = change.author();
          sender = change.sender();
        }
        if (!isComplete) {
          return new DiffCursor(change.id().number(), cursor.isSingle(), page.end());
        } else if (cursor.isSingle()) {
          break;
        }
        page.forgetStart();
        page.spend(1);
      }
    }
    return null;
  }

  private boolean addKey(ChangeScan change) {
    if (change.database() == Namespaces.NO_DATABASE
        || !change.isKeyAccepted(key -> filter.shows(change.database(), key))) {
      return true;
    }
    byte[] rawKey = change.rawKey();
    return add(
        change,
        change.key(),
        new KeyChange.Place(before, rawKey),
        new KeyChange.Place(after, rawKey));
  }

  private boolean addReset(ChangeScan change, byte @Nullable [] onlyKey) {
    // The scan may be long: it also steps over all keys that were deleted earlier.
    leaveApplyThread();
    RowRange older = keysOf(before, change.database(), onlyKey);
    RowRange newer = keysOf(after, change.database(), onlyKey);
    return page.inOrder(
        () ->
            onlyKey != null
                || items.add(
                    new Item(
                        change.database(),
                        null,
                        "reset",
                        null,
                        change.operation(),
                        reasonToOmit(older, newer),
                        List.of())),
        () ->
            new RowPairs(older, newer, null)
                .forEach(page, KEY_POSITION_BYTES, id -> addReplaced(change, older, newer, id)));
  }

  /**
   * The keys that existed before the revision, in the namespace that the database has in {@code
   * view}.
   */
  private RowRange keysOf(Keyspace view, int database, byte @Nullable [] onlyKey) {
    byte[] rawKey = view.rowKey(database, onlyKey == null ? new byte[0] : onlyKey);
    int namespace = ByteBuffer.wrap(rawKey).getInt(1);
    boolean isNew =
        present.history().namespacesAt(revision - 1).databaseOf(namespace)
            == Namespaces.NO_DATABASE;
    RowRange keys =
        RowRange.of(
            isNew ? null : before.reads(),
            KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace));
    return onlyKey == null ? keys : keys.between(rawKey, rawKey);
  }

  /** Why some keys of a flush or a swap may be missing, or null. */
  private @Nullable FloorReason reasonToOmit(RowRange... namespaces) {
    MomentGuard guard = new MomentGuard(present.history(), revision - 1);
    return Stream.of(namespaces)
        .filter(each -> each.view() != null)
        .map(each -> guard.reasonToHideSome(each.prefix()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private boolean addReplaced(ChangeScan change, RowRange older, RowRange newer, byte[] id) {
    // A key whose history is hidden has its old row only on some nodes, so it must not be listed.
    for (RowRange keys : List.of(older, newer)) {
      byte[] key = keys.get(id, MetadataRow::keyOf);
      if (key != null
          && filter.shows(change.database(), key)
          && placeIn(keys, id).reasonToHide(key) == null) {
        return add(change, key, placeIn(older, id), placeIn(newer, id));
      }
    }
    return true;
  }

  private void leaveApplyThread() {
    present.budget().requireShort(Integer.MAX_VALUE);
  }

  private KeyChange.Place placeIn(RowRange keys, byte[] id) {
    return new KeyChange.Place(before, keys.rawKey(id));
  }

  private boolean add(ChangeScan change, byte[] key, KeyChange.Place older, KeyChange.Place newer) {
    KeyChange diff = new KeyChange(older, newer, revision, key);
    if (diff.mayScanLong()) {
      leaveApplyThread();
    }
    boolean isComplete = diff.diff(page);
    page.spend(4 * DiffPage.ROW_WORK);
    page.spendOnBytes(key.length);
    items.add(
        new Item(
            change.database(),
            key,
            diff.event(change.operation()),
            diff.type(),
            change.operation(),
            diff.unknown(),
            page.take()));
    return isComplete;
  }
}
