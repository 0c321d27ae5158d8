package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.keyspace.KeyTypes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a planned REWIND, as the log has it. Immutable.
 *
 * @param held the undo's hold; null for a dry run
 * @param ending null if further patches follow in any case
 */
record RewindPatch(
    List<KeyPatch> keys, RewindHolds.@Nullable Held held, @Nullable RewindEnding ending) {

  ByteBuffer encode() {
    StateWriter out = new StateWriter();
    out.list(keys, key -> key.encode(out)).flag(held != null);
    if (held != null) {
      out.text(held.name()).number(held.revision());
    }
    out.flag(ending != null);
    if (ending != null) {
      ending.encode(out);
    }
    return out.toBuffer();
  }

  static RewindPatch decode(ByteBuffer in, KeyTypes types) {
    return new RewindPatch(
        StateWriter.listIn(in, () -> KeyPatch.decode(in, types)),
        StateWriter.flagIn(in)
            ? new RewindHolds.Held(requireNonNull(StateWriter.textIn(in)), in.getLong())
            : null,
        StateWriter.flagIn(in) ? RewindEnding.decode(in, types) : null);
  }
}
