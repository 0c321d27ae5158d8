package heartwood.tools.history;

import heartwood.resp.Reply;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints an interval of the change feed, page by page. Confined to one thread.
 *
 * <p>Invariant: the cursor file is never ahead of the output. So a run that is killed repeats some
 * changes, and misses none.
 */
record FeedPrinter(
    FeedClient feed,
    ChangeFilter filter,
    ChangeFormat format,
    RecordOutput out,
    @Nullable CursorFile cursor,
    LongConsumer onPage) {
  static final String OLDEST = "0";
  static final long ENDLESS = Long.MAX_VALUE;

  /** After a shorter page, the reader has mostly reached the present. */
  private static final int LONG_PAGE_ENTRIES = 100;

  /** The position after all changes of a revision. */
  static String endOf(long revision) {
    return (revision + 1) + "-0";
  }

  void print(String firstId, long lastRevision) throws IOException {
    String id = firstId;
    for (boolean isFirst = true; !Thread.interrupted(); isFirst = false) {
      List<Reply> entries = feed.entriesAfter(id, lastRevision == ENDLESS && !isFirst);
      maybeAskAhead(entries, lastRevision);
      if (isFirst && !id.equals(OLDEST)) {
        save(id); // The node has accepted it. Without it, a restart would begin later.
      }
      boolean isComplete = entries.isEmpty() && lastRevision != ENDLESS;
      String settled = null; // The last id up to which the format holds nothing back.
      for (Reply each : entries) {
        FeedItem entry = FeedItem.of(each);
        if (entry.revision() > lastRevision) {
          isComplete = true;
          break;
        }
        id = entry.id();
        if (!entry.isProgress() && filter.selects(entry)) {
          feed.addWhole(entry, filter, format);
        }
        if (entry.isProgress() || entry.has("last")) {
          format.endRevision();
          settled = id;
        }
      }
      if (id.equals(settled)) {
        format.reach(id);
      }
      out.flush();
      onPage.accept(entries.size());
      if (isComplete) {
        boolean beganLater = !id.equals(OLDEST) && FeedItem.revisionOf(id) > lastRevision;
        save(beganLater ? id : endOf(lastRevision));
        return;
      } else if (settled != null) {
        save(settled);
      }
    }
  }

  private void maybeAskAhead(List<Reply> entries, long lastRevision) {
    if (entries.size() >= LONG_PAGE_ENTRIES) {
      String last = FeedItem.idOf(entries.get(entries.size() - 1));
      if (FeedItem.revisionOf(last) <= lastRevision) {
        feed.askAhead(last);
      }
    }
  }

  private void save(String id) throws IOException {
    if (cursor != null) {
      out.sync();
      cursor.save(id);
    }
  }
}
