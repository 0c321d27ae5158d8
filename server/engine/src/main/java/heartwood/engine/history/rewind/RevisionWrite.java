package heartwood.engine.history.rewind;

import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.Sender;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A write for a {@link WriteSelector} to test, whose details are looked up by its revision only
 * when needed. Confined to the thread of its keyspace.
 *
 * @param rewinds tests whether a command id is that of REWIND
 */
public record RevisionWrite(
    RevisionAuthors authors, long revision, Effects effects, IntPredicate rewinds)
    implements WriteSelector.Write {
  /** What revisions did to one key. */
  @FunctionalInterface
  public interface Effects {
    int command(long revision);

    /** The default methods describe a flush: one command, which deletes the key. */
    default List<Integer> commands(long revision) {
      return List.of(command(revision));
    }

    default Removal removal(long revision) {
      return Removal.DELETED;
    }
  }

  @Override
  public @Nullable Author author() {
    return authors.of(revision);
  }

  @Override
  public Sender sender() {
    return authors.senderOf(revision);
  }

  @Override
  public int command() {
    return effects.command(revision);
  }

  @Override
  public List<Integer> commands() {
    return effects.commands(revision);
  }

  @Override
  public Removal removal() {
    return effects.removal(revision);
  }

  @Override
  public boolean isRewind() {
    return rewinds.test(command());
  }
}
