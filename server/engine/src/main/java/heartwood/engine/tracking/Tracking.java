package heartwood.engine.tracking;

import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.push.Receiver;
import heartwood.engine.tracking.TrackingOptions.Mode;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The CLIENT TRACKING state of one client. Confined to the thread that runs the client's commands,
 * except for the methods that say "any thread". Only {@link TrackingTable} switches it on and off.
 */
public final class Tracking {
  private volatile @Nullable TrackingOptions options;
  private volatile boolean isRedirectBroken;
  private volatile Receiver<? super Invalidation> receiver = invalidation -> {};
  private long author = KeyspaceChanges.NO_AUTHOR;

  /** The number of commands to which CLIENT CACHING still applies, including the current one. */
  private int choiceCommands;

  /** Sets where the client's invalidations go, before it turns tracking on. */
  public void receiver(Receiver<? super Invalidation> newReceiver) {
    receiver = newReceiver;
  }

  /** Any thread. */
  Receiver<? super Invalidation> receiver() {
    return receiver;
  }

  void options(@Nullable TrackingOptions newOptions) {
    options = newOptions;
    isRedirectBroken = false;
    choiceCommands = 0;
    if (newOptions != null && author == KeyspaceChanges.NO_AUTHOR) {
      author = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }
  }

  /** What the client has chosen; null if tracking is off. Any thread. */
  public @Nullable TrackingOptions options() {
    return options;
  }

  /** The client that gets the invalidations; 0: this one, -1: tracking is off. Any thread. */
  public long redirect() {
    TrackingOptions present = options;
    return present == null ? -1 : present.redirect();
  }

  /** Any thread. */
  public boolean isOn() {
    return options != null;
  }

  /**
   * The signature for the client's commands: positive, and unique in the cluster. {@link
   * KeyspaceChanges#NO_AUTHOR} if the client has never turned tracking on.
   */
  public long author() {
    return author;
  }

  /** Whether the client wants no invalidations for its own writes. */
  public boolean isNoLoop() {
    TrackingOptions present = options;
    return present != null && present.isNoLoop();
  }

  /** The client that got the invalidations is gone. */
  public void breakRedirect() {
    isRedirectBroken = true;
  }

  /** Any thread. */
  public boolean isRedirectBroken() {
    return isRedirectBroken;
  }

  /** Records CLIENT CACHING, which applies to the next command or to a whole transaction. */
  public void choose() {
    choiceCommands = 2;
  }

  /** Whether CLIENT CACHING applies to the current command. */
  public boolean isChosen() {
    return choiceCommands > 0;
  }

  /**
   * A command begins.
   *
   * @param isInTransaction whether it comes between MULTI and EXEC, or is EXEC
   */
  public void beginCommand(boolean isInTransaction) {
    if (choiceCommands > 0 && !isInTransaction) {
      choiceCommands--;
    }
  }

  /** Whether the keys that the present command reads are to be remembered. */
  public boolean wantsReads() {
    TrackingOptions present = options;
    if (present == null) {
      return false;
    }
    return switch (present.mode()) {
      case READ -> true;
      case OPTIN -> isChosen();
      case OPTOUT -> !isChosen();
      case BROADCAST -> false;
    };
  }

  /** Whether the client gets invalidations for the keys that it has read. Any thread. */
  boolean hearsOfReads() {
    TrackingOptions present = options;
    return present != null && present.mode() != Mode.BROADCAST;
  }

  /** Whether the client wants no invalidations for this author's changes. Any thread. */
  boolean ignores(long changeAuthor) {
    TrackingOptions present = options;
    return present != null
        && present.isNoLoop()
        && changeAuthor != KeyspaceChanges.NO_AUTHOR
        && changeAuthor == author;
  }
}
