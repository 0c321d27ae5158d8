package heartwood.server.dispatch.client;

import heartwood.engine.tracking.Invalidation;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys that a tracking client may cache when its unanswered commands return. Confined to the
 * client's event loop.
 *
 * <p>A command is identified by its mark: see {@link InFlightCommands#takenMark}.
 */
public final class KeysInFlight {
  /** Beyond this size, commands count as using any key. That only delays invalidations a little. */
  private static final int MAX_BYTES = 256 << 10;

  /** The heap that a key takes here, without its name. */
  private static final int KEY_BYTES = 200;

  private static final class Command {
    final List<ByteBuffer> keys = new ArrayList<>(1);
    boolean usesAnyKey;
    boolean isWrite;
    long mark;
    long bytes;
  }

  private final ArrayDeque<Command> unanswered = new ArrayDeque<>();

  /** The mark of the last unanswered command that names each key. */
  private final Map<ByteBuffer, Long> marks = new HashMap<>();

  private long anyKeyMark;

  /** The size of the keys of the unanswered commands. */
  private long bytes;

  /** The command that is being dispatched. */
  private Command current = new Command();

  KeysInFlight() {}

  /** The current command names this key. */
  public void add(byte[] key, boolean isWrite) {
    if (bytes + current.bytes + KEY_BYTES + key.length > MAX_BYTES) {
      addAny(isWrite);
      return;
    }
    current.keys.add(ByteBuffer.wrap(key));
    current.bytes += KEY_BYTES + key.length;
    current.isWrite |= isWrite;
  }

  /** The current command may use keys that it does not name. */
  public void addAny(boolean isWrite) {
    current.usesAnyKey = true;
    current.isWrite |= isWrite;
  }

  void endCommand() {
    current = new Command();
  }

  boolean isEmpty() {
    return unanswered.isEmpty() && current.keys.isEmpty() && !current.usesAnyKey;
  }

  /** The current command is in flight. */
  void onTaken(long mark) {
    if (current.usesAnyKey || !current.keys.isEmpty()) {
      current.mark = mark;
      current.keys.forEach(key -> marks.put(key, mark));
      anyKeyMark = current.usesAnyKey ? mark : anyKeyMark;
      unanswered.addLast(current);
      bytes += current.bytes;
    }
  }

  /** The mark of the last command that may use one of the keys; 0 if there is none. */
  long lastMarkOf(Invalidation invalidation) {
    List<ByteBuffer> keys = invalidation.keys();
    if (keys == null) {
      return unanswered.isEmpty() ? 0 : unanswered.getLast().mark;
    }
    long last = anyKeyMark;
    for (ByteBuffer key : keys) {
      last = Math.max(last, marks.getOrDefault(key, 0L));
    }
    return last;
  }

  /** Forgets the answered commands, and returns whether one of them was a write. */
  boolean forgetAnswered(InFlightCommands inFlight) {
    boolean hasWritten = false;
    while (!unanswered.isEmpty() && inFlight.isAnsweredUpTo(unanswered.getFirst().mark)) {
      Command answered = unanswered.removeFirst();
      answered.keys.forEach(key -> marks.remove(key, answered.mark));
      hasWritten |= answered.isWrite;
      bytes -= answered.bytes;
    }
    return hasWritten;
  }
}
