package heartwood.tests.rig;

import heartwood.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** What clients were told of moments while those were young. Thread-safe. */
public final class PastNotes {
  /**
   * @param moment that will always mean the same: a revision, or milliseconds since 1970
   */
  public record Note(
      int database, long revision, String moment, List<String> command, Reply reply) {}

  private final List<Note> notes = new ArrayList<>();

  public synchronized void add(Note note) {
    notes.add(note);
  }

  public synchronized List<Note> all() {
    return List.copyOf(notes);
  }

  /** The revision of the last note, or 0. */
  public synchronized long lastRevision() {
    return notes.isEmpty() ? 0 : notes.get(notes.size() - 1).revision();
  }
}
