package heartwood.engine.history.frozen;

import heartwood.engine.history.ScalarType;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.PassedGroups;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoneWrites;
import heartwood.engine.keyspace.Keyspace;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reports of a cluster below version 13, whose undos run in the log. Confined to the thread of
 * its keyspace, valid within one command.
 */
final class UnplannedReport implements UndoReport {
  private static final int PAGE_UNITS = 1000;

  /**
   * The most pages of changes that are read of one key. It needs a limit, because a page of the
   * summary cannot end within a key.
   */
  private static final int MAX_PAGES = 500;

  private final Keyspace keyspace;
  private final UndoScope scope;
  private final UndoScope.Operations operations;
  private final byte[] key;
  private final Form form;

  /** An entry of the log pays for the steps of opening it, so that happens at most once. */
  private @Nullable ConflictPage page;

  /**
   * @param form that of the one page which the caller may ask for
   */
  public UnplannedReport(
      Keyspace keyspace, UndoScope scope, UndoScope.Operations operations, byte[] key, Form form) {
    this.keyspace = keyspace;
    this.scope = scope;
    this.operations = operations;
    this.key = key;
    this.form = form;
  }

  private ConflictPage open() {
    page = page == null ? new ConflictPage(keyspace, scope, operations, key, form) : page;
    return page;
  }

  @Override
  public boolean accepts(byte[] cursor) {
    return open().accepts(cursor);
  }

  @Override
  public Page page(byte[] cursor, long count) {
    byte[] next = open().page(cursor, count);
    return new Page(open().found(), next);
  }

  @Override
  public boolean forEachChange(Consumer<Conflict> visitor) {
    byte[] cursor = {};
    int pageCount = 0;
    do {
      long mark = keyspace.meter().collectedBytes();
      ConflictPage changes = new ConflictPage(keyspace, scope, operations, key, Form.PREVIEW);
      cursor = changes.page(cursor, PAGE_UNITS);
      changes.found().forEach(each -> visitor.accept(uncut(each)));
      keyspace.meter().dropCollectedSince(mark);
    } while (cursor.length > 0 && ++pageCount < MAX_PAGES);
    return cursor.length == 0;
  }

  private Conflict uncut(Conflict row) {
    ShownValue result = row.before();
    if (result == null
        || row.name() != null
        || result.revision() != 0
        || !(result.type() instanceof ScalarType)
        || result.content().stream().mapToLong(each -> each.length).sum() >= result.size()) {
      return row;
    }
    ShownValue whole =
        new ShownValue(
            result.type(),
            result.size(),
            result.expiry(),
            0,
            List.of(MergedText.of(keyspace, scope, operations, key)));
    return new Conflict(row.kind(), null, whole, row.after(), row.now(), null, row.cause());
  }

  @Override
  public @Nullable Obstacle obstacle() {
    return open().obstacle();
  }

  @Override
  public Finding judge(Result result) {
    return new KeyJudge(keyspace, scope, operations, key, result).judge();
  }

  @Override
  public List<PassedGroups.Group> groups() {
    return new UndoneKey(keyspace, scope, operations, key).passedGroups();
  }

  @Override
  public UndoneWrites writes(Predicate<byte[]> mayRead) {
    UndoneKey past = new UndoneKey(keyspace, scope, operations, key);
    return new UndoneWrites(past, scope, mayRead, past::isDamage);
  }
}
