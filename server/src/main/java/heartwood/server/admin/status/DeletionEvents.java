package heartwood.server.admin.status;

import heartwood.server.replication.apply.MassDeletions;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.NodeReport.Change;
import heartwood.server.report.NodeReport.Event;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;

/**
 * The latest mass deletions, each as one event that grows with it. They have a limit of their own,
 * so that they cannot push out a flush. Guarded by its {@link RecentEvents}.
 */
final class DeletionEvents {
  private record Notice(long id, MassDeletion deletion, String user, boolean isUndone) {}

  /** The newest last. */
  private final ArrayDeque<Notice> notices = new ArrayDeque<>();

  void put(
      long id, MassDeletion deletion, List<MassDeletion> replaced, String user, boolean isUndone) {
    notices.removeIf(each -> replaced.contains(each.deletion));
    if (notices.size() == MassDeletions.MAX_NOTICES) {
      notices.removeFirst();
    }
    notices.addLast(new Notice(id, deletion, user, isUndone));
  }

  List<Event> events() {
    return notices.stream().map(DeletionEvents::eventOf).toList();
  }

  private static Event eventOf(Notice notice) {
    MassDeletion deletion = notice.deletion;
    String text =
        String.format(
            Locale.ROOT,
            "User %s deleted %,d keys in database %d (%s)",
            notice.user,
            deletion.keys(),
            deletion.database(),
            DataEvents.revisions(deletion.firstRevision(), deletion.revision()));
    return new Event(
        notice.id,
        deletion.atMillis(),
        MassDeletion.EVENT,
        text,
        new Change(
            notice.user,
            List.of(deletion.database()),
            deletion.keys(),
            deletion.firstRevision(),
            deletion.revision(),
            notice.isUndone,
            deletion.hasOtherWrites(),
            deletion.connection(),
            deletion.commands(),
            null));
  }
}
