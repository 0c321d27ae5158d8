package heartwood.engine.command.data.history;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.WriteKinds;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.history.rewind.QueueStep;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.author.WriteMark;
import java.util.List;

/** Tells a rewind what the commands in the history are. Immutable. */
record TableOperations(CommandTable table) implements UndoScope.Operations {
  @Override
  public boolean isCommand(int operation) {
    return operation != RevisionCauses.EXPIRED && operation != RevisionCauses.EVICTED;
  }

  @Override
  public boolean isRewind(int operation) {
    return SlicedRewind.isRewind(operation);
  }

  @Override
  public boolean isMove(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && WriteKinds.isMove(spec.name());
  }

  @Override
  public boolean isSet(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && List.of("set", "json.set", "json.mset").contains(spec.name());
  }

  @Override
  public boolean isOfWholeKeys(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && spec.isIn(AclCategory.KEYSPACE);
  }

  @Override
  public boolean isIncrement(int operation) {
    return WriteKinds.isIncrement(nameOf(operation));
  }

  @Override
  public boolean isOfExpiry(int operation) {
    return WriteKinds.isOfExpiry(nameOf(operation));
  }

  @Override
  public boolean mayLeave(int operation, WriteMark mark) {
    return WriteKinds.mayLeave(nameOf(operation), mark);
  }

  @Override
  public QueueStep queueStepOf(int operation) {
    return switch (nameOf(operation)) {
      case "lpush", "lpushx" -> QueueStep.PUSH_LEFT;
      case "rpush", "rpushx" -> QueueStep.PUSH_RIGHT;
      case "lpop", "blpop" -> QueueStep.POP_LEFT;
      case "rpop", "brpop", "rpoplpush", "brpoplpush" -> QueueStep.POP_RIGHT;
      case "lmpop", "blmpop", "lmove", "blmove" -> QueueStep.POP;
      default -> isOfExpiry(operation) ? QueueStep.NONE : QueueStep.OTHER;
    };
  }

  private String nameOf(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec == null ? "" : spec.name();
  }

  @Override
  public boolean amendsKeys(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && spec.amendsKeys() && !isRewind(operation);
  }

  @Override
  public boolean amendsUnits(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && spec.has(CommandTrait.AMENDS_UNITS);
  }

  @Override
  public boolean movesGroup(int operation) {
    return List.of("xgroup|setid", "xgroup|create").contains(RevisionCauses.name(operation, table));
  }
}
