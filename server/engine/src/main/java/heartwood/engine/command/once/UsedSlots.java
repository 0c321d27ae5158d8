package heartwood.engine.command.once;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.history.PurgedSlots;
import heartwood.engine.keyspace.name.Slots;
import java.util.Set;
import java.util.TreeSet;

/** Finds the hash slots of the keys whose values a request or its reply may hold. Stateless. */
public final class UsedSlots {
  private static final int MAX_SLOTS = 32;

  private UsedSlots() {}

  /**
   * Has {@link PurgedSlots#ANY} if there are many, or the request may use keys that it does not
   * name.
   */
  public static Set<Integer> of(CommandSpec spec, Arguments args) {
    Set<Integer> slots = new TreeSet<>();
    KeyPositions keys = new KeyPositions();
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(args, (inner, words, database) -> slots.addAll(of(inner, words)));
    } else if (usesOtherKeys(spec)) {
      slots.add(PurgedSlots.ANY);
    } else if (spec.accepts(args.count()) && spec.findKeys(args, keys)) {
      for (int i = 0; i < keys.count() && slots.size() <= MAX_SLOTS; i++) {
        slots.add(Slots.slotOf(args.bytes(keys.position(i))));
      }
    }
    boolean isUnknown = slots.isEmpty() && (spec.isRead() || spec.isWrite());
    return isUnknown || slots.size() > MAX_SLOTS ? Set.of(PurgedSlots.ANY) : slots;
  }

  private static boolean usesOtherKeys(CommandSpec spec) {
    return spec.has(CommandTrait.RUNS_SCRIPT) || spec.name().startsWith("sort");
  }
}
