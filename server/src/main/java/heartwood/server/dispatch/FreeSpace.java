package heartwood.server.dispatch;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports how much room for data this node's disk has left. Thread-safe.
 *
 * @param refusal the error for commands that may add data; null while there is room for it
 * @param isTight whether there is so little room that each sweep must reach the disk before the
 *     next one starts
 */
public record FreeSpace(Supplier<@Nullable String> refusal, BooleanSupplier isTight) {
  /** A disk that is never full. */
  public static final FreeSpace ENDLESS = new FreeSpace(() -> null, () -> false);
}
