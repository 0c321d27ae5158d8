package heartwood.engine.command.data.history;

import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.DestructiveWrites.Undo;
import org.jspecify.annotations.Nullable;

/** The keys that one REWIND has chosen, and what it does with them. Immutable. */
record RewindChoice(RewindJob.Plan plan, UndoOptions options, Notices notices) {

  /**
   * What the notices of flushes learn from a page.
   *
   * @param isFirstOfAll whether it is the first page of an undo of all keys
   * @param completed the interval that counts as undone once this page has ended, or null
   */
  record Notices(boolean isFirstOfAll, @Nullable Undo completed) {
    static final Notices NONE = new Notices(false, null);

    /**
     * @param revision the one with which {@link DestructiveWrites#endRewind} ends the page
     */
    void onBegin(Keyspace keyspace, long revision) {
      DestructiveWrites writes = keyspace.participants().destructiveWrites();
      if (isFirstOfAll) {
        writes.beginFirstPage(keyspace.databases().selected());
      }
      if (completed != null) {
        writes.beginLastPage(completed, revision);
      }
    }
  }
}
