package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.name.Slots;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import java.util.function.BooleanSupplier;

/** Finds the slot of a command's keys. Confined to an event loop, because it reuses its buffer. */
final class SlotRules {
  /** The command names no key. */
  static final int NONE = -1;

  /** The command's keys are in several slots, which is not allowed. */
  static final int CROSS = -2;

  private static final int KEPT_BYTES = 1 << 20;

  private final BooleanSupplier allowsCrossSlot;
  private final int proxyPort;

  private byte[] keyBytes = new byte[512];

  SlotRules(DispatchSettings settings) {
    this.allowsCrossSlot = settings.allowsCrossSlot();
    this.proxyPort = settings.proxyPort();
  }

  /**
   * The error for {@link #CROSS}, which names the port that would take the command. go-redis
   * compares the whole text with that of Redis, in {@code ErrCrossSlot}, so its connections get the
   * plain text.
   */
  String crossSlotError(DispatchedClient client) {
    return proxyPort == 0 || client.state().libraryName().startsWith("go-redis")
        ? ErrorReplies.CROSS_SLOT
        : ErrorReplies.CROSS_SLOT
            + ". This port is for cluster clients; others use port "
            + proxyPort;
  }

  /**
   * The slot of the first key, or {@link #NONE}. Returns {@link #CROSS} if the keys are in several
   * slots and that is not allowed.
   */
  int commonSlot(CommandSpec spec, Request request) {
    KeyPositions keys = new KeyPositions();
    int slot = firstSlot(spec, request, keys);
    if (slot == NONE || allowsCrossSlot.getAsBoolean()) {
      return slot;
    }
    for (int i = 1; i < keys.count(); i++) {
      if (slotOf(request, keys.position(i)) != slot) {
        return CROSS;
      }
    }
    return slot;
  }

  /** Whether the keys of one command may be in several slots. */
  boolean mayDiffer() {
    return allowsCrossSlot.getAsBoolean();
  }

  /** The slot of the first key, or {@link #NONE}. */
  int firstSlot(CommandSpec spec, Request request) {
    return firstSlot(spec, request, new KeyPositions());
  }

  private int firstSlot(CommandSpec spec, Request request, KeyPositions keys) {
    return spec.hasKeys() && spec.findKeys(request, keys) && keys.count() > 0
        ? slotOf(request, keys.position(0))
        : NONE;
  }

  private int slotOf(Request request, int argument) {
    int length = request.length(argument);
    byte[] key = keyBytes.length >= length ? keyBytes : new byte[length];
    if (key.length <= KEPT_BYTES) {
      keyBytes = key;
    }
    request.copyTo(argument, key, 0);
    return Slots.slotOf(key, 0, length);
  }
}
